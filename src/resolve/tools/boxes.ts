import { type Draft, WEIGHT } from '../occurrence.ts'
import { type ContextReader, endOf, findBelow, NO_COMMAND, placeIn, type Tool } from '../parse/tool.ts'
import { PERSONAL } from '../tables/personal.ts'

/** Reads a chain of `  × error`, `  ├─▶ cause`, `  ╰─▶ root cause`, and reports the last link. */
const readArrowChain: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^\s{0,40}(?:[│├╰|`]|$)|^\s{3,}(?!help: |note: |hint: )\S/, 60)
  const block = lines.slice(at + 1, end)
  const stop = block.findIndex(
    (line) => line.trim() === '' || /^\s{0,40}(?:,-|╭─)|^\s*(?:help|note|hint): /.test(line),
  )
  const links = linksOf(draft.message, stop < 0 ? block : block.slice(0, stop))
  const place = findBelow(lines, at + 1, /^\s{0,40}(?:,-|╭─)+\[\s?([^\s\]]{1,300}?):(\d{1,7}):\d{1,7}\s?\]/, 60)
  const above = lines.slice(Math.max(0, at - 2), at).findLast((line) => line !== '') ?? ''
  const code =
    /^(?:Error: )?((?:ERR_PNPM_|[A-Z]{2,8}_)[A-Z0-9_]{2,60}|[a-z][\w-]{1,40}(?:::[\w-]{1,60}){1,4})\s*$/.exec(
      above,
    )?.[1]
  const isLabelled = code !== undefined || lines[at]?.startsWith('Error: ') || /^Error: [a-z-]+$/.test(above)
  if (links.length === 1 && !place && !isLabelled) return undefined
  return {
    ...draft,
    tool: isOxlint(draft, lines) ? 'oxlint' : toolOfChain(links.join(' '), code, place?.[1]),
    code,
    message: links.at(-1) ?? '',
    ...placeIn(place),
    // Turborepo prints the reason for a warning in the same form.
    weight: above.includes('Turborepo will still function') ? WEIGHT.warning : draft.weight,
    end: stop < 0 || place ? end : at + 1 + stop,
  }
}

/** Returns the messages of a chain, from its first one and the lines below that. */
function linksOf(first: string, below: readonly string[]): readonly string[] {
  const links = [first]
  for (const line of below) {
    const link = /^\s{0,40}(?:├─▶|╰─▶|\|->|`->|├─>|╰─>) (?: {1,4}[×x] )?(.{1,600})$/.exec(line)?.[1]
    const continuation = /^\s{0,40}(?:[│|] {1,40}| {2})([^\s│|].{0,600})$/.exec(line)?.[1]
    const last = links.at(-1) ?? ''
    if (link !== undefined) links.push(link)
    // Continues a wrapped line. No space is added after a break at `/` or `-`.
    else if (continuation !== undefined)
      links[links.length - 1] = `${last}${/[/-]$/.test(last) ? '' : ' '}${continuation}`
  }
  return links
}

/** Recognises oxlint, which names the rule (`eslint(no-debugger): `) and prints a summary below a syntax error. */
const isOxlint = ({ message, start }: Draft, lines: readonly string[]): boolean =>
  /^[a-z][\w-]{1,40}\([\w/-]{1,60}\): /.test(message) ||
  findBelow(lines, start + 1, /^Found \d+ warnings? and \d+ errors?\.$/, 12) !== undefined

function toolOfChain(text: string, code: string | undefined, file: string | undefined): string {
  if (code?.startsWith('ERR_PNPM_')) return 'pnpm'
  if (/\.[jt]sx?$/.test(file ?? '')) return 'swc'
  if (/requirement|resolving|(?<!`|Module )build|distribution|wheel|`pyproject|Python|registry/.test(text))
    return 'uv'
  return file && !/\.(?:json|toml|ya?ml)$/.test(file) ? 'swc' : ''
}

/** Reads uv's chain of `error: message`, `  cause: cause`, `  cause: root cause`. */
const readCauseList: ContextReader = (draft, lines, at) => {
  if (!lines[at + 1]?.startsWith('  cause: ')) return undefined
  const end = endOf(lines, at + 1, /^ {2}cause: |^ {3,}\S/, 60)
  const block = lines.slice(at + 1, end)
  const root = block.slice(block.findLastIndex((line) => line.startsWith('  cause: ')))
  // A parse error quotes the source first and explains the problem below it.
  const parts = root.filter((line) => !/^[\s\d]+\|/.test(line)).map((line) => line.replace(/^ {2}cause:/, '').trim())
  const message = parts.join(' ').slice(0, 600)
  // An OS error alone does not say which operation failed, so another rule reads the first line instead.
  return /\(os error \d+\)$/.test(message) ? undefined : { ...draft, message, end }
}

/** A sentence goes on where it quotes the error of a cloud, or the output of a command. */
const FIRST_SENTENCE =
  /^.{10,400}?(?<!with error|exited with \d+|exit status \d+(?=\. Output: )|\. Output|^Call to function \S+ failed)[.!:](?= [A-Z]|$)/

/** The start of its location, its source or its values, in a post that has lost the indentation. */
const UNINDENTED = /^(?=on \S{1,200}\.tf\w{0,4} line \d|with \S{1,200},$|\d{1,6}: |[├│])/

/** Reads a Terraform error: title, location, source excerpt and explanation. */
const readTerraformError: ContextReader = (draft, lines, at) => {
  const unboxed = (line: string): string => line.replace(/^[│╷╵] ?/, '').replace(UNINDENTED, '  ')
  const end = endOf(lines, at + 1, /^(?!│? ?(?:Error|Warning): |exit status|Exited with code|╵|For more help)/, 60)
  const below = lines.slice(at + 1, end).map(unboxed)
  const place = below
    .map((line) => /^\s{2,4}(?:on|with) (\S{1,200})(?: line (\d{1,6})|,)/.exec(line))
    .find((hit) => hit !== null)
  const explanation = below.filter((line) => !/^\s{2,4}(?:on|with) \S|^\s{1,8}\d{1,6}: |^\s+[├│]/.test(line))
  const from = explanation.findIndex((line) => line.trim() !== '')
  // Without a box, the line of another program may follow directly.
  const to = explanation.findIndex(
    (line, row) =>
      row > from && (line.trim() === '' || (explanation[row - 1]?.endsWith('.') && /^[^A-Z\s]/.test(line))),
  )
  // The first paragraph explains the error; the rest is advice.
  const paragraph =
    from < 0
      ? ''
      : explanation
          .slice(from, to < 0 ? undefined : to)
          .map((line) => line.trim())
          .join(' ')
  // Many programs print `Error: message`, so more evidence of Terraform is needed.
  const isTerraform =
    place ||
    (from === 1 && /\bregistry\.(?:terraform\.io|opentofu\.org)\//.test(paragraph)) ||
    /Terraform|OpenTofu|state lock|^Backend |^Module not installed|^Inconsistent dependency|^Initialization required/.test(
      draft.message,
    )
  const isLikely =
    from === 1 &&
    /^(?!#)\S+ \S+ \S/.test(paragraph) &&
    !PERSONAL.test(paragraph) &&
    // A usage error of click has no explanation below it.
    !/^(?:Missing (?:option|argument)|Invalid value for) '/.test(draft.message) &&
    /^(?:Failed to |Error |Unsupported |Invalid |Required |No (?!such )|Missing |Resource |Plugin |Provider |Saved plan|Cycle: |Reference |Duplicate |Argument |Unclosed |Could not (?!find or load )|[a-z]+ing )/.test(
      draft.message,
    )
  if (!isTerraform && !isLikely) return undefined
  const firstSentence = FIRST_SENTENCE.exec(paragraph)?.[0] ?? paragraph.slice(0, 400)
  // A sentence that ends in a colon introduces details, unless it has a reason of its own before them.
  const isReason = !/^(?:[^:]*:)?$/.test(firstSentence)
  return {
    ...draft,
    message: isReason ? `${draft.message}: ${firstSentence.replace(/:$/, '')}` : draft.message,
    ...(place?.[2] === undefined ? {} : { file: place[1], line: Number(place[2]) }),
    weight: draft.message.startsWith('Terraform encountered problems') ? WEIGHT.minor : WEIGHT.tool,
    end,
  }
}

const LABEL =
  /^(?:E\d{3}|\d{3}|notarget|notsup|ERESOLVE|enoent|peer|nospc|engine|network|audit|JSON\.parse|EINVALIDPACKAGENAME)\b\s*/
const SKIP =
  /^(?:errno|syscall|path|dest|file|cwd|command|code|signal|workspace|location|stack|host|port|hostname)\b|^A complete log|^\s*$|^Lifecycle script|^in workspace|^at location|^(?:Linux|Darwin|Windows_NT|System \w+) \d|^argv |^(?:node|npm) +-?v|^Please include the |^\S*(?:-debug(?:-\d+)?\.log)$/
/** Other programs' errors that npm quotes, most specific first. */
const QUOTED: readonly (readonly [tool: string, pattern: RegExp])[] = [
  ['gcc', /^\S{1,300}:\d+:\d+: (?:fatal )?error: (.{3,400})$/],
  [
    'node-gyp',
    /^gyp ERR! (?:stack Error: )?((?:Could not find any|You need to install|`?\w+`? not found|ENOENT|EACCES).{3,400})$/,
  ],
  ['git', /^(?:remote: )?(?:fatal|error): ((?!Could not read from remote|\[Circular ).{3,400})$/],
  ['npm', /^(?:<ref )?\S{0,60}\s?((?:\w+Error|Error|ERR!|error): .{3,400})$/],
  ['bash', /^sh: (?:\d+: |line \d+: |(?=\S{1,200} (?:command )?not found$))(.{3,300})$/],
  ['powershell', /^(The (?:token|term|string) .{3,400})$/],
]
const NOT_FOUND = /^(?<name>[\w.+/@-]{1,200}): (?:command )?not found$/

/** Reads a block of `npm error` or `npm ERR!` lines as one error. */
const readNpmBlock: ContextReader = (draft, lines, at) => {
  const end = endOf(lines, at + 1, /^\s*npm |^\s*$/, 200)
  const messages = lines
    .slice(at, end)
    .flatMap((line) => /^\s*npm (?:error|ERR!)(?: (.*)|$)/.exec(line)?.[1]?.trim() ?? [])
    // When the block is pasted as one line, the message follows the code.
    .flatMap((line) => /^(code E[A-Z\d]+) (\S.*)/.exec(line)?.slice(1) ?? line)
  const codes = messages.flatMap((line, row) => (/^code\s+\S+$/.test(line) ? [row] : []))
  // The next failure begins with its code.
  const firstFailure = messages.slice(
    0,
    codes.find((row) => row > (codes[0] ?? 0) && messages[row] !== messages[codes[0] ?? 0]),
  )
  const code = firstFailure[codes[0] ?? -1]?.replace(/^code\s+/, '')
  const details = firstFailure.filter((line) => !SKIP.test(line))
  const [first = '', second = ''] = details
    .map((line) => line.replace(LABEL, '').replace(/ while parsing ['"].*$/s, ''))
    .filter((line) => line !== '')
  // "Unknown cli flag:" has the flag in a list below.
  const message = first.endsWith(':') && second.startsWith('- ') ? `${first}${second.slice(1)}` : first
  const found = { ...draft, message, end }
  // npm only repeats the exit code of the script it ran; the cause is in that script's output.
  const isOfScript = code === undefined && (message === '' || /^\S{1,200}@\S{0,40} \S{1,80}: `/.test(message))
  if (isOfScript || /^(?:\d{1,3}|ELIFECYCLE)$/.test(code ?? '')) {
    const [quoted] = QUOTED.flatMap(([tool, pattern]) =>
      details
        .flatMap((line) => pattern.exec(line)?.[1] ?? [])
        .map((text) => (tool === 'bash' ? text.replace(NOT_FOUND, NO_COMMAND) : text))
        .map((text) => ({ ...draft, tool, message: text, weight: WEIGHT.tool - 2, end })),
    )
    return {
      ...found,
      message: message || 'Lifecycle script failed',
      weight: WEIGHT.fallback,
      wrapper: true,
      cause: quoted,
    }
  }
  const operation = firstFailure.map((line) => /^syscall\s+(\w+)/.exec(line)?.[1]).find((one) => one !== undefined)
  return { ...found, code, operation, weight: code === undefined ? WEIGHT.typed - 2 : WEIGHT.tool }
}

/** Tools that print errors as blocks: npm, Terraform, and pnpm, uv, swc and oxlint. */
export const boxes: readonly Tool[] = [
  {
    names: 'npm npx',
    standalone: 'npm',
    runsOthers:
      'run run-script test t tst start stop restart exec x ci install i add rebuild init create publish pack version update link',
    versions: { npm: /\bnpm(?:@|\/| version )<V>/ },
    family: 'javascript',
    language: 'javascript',
    errors: [[/^\s*npm (?:error|ERR!)/, readNpmBlock]],
    warnings: [/^npm warn install-scripts \d{1,4} packages? had (?<message>.*):$/],
  },
  {
    names: 'uv pnpm swc oxlint',
    isCompiler: true,
    errors: [
      [
        /^(?:\s{0,6}×|\s{1,8}x|Error: {3}[×x]) (?<message>(?!.*did not run successfully|.*externally managed|Failed to build installable|Encountered error while)\S.{2,600})$/,
        readArrowChain,
      ],
      [/^error: \S/, readCauseList],
    ],
  },
  {
    names: 'terraform tofu opentofu terragrunt',
    standalone: 'terraform',
    runsOthers: 'apply destroy plan init',
    versions: { terraform: /^Terraform <V>/ },
    isCompiler: true,
    errors: [
      [/^(?:Terraform|OpenTofu) has no command named (?<name>"[^"]{1,80}")/, 'there is no command named $<name>'],
      [/^(?:[│╷╵>] ?)?Error: (?<message>.{3,300})$/, readTerraformError],
    ],
  },
]
