export { Endpoint, type EndpointReply, TransientError } from './endpoint.ts'
export { EndpointFailures, type FailingEndpoint } from './failures.ts'
