import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'

const MODULE = new URL('../../../../src/common/files/secret-file.ts', import.meta.url).href

test('a secret is not replaced when only a part of the new one can be written', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'mcp-swarm-secret-'))
  const file = join(folder.path, 'membership.json')
  writeFileSync(file, 'old')
  const script = `(await import('${MODULE}')).replaceSecret(process.argv[1], Buffer.alloc(20_000, 'n'), 'the file')`
  // A limit on the file size causes a short write, as a nearly full disk does.
  const limited = ['-c', 'ulimit -f 4; exec "$@"', 'sh', process.execPath, '--input-type=module', '-e', script, file]
  const { stderr } = spawnSync('sh', limited, { encoding: 'utf8' })
  assert.match(stderr, /EFBIG/)
  assert.equal(readFileSync(file, 'utf8'), 'old')
})
