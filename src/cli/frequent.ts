/*
 * Commands that run beside each command of a user or an agent. The build makes one more file with these alone: loading the
 * twenty files that they share with other commands takes about a fifth of their time.
 */

/** Each has a file of its name in `verbs/`. */
export const FREQUENT: readonly string[] = ['hook', 'resolve', 'run']
export const FREQUENT_FILE = 'frequent'
