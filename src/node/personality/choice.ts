import { z } from 'zod'
import { firstChars } from '../../common/index.ts'
import { NEUTRAL } from './shipped.ts'
import { PERSONALITY_NAME } from './voice.ts'

/** Limit of choices for projects, and again for clients: every Raft snapshot contains them all. */
export const CHOICES_MAX = 32
export const CLIENT_CHARS_MAX = 60

const name = z.string().regex(PERSONALITY_NAME)
const nameTable = (max: number): z.ZodType<Record<string, string>> =>
  z.record(z.string().max(max), name).refine((all) => Object.keys(all).length <= CHOICES_MAX)

const Stored = z.object({
  v: z.literal(1),
  swarm: name.nullable(),
  projects: nameTable(80),
  clients: nameTable(CLIENT_CHARS_MAX),
})

/** The personality chosen for each caller. Projects by the tag of their name, clients in lower case. */
export type Choices = Readonly<Omit<z.infer<typeof Stored>, 'v'>>

export const NO_CHOICES: Choices = Object.freeze({ swarm: null, projects: {}, clients: {} })

/** Parses the stored choices. Returns no choices for an unreadable value, which a later release may have written. */
export function readChoices(value: unknown): Choices {
  const stored = Stored.safeParse(value)
  if (!stored.success) return NO_CHOICES
  const { clients, projects, swarm } = stored.data
  return { swarm, projects, clients }
}

export const storedChoices = (choices: Choices): object => ({ v: 1, ...choices })

export interface PersonalityAsker {
  readonly client?: string | undefined
  /** Tag of the project. */
  readonly project?: string | undefined
}

export const clientKey = (client: string): string => firstChars(client.trim().toLowerCase(), CLIENT_CHARS_MAX)

/** Returns the choices with one changed: for a client, else for a project, else for the swarm. Null removes it. */
export function chosen(choices: Choices, { client, project }: PersonalityAsker, voice: string | null): Choices {
  const put = (all: Readonly<Record<string, string>>, key: string): Readonly<Record<string, string>> => {
    const others = Object.entries(all).filter(([one]) => one !== key)
    return Object.fromEntries(voice === null ? others : [...others, [key, voice]])
  }
  if (client !== undefined) return { ...choices, clients: put(choices.clients, clientKey(client)) }
  if (project !== undefined) return { ...choices, projects: put(choices.projects, project) }
  return { ...choices, swarm: voice }
}

export const isCrowded = ({ clients, projects }: Choices): boolean =>
  Object.keys(clients).length > CHOICES_MAX || Object.keys(projects).length > CHOICES_MAX

export type ChosenFor = 'client' | 'project' | 'swarm' | 'node' | 'default'

/** Returns the personalities that apply to a caller, by precedence: client, project, swarm, this node, neutral. */
export function candidates(
  choices: Choices,
  { client, project }: PersonalityAsker,
  node: string,
): readonly { readonly name: string; readonly by: ChosenFor }[] {
  const own = (all: Readonly<Record<string, string>>, key: string | undefined): string | undefined =>
    key !== undefined && Object.hasOwn(all, key) ? all[key] : undefined
  const found: readonly (readonly [string | null | undefined, ChosenFor])[] = [
    [client === undefined ? undefined : own(choices.clients, clientKey(client)), 'client'],
    [own(choices.projects, project), 'project'],
    [choices.swarm, 'swarm'],
    [node, 'node'],
    [NEUTRAL, 'default'],
  ]
  return found.flatMap(([one, by]) => (one ? [{ name: one, by }] : []))
}
