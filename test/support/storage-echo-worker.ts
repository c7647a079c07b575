import { SwarmError } from '../../src/common/index.ts'
import { hostWorker } from '../../src/node/storage/worker.ts'

/** Answers each request with itself and the size of its batch. Some words make it fail in various ways. */
hostWorker<string>(({ file }: { readonly file: string }) => {
  if (file === 'refuse') throw new SwarmError('SWARM_STATE_DIR', 'asked to refuse', 'Tell it something else.')
  return {
    state: `opened with ${file}`,
    service: {
      answer: (requests) =>
        requests.map((request) => {
          if (request === 'throw') throw new Error('asked to throw')
          if (request === 'exit') process.exit(3)
          if (request === 'exhaust') exhaust()
          return { ok: true, value: `${requests.length}:${request}` }
        }),
      close: () => {},
    },
  }
})

function exhaust(): void {
  const held: number[][] = []
  for (;;) held.push(Array.from<number>({ length: 1_000_000 }).fill(0.5))
}
