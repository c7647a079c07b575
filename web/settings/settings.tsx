import type { JSX } from 'preact'
import { Keys } from './keys.tsx'
import { NodeSettings } from './node-settings.tsx'
import { Heading, Tabs } from '../shared/parts.tsx'
import { Personalities } from './personalities.tsx'
import { route } from '../shared/route.ts'
import { SwarmSettings } from './swarm-settings.tsx'

const TABS = [
  ['#/settings', 'Swarm', SwarmSettings],
  ['#/settings?tab=node', 'This node', NodeSettings],
  ['#/settings?tab=keys', 'Keys', Keys],
  ['#/settings?tab=voices', 'Personalities', Personalities],
] as const

export function Settings(): JSX.Element {
  const wanted = `#/settings?tab=${route.value.query.get('tab')}`
  const [current, , Tab] = TABS.find(([address]) => address === wanted) ?? TABS[0]
  return (
    <>
      <Heading title="Settings" />
      <Tabs current={current} tabs={TABS.map(([address, name]) => [address, name])} />
      <Tab />
    </>
  )
}
