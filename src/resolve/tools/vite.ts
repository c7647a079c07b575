import { type ContextReader, endOf, findAbove, indexBelow, type Tool } from '../parse/tool.ts'

const compiler = { family: 'javascript', language: 'javascript', isCompiler: true } as const

/** The headings below which Vite and Rolldown print the errors of a build. */
const BUILD_FAILED = /^\s*(?:error during build:|Build failed with \d+ errors?:)$/
/** Words of an error. Plugins print their progress and their warnings with the same tag. */
const COMPLAINT = /^\s*\[builtin:|rror|ail|not |nable|xpected|esolve|nvalid/
/** The line with the file below a message of Rollup. */
const FILE = /^file: \S/

/** Accepts what a plugin prints if it is an error, and reads the reason of a plugin that is written in Rust. */
const readTagged: ContextReader = (draft, lines, at) => {
  if (!COMPLAINT.test(lines[at] ?? '') && !findAbove(lines, at, BUILD_FAILED, 2)) return undefined
  if (/^Module "\w+" has been externalized/.test(draft.message)) return undefined
  const cause = draft.message.endsWith(' threw an error')
    ? indexBelow(lines, at + 1, /^\s*Caused by:$/, 2)
    : undefined
  if (cause === undefined) return { ...draft, end: endOf(lines, draft.end, FILE, 1) }
  return { ...draft, message: lines[cause + 1]?.trim() ?? '', end: endOf(lines, cause, /^(?:\s|$)/, 200) }
}

/** Reads the message below a heading, unless it is an exception. */
const readBelowHeading: ContextReader = (draft, lines, at) => {
  const message = lines[at + 1]?.trim() ?? ''
  return message === '' || /^[\w ]{0,40}(?:Error|error): /.test(message)
    ? undefined
    : { ...draft, message, end: at + 2 }
}

/** Reads the message between a code of Svelte and the link to its page. */
const readSvelteCode: ContextReader = (draft, lines, at) => {
  const link = indexBelow(lines, at + 2, new RegExp(`^\\s*https://svelte\\.dev/e/(?:kit/)?${draft.code}$`), 8)
  if (link === undefined) return undefined
  const end = endOf(lines, link + 1, /^\s*(?:at |To suppress or handle )/, 60)
  return { ...draft, message: lines[at + 1]?.trim() ?? '', end }
}

/** Vite with its bundlers, and the frameworks that it compiles. */
export const vite: readonly Tool[] = [
  {
    ...compiler,
    names: 'vite rollup rolldown',
    aside: /^(?:\((?:client|ssr)\) )?(?:Error|Internal server error|Pre-transform error): /g,
    errors: [
      /^\s{0,40}(?:\S{0,3}\s?|\S{1,200} \(\d+:\d+\) )\[(?<code>(?:UNRESOLVED|UNLOADABLE|MISSING|PARSE|INVALID|ILLEGAL|PLUGIN|LOAD|RESOLVE|UNSUPPORTED|AMBIGUOUS|ASSIGN|TSCONFIG|CIRCULAR)_[A-Z_]+)\] (?<message>.*)$/,
      // Vitest and Rolldown name the file above the message of a plugin.
      [
        /^ FAIL {2}\S{1,300} \[ \S{1,300} \]$/,
        (draft, lines, at) =>
          lines[at + 2]?.startsWith('  Plugin: ') ? readBelowHeading(draft, lines, at) : undefined,
      ],
      [/^\s{0,40}\[plugin [\w:@/-]{1,80}\] (?<file>\S{1,300}?)(?::(?<line>\d{1,7}):\d{1,7})?$/, readBelowHeading],
      [
        /^\s{0,40}(?:\S{1,3} )?\[(?:plugin[: ]?|builtin:)?(?:vite|commonjs|esbuild|postcss|rollup|json|node-resolve)[\w:-]{0,60}\]:? (?<message>\S{1,300} .{1,600})/,
        readTagged,
      ],
      /^ {0,2}(?<file>\S{1,300}) \((?<line>\d{1,7}):\d{1,7}\): (?<message>(?:"[^"]{1,200}" is not exported by|Expression|Expected|Unexpected) .{3,600})/,
    ],
    wrappers: [
      /^(?<message>error during build):$/,
      /^\s{0,40}\[Error: (?<message>Prerendering failed)\] \{$/,
      // The plugin for progressive web apps puts this above any error of a build.
      /^\[vite-plugin-pwa:build\] .{0,400}(?<message>There was an error during the build):$/,
    ],
  },
  {
    ...compiler,
    names: 'svelte sveltekit svelte-check',
    errors: [
      [
        /^\s{0,40}(?:(?:Uncaught )?Svelte(?:Kit)? error: )?(?<code>[a-z]{2,20}(?:_[a-z]{2,20}){1,8})$/,
        readSvelteCode,
      ],
      // `svelte-check --output machine`
      [
        /^\d{13} ERROR "(?<file>[^"]{1,300})" (?<line>\d{1,7}):\d{1,7} "(?<message>.{3,2000}?)(?:\\n.*)?"$/,
        (draft) => ({ ...draft, message: draft.message.replaceAll('\\"', '"') }),
      ],
    ],
  },
]
