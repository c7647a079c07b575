import { openKnowledgeFile } from './knowledge-service.ts'
import { hostWorker } from './worker.ts'

hostWorker(openKnowledgeFile)
