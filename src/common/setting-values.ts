/* Values of the settings that both the node's schema and a project's file have. */

/** Roles a node can be started with. The leader is elected; `leader` is a preference. */
export const ROLES = ['auto', 'leader', 'backup', 'worker', 'gateway'] as const
/** Ordered from the least to the most that is kept. */
export const CAPTURE_MODES = ['off', 'ask', 'on'] as const
export const QUESTION_MODES = ['redacted', 'local'] as const
/** Smallest size at which the log file is renamed; a smaller one would hold too few lines to explain a fault. */
export const LOG_BYTES_MIN = 65_536
