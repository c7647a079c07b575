/*
 * Recognises stack frames. `frameOf` is exact, because the frame decides which runtime printed an exception. The other
 * tests only keep frames out of messages and search terms, so the start of a line will do.
 */

/** Stack frames by runtime. */
const FRAMES: readonly (readonly [tool: string, language: string, frame: RegExp])[] = [
  [
    'node',
    'javascript',
    /^\s*at .{0,400}(?::\d{1,7}:\d{1,7}\)?|\(\d{1,7}:\d{1,7}\)|<anonymous>\)?|native\))(?: \{)?$/,
  ],
  [
    'java',
    'java',
    /^\s*(?:at (?:[\w.@-]{1,80}\/)?[\w.$<>-]{1,300} ?\((?:[^()\s:]{1,120}(?::\d+)?|Native Method|Unknown Source)\)|(?:\.{3}|…) \d+ (?:more|common frames))/,
  ],
  ['dotnet', 'csharp', /^\s+at \S{1,300}\.[^\s(]{1,200}\(.{0,400}\)(?: in .{1,300}:line \d{1,7})?\s*$/],
  ['vitest', 'javascript', /^\s*❯ \S/],
]
/** A line in the stack of an exception of these runtimes. */
export const STACK = /^\s*(?:at |❯ |(?:\.{3}|…) \d|Suppressed: |--- End of )/

/** Returns the runtime whose frame a line is. */
export const frameOf = (line: string | undefined): (typeof FRAMES)[number] | undefined =>
  STACK.test(line ?? '') ? FRAMES.find(([, , frame]) => frame.test(line ?? '')) : undefined

/** Returns whether a line begins like a stack frame of JavaScript, the JVM, .NET, Python or Ruby. */
export const isFrame = (line = ''): boolean =>
  /^\s*(?:at (?!least |most )|File "[^"]*", |from \S+:\d+:in )/.test(line)

/** A stack frame as Chrome's console lists it below a message, or the mark of an asynchronous call among them. */
export const CONSOLE_FRAME =
  /^(?:\S{1,200}|await in \S{1,200})\s@\s\S{1,300}:\d{1,7}$|^(?:await in \S{1,200}|Promise\.\w{4,7})$/

/** Returns whether a line is an indented stack frame, one of Chrome, or the last line of every Node.js crash. */
export const isStack = (line = ''): boolean =>
  (/^\s/.test(line) && isFrame(line)) || CONSOLE_FRAME.test(line) || /^Node\.js v[\d.]+$/.test(line)

/** A stack frame of Ruby or Go that was logged as a line of its own. */
export const LOGGED_FRAME = /\.rb:\d{1,7}:in [`'][^'\n]{1,200}'$|\s{2}at \S{1,300} \(\S{1,200}\.(?:go|s):\d{1,7}\)$/

/** A frame of JavaScript with its function and its place. */
export const NAMED_FRAME = /^\s+at \S{1,200} \(.{1,300}:\d{1,7}\)$/
