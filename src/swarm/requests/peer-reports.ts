import { failed, type NodeId, ok, shortHash, type Steps, SwarmError } from '../../common/index.ts'
import type { RequestContext } from '../../node/engine/context/index.ts'
import { outbound } from '../../privacy/safety/index.ts'
import type { ModuleCall } from '../router/index.ts'

/*
 * Questions about what only one node knows, such as its log. Each node offers a module with a unique name, so a call to
 * that module reaches exactly that node. Secrets are removed in both directions.
 */

/** Answers a question of another node. Throws if there is no such report. */
export type Reporter = (question: unknown, asker: { readonly id: NodeId; readonly isGuest: boolean }) => object

/** Returns the name of a node's report module. Module names may contain only letters and hyphens. */
export const reportModule = (node: string): string =>
  `node-${shortHash(node, 20).replaceAll(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)))}`

/** Asks one node for a report. The caller validates the reply. */
export const askReport = (
  { askModule }: RequestContext,
  { node, question }: { readonly node: NodeId; readonly question: object },
): Steps<object> =>
  askModule({ module: reportModule(node), input: outbound('peers', 'swarm', question).value, reporter: node })

export function serveReport(reporter: Reporter, { done, from, input }: ModuleCall, isGuest: boolean): void {
  try {
    done(ok(outbound('peers', 'swarm', reporter(input, { id: from, isGuest })).value))
  } catch {
    done(failed(new SwarmError('SWARM_BAD_INPUT', 'this node has no such report')))
  }
}
