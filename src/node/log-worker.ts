import { parentPort, workerData } from 'node:worker_threads'
import { readText } from './engine/index.ts'

/* Reads one large text for `large-logs.ts`, and ends. */

parentPort?.postMessage(readText(workerData))
