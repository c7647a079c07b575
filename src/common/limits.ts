/** Maximum size of an item's body; anything longer is a log, not a fix. UTF-8 bytes. */
export const ITEM_BYTES_MAX = 64 * 1024
/** One page of synchronisation: small enough that a heartbeat behind it waits a few milliseconds. UTF-8 bytes. */
export const PAGE_BYTES_MAX = 384 * 1024
/** Revisions per page or commit; at 256, the fsync costs a few microseconds per revision. */
export const PAGE_REVISIONS_MAX = 256
/** Replaced versions of an item that garbage collection keeps. */
export const HISTORY_KEPT = 16
/** Timestamps of the hybrid logical clock in one millisecond. */
export const STAMPS_PER_MS = 1024
/** One frame on the wire: a page, its envelope, and escapes. libp2p buffers at most 4 MiB per stream. */
export const FRAME_BYTES_MAX = 1024 * 1024
/** Maximum gossip message. Gossip goes to several peers, so larger content is only announced and then pulled. */
export const GOSSIP_BYTES_MAX = 64 * 1024
/** Maximum terminal text that is read in full. Longer text keeps its start (the cause) and end (the result). */
export const INPUT_BYTES_MAX = 8 * 1024 * 1024
/** Most fixes that a caller can ask for in one answer. */
export const FIXES_MAX = 10

/**
 * Limits of an item's fields, in characters unless the name says otherwise. A longer value is rejected, never
 * truncated. A screenful of text fits; anything longer is a log or a document.
 */
export const ITEM_LIMITS = {
  titleMax: 200,
  tagMax: 40,
  tagEntriesMax: 16,
  /** Free text of a note, an answer, or a guide without steps. */
  textMax: 32_768,
  /** Redacted terminal text: the error and the lines around it. */
  sampleMax: 16_384,
  toolMax: 60,
  typeMax: 200,
  codeMax: 120,
  messageMax: 4_000,
  fingerprintMax: 80,
  fingerprintEntriesMax: 32,
  causeMax: 500,
  actionMax: 4_000,
  patchMax: 8_192,
  commandMax: 400,
  commandWhyMax: 300,
  commandEntriesMax: 8,
  expectMax: 200,
  avoidMax: 400,
  avoidEntriesMax: 8,
  languageMax: 40,
  languageEntriesMax: 16,
  packageNameMax: 214,
  versionMax: 100,
  runtimeNameMax: 40,
  systemMax: 40,
  systemEntriesMax: 8,
  slugMax: 200,
  goalMax: 500,
  conditionMax: 300,
  conditionEntriesMax: 8,
  /** A guide with more steps should be split. */
  stepEntriesMax: 30,
  stepIdMax: 40,
  stepMax: 800,
  stepWhyMax: 500,
  fileMax: 260,
  fileEntriesMax: 16,
  stepPitfallMax: 300,
  stepPitfallEntriesMax: 8,
  alternativeMax: 120,
  alternativeWhenMax: 300,
  alternativeEntriesMax: 8,
  questionMax: 4_000,
  responseMax: 32_768,
  modelMax: 100,
  agentMax: 100,
  nodeNameMax: 63,
  subjectMax: 200,
  branchMax: 200,
  /** Checksums of the lines that a code fix adds, and as many of those that it removes. */
  changedLineEntriesMax: 60,
  /** An item with more sources is a collection. */
  derivedEntriesMax: 16,
} as const

/** Maximum nesting depth of an item's JSON. Real items have five levels; thousands would overflow the stack. */
export const ITEM_DEPTH_MAX = 16

/** Limits of a memory, in characters and entries. */
export const MEMORY_LIMITS = {
  questionId: 128,
  question: 20_000,
  response: 200_000,
  context: 20_000,
  project: 200,
  tag: 40,
  tags: 16,
  model: 100,
} as const

/** A topic that a node prefers to answer: one word, such as `typescript`. */
export const TOPIC = /^[a-z0-9][a-z0-9.+#-]{0,39}$/

/** Similarity from which a remembered question counts as the same as the asked one. */
export const MEMORY_SAME = 0.85
