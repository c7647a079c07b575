/* The names that loggers and services give to the fields of a record or a response body. The first one present counts. */

/** Fields of a log record. A dot leads into an object, or is a part of the name. */
export const RECORD = {
  /** Console text in a record of rustc, Cargo and `go test -json`. */
  printed: ['rendered', 'message.rendered', 'Output'],
  message: [
    'msg',
    'message',
    'MESSAGE',
    'Message',
    'textPayload',
    'log',
    'event',
    '@m',
    '@message',
    'short_message',
    'fields.message',
    'jsonPayload.message',
    'text',
  ],
  error: [
    'err.message',
    'error.message',
    'error.reason',
    'exception.message',
    'context.exception.message',
    'context.error.message',
    'thrown.message',
    'err',
    'error',
    'exception',
    'Exception',
    '@x',
    'exc_info',
    'panic',
    'fields.error',
    'jsonPayload.error',
    'req.error',
    'res.error',
    'attr.error.errmsg',
    'attr.error',
    'diagnostic.detail',
  ],
  type: ['err.type', 'err.name', 'error.type', 'error.name', 'error.kind', 'exception.type', 'exception.class'],
  stack: [
    'err.stack',
    'error.stack',
    'error.stack_trace',
    'exception.stacktrace',
    'stack',
    'stacktrace',
    'stack_trace',
    'full_message',
    '@fields.stack',
  ],
  level: [
    'level_name',
    'level',
    'severity',
    'lvl',
    'log.level',
    'levelname',
    '@l',
    '@level',
    'LogLevel',
    'logLevel',
    'PRIORITY',
    'record.level.name',
    's',
  ],
  time: ['time', 'ts', 'timestamp', '@timestamp', 'date', 'datetime', 't', '@t', '__REALTIME_TIMESTAMP', 'asctime'],
} as const

/** Paths in a response body: its keys in lower case and without `_` and `-`, joined by dots. */
export const BODY = {
  message: /(?:^|\.)(?:err(?:or)?(?:description|messages?|msg|\.?summary)|message(?:\.value)?|msg|detail)$/,
  /** Other fields with the reason of a failure, the most telling first. */
  reasons: [
    /(?:^|\.)(?:details|err|(?:nonfield)?errors?|faultstring)$/,
    /(?:^|\.)(?:reason|description)$/,
    /(?:^|\.)errors\.(?!(?:code|status|title|type)$)[^.]+$/,
    /(?:^|\.)(?:title|errors?\.?(?:code|type))$/,
    /(?:^|\.)(?:data|raw|cause)$/,
  ],
  /** Fields that only a failure has. Within other objects than these, "error" may be a colour or a package. */
  error:
    /^(?:(?:body|data|detail|meta|response|result)\.){0,2}(?:err|error|errors(?!\.(?:count|total))|fault|nonfielderrors|err(?:or)?(?:code|description|messages?|number|summary|type))(?:\.|$)/,
  status: /^(?:error\.|data\.)?(?:http)?(?:status|code|statuscode)$/,
  /** Parts that repeat the request. */
  echo: /(?:^|\.)(?:input|request|config|headers|params|variables)\./,
} as const

/** Words that only say that a request failed, and those of common HTTP statuses. */
export const VAGUE_WORDS = `
  error errors exception failed failure occurred unknown unexpected invalid validation one more given data params
  request requested response returned provider client server url http status code statuscode no message available
  bad unauthorized forbidden not found conflict unprocessable entity content too many requests internal
  something went wrong
`
