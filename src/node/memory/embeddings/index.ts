export { EmbeddingEndpoint } from './client.ts'
export { endpointOf } from './settings.ts'
