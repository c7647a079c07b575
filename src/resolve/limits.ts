/** Text kept at the beginning of a long input, where builds print causes. UTF-16 units. */
export const HEAD_CHARS = 1024 * 1024
/** Text kept at the end, which has the final status and the last stack. UTF-16 units. */
export const TAIL_CHARS = 4 * 1024 * 1024
/** Lines kept at the beginning and the end: each costs time, even an empty one. */
export const HEAD_LINES = 20_000
export const TAIL_LINES = 100_000
/** Longest line that is read whole; longer ones are data. UTF-16 units. */
export const LINE_CHARS_MAX = 8 * 1024
/** Longest JSON log line that is parsed; longer ones are read as text. UTF-16 units. */
export const JSON_LINE_CHARS_MAX = 64 * 1024
/** Nested log prefixes that are removed: Compose around a logger around the program. */
export const LAYERS_MAX = 4
/** Occurrences kept per text. */
export const OCCURRENCES_MAX = 200
/** Errors of a text that callers see. */
export const SUMMARIES_MAX = 20
/** Length up to which a message is masked: bounds the cost. UTF-16 units. */
export const MESSAGE_CHARS_MAX = 4 * 1024
/** Parameters kept per message. */
export const PARAMS_MAX = 16
/** Longest occurrence in lines: deep recursion prints thousands of frames. */
export const SPAN_LINES_MAX = 4000
/** Lines on each side of the primary error that become part of the query. */
export const CONTEXT_LINES = 12
/** Terms of one column of a search document; a long page has about 600. */
export const COLUMN_TERMS_MAX = 1500
/** Limits of `SearchIndex`. */
export const QUERY_TERMS_MAX = 64
export const QUERY_FINGERPRINTS_MAX = 64
export const META_BYTES_MAX = 16 * 1024
/** Text of a document that is indexed. UTF-16 units. */
export const TEXT_CHARS_MAX = 64 * 1024
