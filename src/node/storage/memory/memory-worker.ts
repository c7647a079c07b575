import { type FileOptions, hostWorker } from '../worker.ts'
import { liteService, openLite } from './sqlite-service.ts'

hostWorker(async ({ file, now }: FileOptions) => ({
  service: liteService(await openLite(file, now), file),
  state: undefined,
}))
