/** An OpenAI-compatible endpoint, for embeddings or for the adviser. */
export interface EndpointOptions {
  /** Base URL, without `/embeddings` or `/chat/completions`; http or https. */
  readonly url: string
  readonly model: string
  readonly key: string | undefined
  /** Longest wait of a question, milliseconds. */
  readonly timeoutMs: number
}
