/** Audiences of an item or a memory: this node's owner, callers from its project, or every member. */
export const VISIBILITIES = ['private', 'project', 'swarm'] as const
export type Visibility = (typeof VISIBILITIES)[number]

/** Orders visibilities: greater for a wider audience. */
export const reach = (visibility: string): number => VISIBILITIES.indexOf(visibility as Visibility)

/** Returns the visibility with the smallest audience. */
export const narrowest = (all: readonly Visibility[]): Visibility =>
  VISIBILITIES.find((one) => all.includes(one)) ?? 'swarm'
