import { VERSION } from '../version.ts'
import { show } from '../print.ts'

export function version(flags: { readonly json?: boolean }): number {
  const { arch, platform } = process
  const { node } = process.versions
  return show(
    flags,
    { schema: 1, version: VERSION, node, platform, arch },
    () => `mcp-swarm ${VERSION} (Node.js ${node}, ${platform}-${arch})`,
  )
}
