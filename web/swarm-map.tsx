import type { JSX } from 'preact'
import { firstChars } from '../src/common/cut.ts'
import type { NodeView } from './types.ts'

/** Maximum number of nodes in the map; the Nodes screen lists all. */
const SHOWN_MAX = 40
const LETTER: Readonly<Record<string, string>> = { auto: '', leader: 'L', worker: 'W', backup: 'B', gateway: 'G' }

/** Draws the nodes in a ring, ordered by id so that they keep their places. Colour and line style show their health. */
export function SwarmMap({
  leader,
  nodes,
  self,
}: {
  readonly nodes: readonly NodeView[]
  readonly leader: string | undefined
  readonly self: string
}): JSX.Element {
  const shown = nodes
    .filter(({ health }) => health !== 'left')
    .toSorted((a, b) => (a.id < b.id ? -1 : 1))
    .slice(0, SHOWN_MAX)
  const place = (at: number): readonly [number, number] => {
    const angle = (2 * Math.PI * at) / shown.length - Math.PI / 2
    const radius = shown.length === 1 ? 0 : 95
    return [200 + 1.5 * radius * Math.cos(angle), 35 + radius * (1 + Math.sin(angle))]
  }
  /** Leaves space below the lowest name. */
  const height = Math.max(80, ...shown.map((_, at) => place(at)[1] + 45))
  const letterOf = (id: string, role: string): string => (id === leader ? '★' : (LETTER[role] ?? '?'))
  const [fromX, fromY] = place(
    Math.max(
      0,
      shown.findIndex(({ id }) => id === self),
    ),
  )
  return (
    <svg viewBox={`0 0 400 ${height}`} class="map" role="group" aria-label="Map of the swarm">
      {shown.map(({ health, id }, at) => {
        const [x, y] = place(at)
        return <line key={id} x1={fromX} y1={fromY} x2={x} y2={y} class={health} />
      })}
      {shown.map(({ health, id, name, role }, at) => {
        const [x, y] = place(at)
        return (
          <a
            key={id}
            href={`#/nodes/${id}`}
            aria-label={`${letterOf(id, role)} ${name}, ${role}, ${health}${id === leader ? ', leads' : ''}`}
          >
            <circle cx={x} cy={y} r="17" class={health} />
            <text x={x} y={y + 5} text-anchor="middle" class="letter">
              {letterOf(id, role)}
            </text>{' '}
            <text x={x} y={y + 33} text-anchor="middle">
              {name.length > 16 ? `${firstChars(name, 15)}…` : name}
            </text>
          </a>
        )
      })}
    </svg>
  )
}
