import { parentPort, workerData } from 'node:worker_threads'
import { readText } from '../resolve/index.ts'

/* Reads one large text for `large-logs.ts`, and ends. */

parentPort?.postMessage(readText(workerData))
