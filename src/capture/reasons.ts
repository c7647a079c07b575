/** Why a failure gave no fix, in the words of `mcp-swarm captures`. */
const REASONS = {
  'no-error': 'Its output has no error message; a filter such as `tail` may have cut it off.',
  forgotten: 'It did not pass before it was forgotten: after four days, much other work, or a restart of the node.',
  'own-work': 'It came after your own edits of source code, and an edit of source code ended it.',
  unchanged: 'No command or file that capture can see changed before the error went away.',
  intermittent: 'The same error has gone away by itself here before, so what ran in between proves nothing.',
  chance: 'It may have passed by chance: nothing connects the commands in between with the error.',
  hides: 'The change only hides the failure, such as a skipped test or a check that is turned off.',
  switched: 'Git changed the files in between, as by a checkout, a pull or a stash.',
  others: 'You or another agent session worked on it too, so the cause is not clear.',
  late: 'The node got an event too late, as on a very busy machine, so the order of the changes is not known.',
  sandbox: "It failed only inside the agent's sandbox.",
  unclear: 'A command in between may have failed unseen, in the background or in one line with others.',
  unsafe:
    'A command in between cannot be repeated safely: it may hold a secret, delete data or act outside the project.',
  unseen: 'Something changed that a patch cannot show, such as an ignored file, a file mode or a variable.',
  large: 'Too much changed: a fix has at most 3 commands, 10 files and 100 lines.',
  slow: 'The project could not be read: Git is missing or too slow, or over 256 MiB are neither committed nor ignored.',
  way: 'Another form of the command worked, and is saved as the way that works.',
  known: 'A known fix may be the same one. It gets an outcome only if it is the only change.',
  off: 'Capture is off in a folder that the command or its fix touches.',
  deleted: 'Someone has deleted this fix before. To save it anyway, use `mcp-swarm share`.',
  refused: 'The node could not save it; see `mcp-swarm logs`.',
} as const
export type Reason = keyof typeof REASONS

/** All that can become of a failure. */
export const RESULTS = {
  open: 'The same command has not passed since.',
  'maybe-passed': 'It ran again, but a pipe or the background hid whether it passed. Run it once without them.',
  saved: 'The fix was saved.',
  worked: 'A known fix was applied, and is reported as working.',
  asked: 'Capture is set to `ask`, and saving it was not confirmed.',
  ...REASONS,
} as const
export type CaptureResult = keyof typeof RESULTS
