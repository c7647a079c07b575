import type { Near, ToolRules } from '../parse/tool.ts'
import { NEXT_LINE } from './shared.ts'

const compiler = { family: 'javascript', language: 'javascript', isCompiler: true } as const
/** The heading above the errors of a build. Plugins print their progress and their warnings with the same tag. */
const BUILD_FAILED = /^\s*(?:error during build:|Build failed with \d+ errors?:)$/
const TAG = String.raw`\s{0,40}(?:\S{1,3} )?\[(?:plugin[: ]?|builtin:)?(?:vite|commonjs|esbuild|postcss|rollup|json|node-resolve)[\w:-]{0,60}\]:? (?!Module "\w+" has been externalized)(?<message>\S{1,300} .{1,600})`
/** The message below a heading, unless it is an exception. */
const BELOW_HEADING: Near = { below: 1, pattern: /^\s*(?![\w ]{0,40}[Ee]rror: )(?<message>\S.*)/ }

/** Vite with its bundlers, and the frameworks that it compiles. */
export const vite: readonly ToolRules[] = [
  {
    ...compiler,
    names: 'vite rollup rolldown',
    aside: /^(?:\((?:client|ssr)\) )?(?:Error|Internal server error|Pre-transform error): /g,
    errors: [
      {
        pattern:
          /^\s{0,40}(?:\S{0,3}\s?|\S{1,200} \(\d+:\d+\) )\[(?<code>(?:UNRESOLVED|UNLOADABLE|MISSING|PARSE|INVALID|ILLEGAL|PLUGIN|LOAD|RESOLVE|UNSUPPORTED|AMBIGUOUS|ASSIGN|TSCONFIG|CIRCULAR)_[A-Z_]+)\] (?<message>.*)$/,
        example: '[PARSE_ERROR] Unexpected token',
      },
      // Vitest and Rolldown name the file above the message of a plugin.
      {
        pattern: /^ FAIL {2}\S{1,300} \[ \S{1,300} \]$/,
        only: [{ below: 2, pattern: /^ {2}Plugin: / }, BELOW_HEADING],
        example: ' FAIL  a.test.js [ a.test.js ]\n`<p>` was left open\n  Plugin: vite:shop',
      },
      {
        pattern: /^\s{0,40}\[plugin [\w:@/-]{1,80}\] (?<file>\S{1,300}?)(?::(?<line>\d{1,7}):\d{1,7})?$/,
        only: [BELOW_HEADING],
        example: '  [plugin @mdx-js/rollup] /srv/shop/a.mdx\n  3:1-3:5: A closing tag is missing',
      },
      {
        pattern: new RegExp(
          String.raw`^(?=\s*\[builtin:|.{0,600}?(?:rror|ail|not |nable|xpected|esolve|nvalid))${TAG}`,
        ),
        read: [{ below: 3, after: /^\s*Caused by:$/, pattern: NEXT_LINE.pattern }],
        example: '[vite] Internal server error: Duplicate attribute.',
      },
      {
        pattern: new RegExp(`^${TAG}`),
        only: [{ above: 2, pattern: BUILD_FAILED }],
        example: 'error during build:\n[vite:build-html] `<p>` was left open',
      },
      {
        pattern:
          /^ {0,2}(?<file>\S{1,300}) \((?<line>\d{1,7}):\d{1,7}\): (?<message>(?:"[^"]{1,200}" is not exported by|Expression|Expected|Unexpected) .{3,600})/,
        example: 'app.js (1:8): Expression expected',
      },
    ],
    wrappers: [
      { pattern: /^(?<message>error during build):$/, example: 'error during build:' },
      {
        pattern: /^\s{0,40}\[Error: (?<message>Prerendering failed)\] \{$/,
        example: '  [Error: Prerendering failed] {',
      },
      // The plugin for progressive web apps puts this above any error of a build.
      {
        pattern: /^\[vite-plugin-pwa:build\] .{0,400}(?<message>There was an error during the build):$/,
        example: '[vite-plugin-pwa:build] [plugin vite-plugin-pwa:build] There was an error during the build:',
      },
    ],
  },
  {
    ...compiler,
    names: 'svelte sveltekit svelte-check',
    errors: [
      {
        pattern: /^\s{0,40}(?:(?:Uncaught )?Svelte(?:Kit)? error: )?(?<code>[a-z]{2,20}(?:_[a-z]{2,20}){1,8})$/,
        only: [{ below: 9, pattern: /^\s*https:\/\/svelte\.dev\/e\// }, NEXT_LINE],
        example: 'prerender_http_error\n`/cart` was linked from `/`\nhttps://svelte.dev/e/kit/prerender_http_error',
      },
      // `svelte-check --output machine`
      {
        pattern: /^\d{13} ERROR "(?<file>[^"]{1,300})" (?<line>\d{1,7}):\d{1,7} "(?<message>.{3,2000}?)(?:\\n.*)?"$/,
        escaped: true,
        example: '1799125590556 ERROR "Cart.svelte" 2:44 "Property \'tax\' does not exist on type \'Order\'."',
      },
    ],
  },
]
