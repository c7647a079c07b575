export { Endpoint, type Reply, TransientError } from './endpoint.ts'
export { type FailingEndpoint, Failures } from './failures.ts'
