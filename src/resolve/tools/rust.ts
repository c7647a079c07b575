import { WEIGHT } from '../occurrence.ts'
import type { Near, ToolRules } from '../parse/tool.ts'
import { NEXT_LINE, NEXT_TEXT, NO_COMMAND, OS_ERROR } from './shared.ts'

const language = { family: 'rust', language: 'rust', isCompiler: true } as const
/** Messages that are recognizable as cargo's or rustup's even without a `Caused by:` chain. */
const CARGO_MESSAGE =
  /^(?:failed to (?:run custom|parse|select|load|get |download|fetch|verify|read|resolve|open|update)|no matching package|package `|the (?:lock file|package|manifest|option `)|feature |invalid (?:character|type|table|key)|could not (?:find `|execute|parse|load)|no (?:bin|example|test|targets?|override|matching|packages?) |cannot (?:find|specify|install|update)|toolchain '|component '|target '|found a virtual|manifest path|duplicate key|package ID|two packages|rustc \S+ is not supported|checksum for|cyclic package)/
const PANIC = String.raw`^\s*thread '[^'\n]{0,200}' (?:\(\d+\) )?panicked at `
const PANIC_PLACE = String.raw`(?<file>\S.*?):(?<line>\d+):\d+:?$`
const PANICKED = {
  tool: 'rust',
  type: 'panic',
  rank: WEIGHT.stack,
  firstWins: false,
  block: /^(?:\s*(?:left|right): |stack backtrace|\s+\d+: |\s+at |note: )/,
}
const NO_SUMMARY = String.raw`(?!could not compile|aborting due to|build failed|process didn't|test failed, to|doctest failed|\d+ )`
const DIAGNOSTIC = { rank: WEIGHT.stack - 1, block: /^(?!##\[|(?:error|warning)\b)./ }
const ERROR = new RegExp(String.raw`^\s*error(?:\[(?<code>[A-Z]?\w+(?:::\w+)*)\])?: (?<message>${NO_SUMMARY}.*)$`)
const ARROW: Near = { pattern: /^\s*--> (?<file>\S.*?):(?<line>\d+):\d+$/ }
/** An error of Cargo, or of a program that prints its causes in the same way. */
const CHAIN = { pattern: new RegExp(`^[Ee]rror: (?<message>${NO_SUMMARY}.+)$`), block: /^(?:\s|$|Caused by:$)/ }
/** The line above a cause: the heading, or an earlier cause in a numbered list. */
const ABOVE_CAUSE = /^\s*Caused by:$|^ {4}\d: /
const FIRST_CAUSE: Near = { below: 6, pattern: /^\s*Caused by:$/ }
const BUILD_SCRIPT = {
  pattern: /^[Ee]rror: (?<message>failed to run custom build command.*)/,
  block: /^(?!(?:warning|error): )/,
}

/** Rust, Cargo and rustup. */
export const rust: readonly ToolRules[] = [
  {
    ...language,
    names: 'rustc clippy rust cargo',
    standalone: 'rustc',
    versions: { rustc: /\brustc <V>\b/ },
    errors: [
      {
        pattern: new RegExp(`${PANIC}'(?<message>.*)', ${PANIC_PLACE}`),
        ...PANICKED,
        example: "thread 'main' panicked at 'called `Option::unwrap()` on a `None` value', src/main.rs:2:31",
      },
      {
        pattern: new RegExp(`${PANIC}${PANIC_PLACE}`),
        ...PANICKED,
        read: [NEXT_TEXT],
        example: "  thread 'main' (11360) panicked at build.rs:1:13:\n  libcart not found by pkg-config",
      },
      {
        pattern: /^\s*thread '[^'\n]{0,200}' (?:\(\d+\) )?has overflowed its stack$/,
        tool: 'rust',
        type: 'stack overflow',
        message: 'thread has overflowed its stack',
        example: "thread 'main' (11055) has overflowed its stack",
      },
      // The linker's own error is in a note.
      {
        pattern: /^\s*error: linking with /,
        ...DIAGNOSTIC,
        tool: 'ld',
        language: 'c',
        only: [
          {
            pattern:
              /(?<message>undefined (?:symbol: \S+|reference to .*)|cannot find -l\S+|unable to find library \S+)/,
          },
        ],
        example:
          'error: linking with `cc` failed: exit status: 1\n  = note: rust-lld: error: undefined symbol: cart_total',
      },
      {
        pattern: ERROR,
        ...DIAGNOSTIC,
        tool: 'clippy',
        only: [
          {
            last: true,
            pattern: /(?:#!?\[(?:warn|deny|allow|forbid|expect)\(|-[DWF] |^\s*error\[)(?<code>clippy::[\w-]+)/,
          },
        ],
        read: [ARROW],
        example: 'error: length comparison to zero\n  = note: `-D clippy::len-zero` implied by `-D warnings`',
      },
      {
        pattern: ERROR,
        ...DIAGNOSTIC,
        only: [{ pattern: /^\s*(?:error\[(?![a-z]+\])|--> \S.*:\d+$|= (?:note|help): )/ }],
        read: [ARROW],
        example: 'error[E0308]: mismatched types',
      },
      // `--message-format short` appends a label after a colon, which some messages have too.
      {
        pattern:
          /^\s*(?<file>\S{1,300}\.rs):(?<line>\d{1,7}):\d{1,7}: error(?:\[(?<code>E\d{4})\])?: (?<message>(?:`[^`]{0,300}`|[^`]){1,600}?)(?:(?<!\bvalue|resolve|patterns|missing|variable|imports?|delimiter): |$)/,
        example: 'src/main.rs:4:22: error[E0382]: borrow of moved value: `cart`: value borrowed here after move',
      },
      // An `Err` returned from `main`, printed with `{:?}`.
      {
        pattern: /^Error: (?:(?<type>[A-Z]\w*) \{ .*?\bmessage: "(?<message>.*?)" \}|"(?<message>.*)")$/,
        tool: 'rust',
        read: [{ pattern: /\bkind: (?<type>\w+)/ }],
        example: 'Error: "cart is empty"',
      },
    ],
  },
  {
    ...language,
    names: 'cargo rustup',
    versions: { cargo: /^cargo <V>\b/ },
    errors: [
      {
        pattern: /^Diff in (?<file>\S{1,300}\.rs)(?::| at line )(?<line>\d{1,7}):$/,
        message: 'Diff in $<file>',
        example: 'Diff in /srv/shop/src/lib.rs:1:',
      },
      {
        pattern: /^error: (?<message>failed to select a version for `\S{1,100}`)\.$/,
        read: [
          {
            below: 16,
            pattern:
              /^(?<reason>(?:(?:the )?package `\S{1,100}` (?:depends on|links to) |all possible versions conflict).*)/,
          },
        ],
        example:
          'error: failed to select a version for `prices`.\nall possible versions conflict with previously selected packages.',
      },
      // openssl-sys and pkg-config follow their complaint with pages of advice.
      {
        ...BUILD_SCRIPT,
        only: [
          { last: true, pattern: /^\s*(?<message>(?:Could not find|The system library|The pkg-config command).*)/ },
        ],
        unless: { pattern: /panicked at (?!'$|.*(?:openssl|pkg))/ },
        example:
          'error: failed to run custom build command for `openssl-sys v0.9.102`\n  Could not find directory of OpenSSL installation, and this `-sys` crate cannot',
      },
      {
        ...BUILD_SCRIPT,
        tool: 'rust',
        type: 'panic',
        only: [{ last: true, after: /panicked at \S+:$/, pattern: NEXT_LINE.pattern }],
        unless: { pattern: /^\s*CMake Error at .*:$/ },
        example:
          "error: failed to run custom build command for `shop v0.1.0 (/srv/shop/rust-buildrs)`\n  thread 'main' (11360) panicked at build.rs:1:13:\n  libcart not found by pkg-config",
      },
      {
        ...BUILD_SCRIPT,
        only: [{ last: true, after: /^\s*CMake Error at .*:$/, pattern: NEXT_LINE.pattern }],
        example:
          'error: failed to run custom build command for `cart-sys v0.9.0`\n  CMake Error at CMakeLists.txt:21 (cmake_minimum_required):\n    Compatibility with CMake < 3.5 has been removed from CMake.',
      },
      {
        ...BUILD_SCRIPT,
        only: [
          {
            last: true,
            pattern:
              /^\s+(?:thread '.{1,80}' panicked at '|(?!cargo:|', |--- |note: |Please |process didn't|(?:Error )?failed to build app))(?<message>[^=\s]+ [^=\s].*)/,
          },
        ],
        example: 'error: failed to run custom build command for `shop v0.1.0`\n  the icon is empty',
      },
      // An error of the system is appended to the message before it, which names the file.
      {
        ...CHAIN,
        only: [
          FIRST_CAUSE,
          { after: ABOVE_CAUSE, pattern: new RegExp(String.raw`^\s+(?:\d: )?(?<reason>${OS_ERROR})`) },
        ],
        read: [
          {
            last: true,
            after: ABOVE_CAUSE,
            pattern: new RegExp(String.raw`^\s+(?:\d: |(?!\d: ))(?!${OS_ERROR})(?<message>\S.*)`),
          },
        ],
        example:
          'error: could not execute process `sccache target/debug/shop` (never executed)\nCaused by:\n  No such file or directory (os error 2)',
      },
      {
        ...CHAIN,
        only: [
          FIRST_CAUSE,
          {
            below: 20,
            last: true,
            after: ABOVE_CAUSE,
            pattern: /^\s*(?:\d: )?(?!process didn't exit)(?<message>\S.*)/,
          },
        ],
        example: 'Error: the server did not start\nCaused by:\n    2: number too large to fit in target type',
      },
      {
        pattern: new RegExp(`^error: (?<message>${CARGO_MESSAGE.source.slice(1)}.*)`),
        example: 'error: no matching package named `serde` found',
      },
    ],
    wording: [
      [/^could not execute process `(?<name>[^\s`]{1,300}).* \(never executed\): No such file.*/, NO_COMMAND],
    ],
  },
]
