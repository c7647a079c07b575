import {
  type Block,
  blocksOf,
  CAUTION,
  distinctTerms,
  firstChars,
  ITEM_LIMITS,
  REMEDY_NAMES,
  textOf,
  withoutMarkup,
} from '../../common/index.ts'
import { asPitfalls, type Context, contextsOf, NO_CONTEXT, pointerTo, statusOf, warningsOf } from './context.ts'
import { guideAt, type PageGuide } from './guides.ts'
import { readItemPage } from './item-page.ts'
import { depthOf, QUALIFIERS, type Section, sectionsOf, TROUBLESHOOTING, withoutRule } from './page.ts'

/*
 * Converts a Markdown page to items. Each section that quotes an error, as on a troubleshooting page, becomes a fix: an answer
 * shows only the beginning of a note, which is about something else. Each section with numbered steps for a task becomes a
 * guide. The rest of the page is a note.
 */

export type PageItem = { readonly kind: 'note'; readonly title: string; readonly text: string } | PageFix | PageGuide

interface PageFix {
  readonly kind: 'fix'
  readonly title: string
  readonly error: string
  readonly action: string
  /** The warnings of its page. */
  readonly text?: string | undefined
}

/** The name of a page that quotes errors of earlier releases, without advice. */
const CHANGELOG = /change.?log|release.?notes/i

/** The title of a page that tells what was done in an incident, which may have been a mistake. */
const POSTMORTEM = /\bpost-? ?mortem\b|^incident (?:report|review|\d)/i

/** Returns whether a section only introduces an error, and leaves the advice to the sections after it. */
const isIntroduction = (section: Section, next: Section | undefined): boolean =>
  /^(?:overview|summary|description|introduction|background)$/i.test(section.heading) &&
  next !== undefined &&
  levelOf(next) >= levelOf(section) &&
  !hasRemedy(section)

const PRIVATE_FIELD =
  /^(?:(?:private|confidential): +\W?(?:true|yes)|visibility: +\W?private|share: +\W?(?:false|no))\b/im

const frontAndBody = (page: string): readonly string[] =>
  /^(--- *\n.*?\n--- *\n)?(.*)/s.exec(page.replaceAll(/\r\n?/g, '\n'))?.slice(1) ?? []

/** Returns whether the front matter of a page marks it as private. */
export const isPrivatePage = (page: string): boolean => PRIVATE_FIELD.test(frontAndBody(page)[0] ?? '')

function readPage(name: string, page: string, folder: string) {
  const [front = '', body = ''] = frontAndBody(page)
  const all = blocksOf(body.trim())
  const top = all.find(({ heading }) => heading?.level === 1 && heading.text !== '')?.heading?.text
  const title = (top ?? /^title: +(["']?)([\p{L}\p{N}_].*?)\1(?<! ) *$/mu.exec(front)?.[2] ?? name).slice(
    0,
    ITEM_LIMITS.titleMax,
  )
  const parts = withSubsections(sectionsOf(all, TROUBLESHOOTING.test(`${name}\n${title}`))).flatMap(splitProblems)
  return { all, parts, status: statusOf(front, parts, folder), title }
}

/** A section that says how things are today. */
export interface Topic {
  readonly heading: string
  /** The headings above it, the outermost first. */
  readonly above: readonly string[]
  /** Its text without the heading, after the warnings that it inherits. */
  readonly text: string
}

/** The heading in a decision record below which stands what its title announces. */
const DECISION = /^decision(?: outcome)?$/i

/** Returns the sections of a page that have text, and are neither outdated nor a story of the past. */
export function topicsOfPage(name: string, page: string, folder = ''): readonly Topic[] {
  const { parts, status, title } = readPage(name, page, folder)
  if (status || CHANGELOG.test(name) || POSTMORTEM.test(title)) return []
  const open: Section[] = []
  return contextsOf(parts).flatMap(({ isOutdated, warnings = [pointerTo(title)] }, at) => {
    const part = parts[at] as Section
    while (open.length > 0 && depthOf(open.at(-1) as Section) >= depthOf(part)) open.pop()
    const above = open.map(({ heading }) => heading).filter(Boolean)
    open.push(part)
    const text = withoutRule(textOf(part.blocks.slice(depthOf(part) > 0 ? 1 : 0)))
    if (isOutdated || text === '') return []
    return {
      heading: DECISION.test(part.heading) ? title : part.heading || title,
      above,
      text: [...warnings, text].join('\n\n'),
    }
  })
}

/** Returns the items of a page; none for one without text. `name` is its title if it has none, and `folder` the name of its folder. */
export function itemsOfPage(name: string, page: string, folder = ''): readonly PageItem[] {
  const { item, words = '' } = readItemPage(page) ?? {}
  if (!item) return itemsOfSections(name, page, folder)
  const { action, error, kind, title } = item
  if (action && error) return [{ ...item, action, error, kind: kind === 'pitfall' ? kind : 'fix' } as PageFix]
  // The steps of a guide are read like those of any page.
  const guides = itemsOfSections(name, page, folder).filter((one) => one.kind === 'guide')
  return guides.length > 0 ? guides : notesOf(title, blocksOf(words))
}

function itemsOfSections(name: string, page: string, folder: string): readonly PageItem[] {
  const { all, parts, status, title } = readPage(name, page, folder)
  // An outdated page is only a note. An answer shows a passage of it, so the title says so.
  if (status) return notesOf(title.toLowerCase().includes(status) ? title : `(${status}) ${title}`, all)
  let guideEnd = 0
  const sections = contextsOf(parts).map((context, at) => {
    const part = parts[at] as Section
    if (context.isOutdated) return { rest: part.blocks, items: [] }
    const isStory = CHANGELOG.test(name) || (POSTMORTEM.test(title) && !hasRemedy(part))
    const fix = isStory || isIntroduction(part, parts[at + 1]) ? undefined : fixOf(part)
    const guide = fix || at < guideEnd ? undefined : guideAt(parts, at, title, context)
    if (guide) guideEnd = at + guide.length
    const items = [
      ...(fix ? [fix, ...otherFixesOf(part, fix)] : []).map((one) => withWarnings(one, context.warnings, title)),
      ...(guide ? [guide.item] : []),
      ...rowsOf(part, context, title),
    ]
    return { rest: fix || at < guideEnd ? [] : part.blocks, items }
  })
  return [
    ...notesOf(
      title,
      sections.flatMap(({ rest }) => rest),
    ),
    ...sections.flatMap(({ items }) => items),
  ]
}

const notesOf = (title: string, blocks: readonly Block[]): readonly PageItem[] =>
  piecesOf(textOf(blocks), ITEM_LIMITS.textMax).map((text) => ({
    kind: 'note',
    title: firstChars(title, ITEM_LIMITS.titleMax),
    text,
  }))

function withWarnings(fix: PageFix, warnings: Context['warnings'], title: string): PageFix {
  const text = warnings?.join('\n') ?? pointerTo(title)
  return text === '' ? fix : { ...fix, text }
}

/** Returns the fixes in the tables of a section, each with the warnings around them. */
function rowsOf(section: Section, { warnings }: Context, title: string): readonly PageFix[] {
  const rows = fixesInTables(section.blocks)
  const all = rows.length > 0 && warnings ? asPitfalls([...warnings, ...warningsOf(section)]) : undefined
  return rows.map((row) => withWarnings(row, all, title))
}

/** Splits a text that is too long, between paragraphs where possible. */
function piecesOf(text: string, max: number): readonly string[] {
  const pieces: string[] = []
  let at = 0
  while (text.length - at > max) {
    const end = text.slice(at, at + max).lastIndexOf('\n\n')
    const length = end > max / 2 ? end : max
    pieces.push(text.slice(at, at + length))
    at += length
  }
  return [...pieces, text.slice(at)].map((piece) => piece.trim()).filter(Boolean)
}

/** Words of a summary that only invites a click: "Show the full error". */
const INVITATION = /\b(?:click|expand|show|full|example|output|details)\b/i

/** The beginning of a condition or a remark in advice. */
const REMARK = /^\W{0,12}(?:if|unless|only|before|note|make sure|stop|you)\b/i

/**
 * Returns whether a bold line begins a problem: "Issue: slow start", "Permission denied:". A label such as
 * "Error output:" does not, nor does a warning such as "Do not run this if the backup failed".
 */
const isBoldProblem = (text: string): boolean =>
  /^\W*(?:error|issue|problem|q)(?: #?\d+)?: \S/i.test(text) ||
  (!ADVICE.test(text) &&
    !CAUTION.test(text) &&
    !REMARK.test(text) &&
    FAILURE.test(text.replaceAll(/\b(?:error|exception)s?\b/gi, ''))) ||
  /^["`].+ error:?$/.test(text)

/** Returns the label of a line such as "**Error**: `zork: not found`". */
const problemLabel = ({ text }: Block): string | undefined =>
  /^\*\*(?:Error|Issue|Problem|Symptom)(?:\*\*:|:\*\*)(?= \S)/.exec(text)?.[0]

/** Returns a line as a heading if it begins a problem: a bold line, a collapsed section's summary, or a line with `label`. */
function asHeading(line: Block, label: string | undefined): Block {
  if (label && problemLabel(line) === label) return { ...line, heading: { level: 6, text: withoutMarkup(line.text) } }
  const [, summary, bold] =
    /^\s*(?:<details>\s*)?<summary>(.+)<\/summary>\s*$|^\*\*((?:(?!\*\*).)+)\*\*:?\s*$/.exec(line.text) ?? []
  const text = withoutMarkup(summary ?? bold ?? '')
  const isFailure = bold ? isBoldProblem(text) : (isMessage(text) || / fails\b/.test(text)) && !INVITATION.test(text)
  return isFailure ? { ...line, heading: { level: 6, text: text.replace(/:$/, '') } } : line
}

/** Splits a section that has several collapsed or bold problems. A single one belongs to its section. */
function splitProblems(section: Section): readonly Section[] {
  const blocks = section.blocks.filter(({ text }) => !/^\s*<\/?details(?: open)?>\s*$/.test(text))
  const [label, ...labels] = blocks.flatMap((one) => problemLabel(one) ?? [])
  // One problem may have both "Symptom" and "Error", so only a repeated label begins another.
  const repeated = labels.find((other) => other === label)
  let isAfterProblem = false
  const lines = blocks.map((one) => {
    const line = asHeading(one, repeated)
    // Errors in a row share the advice below them.
    const shown = isAfterProblem ? one : line
    if (!/^(?:or)?:?$/i.test(one.text.trim())) isAfterProblem = line !== one
    return shown
  })
  const parts = sectionsOf(lines, section.isTroubleshooting).filter((one) => one.blocks.length > 0)
  const [first, ...others] = parts
  // A list of problems is split even if only one quotes an error, which would otherwise get the advice for all.
  const isGroup = first && others.length > 1 && !problemOf(first).error && fixOf(section)
  return isGroup || parts.filter(fixOf).length > 1 ? parts : [section]
}

const levelOf = ({ blocks }: Section): number => blocks[0]?.heading?.level ?? Infinity

/** Joins each section that quotes an error with the subsections that hold its advice: "Option 1", "Restart it". */
function withSubsections(sections: readonly Section[]): readonly Section[] {
  const joined: Section[] = []
  for (let at = 0; at < sections.length; at++) {
    const section = sections[at] as Section
    let end = at + 1
    while (end < sections.length && levelOf(sections[end] as Section) > levelOf(section)) end++
    const below = sections.slice(at + 1, end)
    const whole = { ...section, blocks: [section, ...below].flatMap(({ blocks }) => blocks) }
    const last = section.blocks.findLast(({ text }) => text.trim() !== '')?.text ?? ''
    // Below "Installation", which mentions an error and its remedy, the subsections are about other things.
    const isOneProblem = (): boolean =>
      !fixOf(section) ||
      (!TROUBLESHOOTING.test(section.heading) && (TROUBLE.test(section.heading) || FAILURE.test(section.heading)))
    const isAdvice =
      below.length > 0 &&
      problemOf(section).error !== undefined &&
      ((ADVICE.test(last) && /:\**\s*$/.test(last)) ||
        (isOneProblem() && fixOf(whole) && !below.some((one) => fixOf(one) ?? guideAt([one], 0, '', NO_CONTEXT))))
    joined.push(isAdvice ? whole : section)
    if (isAdvice) at = end - 1
  }
  return joined
}

/** A label after which code and quotes are advice, not the error. */
const ADVICE = new RegExp(
  String.raw`^\W{0,12}(?:(?:${QUALIFIERS}) )?(?:cause|reason|diagnos|${REMEDY_NAMES}|check|step|to fix)`,
  'i',
)
/** A label of the error itself. */
const LABEL = /^\W{0,12}(?:error(?: message)?s?|symptoms?)\W*$/i
/** The end of a sentence that announces a message: "… fails with the following error:". */
const ANNOUNCEMENT = /\b(?:the following|this) (?:error|warning)(?: message)?(?: (?:will be|is) \w+)?[.:]$/i
/** An indented line of code with the prefix of a message. */
const INDENTED_OUTPUT = /^(?: {4}|\t)[\w./].*\w: /
/** Words of a program's message about a failure. */
const FAILURE =
  /error|exception|fatal|fail(?:ed|ure)|panic|denied|refused|invalid|unable to|cannot|can't|could not|couldn't|not (?:found|defined|recognized|supported|allowed|exist)|no such|no module|timed? ?out|already (?:in use|exists)|unexpected|missing|unauthorized|forbidden|ERR[!_]/i
/** Code blocks in which authors put the output of a program. */
const OUTPUT = new Set([
  '',
  'text',
  'txt',
  'plaintext',
  'console',
  'log',
  'output',
  'bash',
  'sh',
  'shell',
  'shell-session',
  'powershell',
])
const WORDS_MIN = 3
/** Options of commands and names of files may have such words: --ignore-missing, ON_ERROR_STOP=1, failed.log. */
const OPTION = /(?<!\S)(?:-[-a-z][\w=-]*|[A-Z_]+=|[\w/*-]+\.[a-z]{2,4}(?!\S))/g
const isMessage = (text: string): boolean =>
  FAILURE.test(text.replaceAll(OPTION, '')) && text.split(/\s+/).length >= WORDS_MIN
/** A prefix or a quoted name. Without one, a quote in a sentence is too general for one fix: "Cannot find module". */
const SPECIFIC = /\w: +\S|\s(['"]).+\1/
/** A heading that is a message itself: "ValueError: unknown locale". "Error: the build fails" only describes one. */
const HEADING_MESSAGE =
  /^(?:(?:Issue|Problem): )?((?:[A-Z]\w+(?:Error|Exception)|fatal|panic): .+|[^:]+: (?:unable to|cannot|could not|failed to) .+)/
/** A heading with a program's label. After "Error:", only a code of the system or a quoted name shows that it is one. */
const LABELLED_HEADING =
  /^(?:FATAL|ERROR|error(?:\[\w+\])?): \S+ \S+ \S|^Error: (?:.*\bE[A-Z]{4,}\b|\w.* (['"])\S+\1)/
/** A heading that is all code, with or without the label "Error". */
const CODE_HEADING = /^(Error: )?`([^`]+)`$/
/** Beginnings that a message has, but no command: `x509: `, `! [rejected]`, `no space`. */
const PRINTED = /^(?:(?!(?:fix|feat|chore|docs): )[\w./-]+: \S+ \S+ \S|! \[|no |too many )/i
/** Four words, or three with a detail: "Permission denied (publickey)". */
const DETAILED = /^(?:\S+ +){3}\S|\w: | \(/
/** A function call or an option, as in the headings of a reference. */
const SIGNATURE = /^-|^(?:\w+ )*[\w.]+\(/
/** A quote of seven words in a heading is specific enough. */
const LONG_QUOTE = /["“]((?:[^\s"“”]+ ){6,}[^\s"“”]+)["”]/

/** Returns the message that a line quotes. */
function quotedIn(line: string): string | undefined {
  const quotes =
    /^>(.+)/.exec(line)?.slice(1) ?? line.match(/`[^`]+`|"[^"]+"|“[^“”]+”/g)?.map((one) => one.slice(1, -1))
  // A command may have such words in its script: python -c "…".
  return quotes?.find((text) => isMessage(text) && SPECIFIC.test(text) && !/(?: -[ce]|echo) "/.test(text))?.trim()
}

/** A script, which has the words of a failure in its comments, strings and searches. */
const SCRIPT = /^ *#[ !]|\| *grep /m

/** Returns the message in a block. `before` is the line above it. */
function errorIn({ code, text }: Block, before: string): string | undefined {
  if (!code && INDENTED_OUTPUT.test(text) && isMessage(text) && /^(?=\p{L}).*(?:error|fail).*:$/iu.test(before))
    return text.trim()
  if (!code) return /^> *\S/.test(text) && ANNOUNCEMENT.test(before) ? text.slice(1).trim() : quotedIn(text)
  if (!OUTPUT.has(code.language)) return undefined
  if (code.language === '' && LABEL.test(before)) return code.text
  // A session has output below its commands, and # is the prompt of root.
  if (code.language === 'console' && LABEL.test(before) && /^[^#$\s]/m.test(code.text)) return code.text
  return !SCRIPT.test(code.text) && isMessage(code.text.replaceAll(/"[^"]*"/g, '""')) ? code.text : undefined
}

/** Words of a heading or a sentence about something that goes wrong. */
const TROUBLE =
  /\b(?:errors?|fail|issue|problem|bug|symptom|warning|troublesh|crash|broken|missing|conflict|fix|not\b|cannot)|n['’]t\b/i
/** The label of a remedy or its cause. "Step 1" and "Check" begin lines of any page. */
const REMEDY = new RegExp(String.raw`^\W{0,12}(?:\w+ )?(?:cause|${REMEDY_NAMES})(?:e?s)?(?: \d)?\**(?::|\s*$)`, 'im')
const hasRemedy = ({ blocks }: Section): boolean => blocks.some(({ code, text }) => !code && REMEDY.test(text))
/** A line that only a program prints: "TypeError: …", "fatal: …", "npm ERR! …", "ssh: Could not …". */
const ERROR_LINE =
  /^[^\w\n]{0,4}(?:\S+ )?(?:[\w.]*(?:Error|Exception)|error|ERROR|ERR!|fatal|FATAL|panic)(?:\[\w+\])?(?:[:\]]|(?<=!)) |^(?:[\w./-]+: )?(?:[Cc]annot|[Cc]ould not|[Ff]ailed to|[Uu]nable to) /m
/** A message of a shell, the system, a compiler or Java: "bash: pnpm: command not found", "a.c:1: error: …". */
const SYSTEM_LINE =
  /^[\w./@-][^\n"'#|]{0,120}: (?:Got )?(?:permission denied|command not found|no such file or directory|address already in use|connection refused|operation not permitted|error while loading|error(?: [A-Z]+\d+)?: )|^Exception in thread "/im

/** In a section that is not about a problem, an error after this much text is only mentioned in passing. */
const LEAD_CHARS_MAX = 400
/** An entry of a list or a row of a table. */
const ENTRY = /^(?:[-*+] |\d+[.)] |\|)/

/** A sentence that goes on in the code block below it, and makes the advice depend on it: "If the log says". */
const CONDITION = /\b(?:if|unless)\b[^.!?]{0,200}$/i
/** A longer block is the whole error, which an answer need not repeat. */
const CONDITION_CHARS_MAX = 200

interface Problem {
  readonly error: string | undefined
  /** Further errors that have the same advice. */
  readonly others?: readonly string[]
  readonly advice: readonly Block[]
}

/** Returns the errors that a section quotes before its advice, and the blocks of the advice. */
function problemOf(section: Section): Problem {
  const { heading } = section
  const blocks = section.blocks.slice(1)
  // In other sections, commands and examples have words such as "error" too.
  const isProblem = section.isTroubleshooting || TROUBLE.test(heading) || hasRemedy(section)
  const hasTable = fixesInTables(blocks).length > 0
  const headed = errorInHeading(heading, isProblem)
  let error: string | undefined
  let before: Block = { text: '', start: 0 }
  for (const [at, block] of blocks.entries()) {
    if (ADVICE.test(block.text) && !block.code) break
    const isAside = ENTRY.test(block.text) || block.start - (blocks[0]?.start ?? 0) > LEAD_CHARS_MAX
    if ((isAside && !isProblem && !FAILURE.test(heading)) || (hasTable && block.text.startsWith('|'))) continue
    error = errorIn(block, before.text)
    if (error && !isProblem && !isClearError(error, block, before.text)) error = undefined
    const label = LABEL.test(before.text) && before
    const isCondition = error !== undefined && CONDITION.test(before.text)
    if (error && isCondition && headed && !isAbout(error, headed)) return { error: headed, advice: blocks }
    const stays = !block.code || (isCondition && block.text.length <= CONDITION_CHARS_MAX)
    if (error) {
      const { errors: others, length } = errorsAfter(error, block, blocks.slice(at + 1))
      const dropped = new Set(stays ? [] : [label, ...blocks.slice(at, at + 1 + length)])
      const [first, ...listed] = errorsListedIn(error, before.text, others)
      return { error: first, others: [...listed, ...others], advice: blocks.filter((one) => !dropped.has(one)) }
    }
    if (block.text.trim() !== '') before = block
  }
  return { error: error || headed, others: headed ? alternativesIn(heading, headed) : [], advice: blocks }
}

/** The next quote of a list in one line: "`A` or `B`", "`A`<br>`B`". */
const NEXT_QUOTE = /(?:,? or |, | ?\/ ?| ?(?:<br ?\/?> ?)+)(`[^`]+`|"[^"]+")/gy

/** Returns the messages that a line quotes as alternatives to its `first`. */
const alternativesIn = (line: string, first: string): readonly string[] =>
  [...line.slice(line.indexOf(first) + first.length + 1).matchAll(NEXT_QUOTE)]
    .map(([, quote = '']) => quote.slice(1, -1))
    .filter((text) => ERROR_LINE.test(text) || (isMessage(text) && SPECIFIC.test(text)))

/** A line that only says that a process failed, as it does for any error. */
const ONLY_EXIT = /^.{0,80}(?:exit(?:ed with)? (?:code|status):? \d+|\] Error \d+|build failed)\W*$/i
/** An entry of a list that is only a quote. */
const QUOTED_ENTRY = /^(?:[-*+]|\d+[.)]) +`([^`]+)`[.,;]?(?: or)?\s*$/

/** Returns the errors that follow one in its block, or below it in the same form, and how many `blocks` they take. */
function errorsAfter(
  message: string,
  first: Block,
  blocks: readonly Block[],
): { errors: readonly string[]; length: number } {
  const errors = first.code ? [] : [...alternativesIn(first.text, message)]
  let length = 0
  for (const [at, { code, text }] of blocks.entries()) {
    if (!code && /^\W*(?:or\W*)?$/i.test(text)) continue
    const between = blocks.slice(length, at)
    const printed = code?.language === first.code?.language && !SCRIPT.test(code?.text ?? '') ? code?.text : undefined
    const entry = QUOTED_ENTRY.test(first.text) ? QUOTED_ENTRY.exec(text)?.[1] : undefined
    // Lines of one quotation are one error.
    const isQuotation = between.length > 0 && [first.text, text].every((one) => one.startsWith('>'))
    const error = printed ?? entry ?? (isQuotation ? text.slice(1).trim() : '')
    // The next code block is often the command that helps.
    const isListed = entry !== undefined || between.some((one) => /or/i.test(one.text))
    if (!ERROR_LINE.test(error) && !SYSTEM_LINE.test(error) && !(isListed && isMessage(error))) break
    if (!ONLY_EXIT.test(error)) errors.push(error)
    length = at + 1
  }
  return { errors, length }
}

/** Words that announce several errors: "one of these errors". */
const CHOICE = /\b(?:one|any|either) of (?:these|the following)\b/i
/** A line between two errors: "or", "-- OR --". */
const OR_LINE = /^[^\w\n]{0,6}or[^\w\n]{0,6}$/im
/** A line that continues an error: indented, or with the prefix that npm puts on every line. */
const CONTINUATION = /^(?:[ \t]|npm |Caused by)/m

/**
 * Returns the errors of a code block. One error often has several lines that look like errors, so a block is split only
 * at "or", or if the line `before` it announces a choice and no `others` follow it.
 */
function errorsListedIn(text: string, before: string, others: readonly string[]): readonly string[] {
  const isChoice = others.length === 0 && CHOICE.test(before)
  const separators = [OR_LINE, ...(isChoice ? [/\n\n(?=\S)/, ...(CONTINUATION.test(text) ? [] : [/\n/])] : [])]
  const separator = separators.find((one) => one.test(text))
  const parts = separator ? text.split(separator).map((part) => part.trim()) : []
  const isError = (part: string): boolean =>
    !ONLY_EXIT.test(part) &&
    (ERROR_LINE.test(part) || SYSTEM_LINE.test(part) || (separator === OR_LINE && isMessage(part)))
  return separator && parts.every(isError) ? parts : [text]
}

/** Returns whether a text has most words of a message. */
function isAbout(text: string, message: string): boolean {
  const [words, known] = [distinctTerms(message), new Set(distinctTerms(text))]
  return 2 * words.filter((word) => known.has(word)).length >= words.length
}

/** Returns whether a quote is an error by its form, or by the words that introduce it. */
function isClearError(error: string, { code, text }: Block, before: string): boolean {
  const lead = code ? before : `${before}\n${text.replace(error, '')}`
  return ERROR_LINE.test(error) || SYSTEM_LINE.test(error) || TROUBLE.test(lead)
}

function errorInHeading(heading: string, isProblem: boolean): string | undefined {
  const [, label, code = ''] = CODE_HEADING.exec(heading) ?? []
  const message = quotedIn(heading) ?? HEADING_MESSAGE.exec(code || heading)?.[1]
  if (message !== undefined) return message
  // With the label, a message needs no word such as "failed".
  const isPrinted = (isMessage(code) && !SIGNATURE.test(code)) || (isProblem && PRINTED.test(code))
  if (DETAILED.test(code) && (label || isPrinted)) return code
  if (LABELLED_HEADING.test(heading) || SYSTEM_LINE.test(heading)) return heading
  return FAILURE.test(heading) ? LONG_QUOTE.exec(heading)?.[1] : undefined
}

/** Returns a section as a fix. Undefined if it quotes no error, or is too long. */
function fixOf(section: Section): PageFix | undefined {
  const { advice, error } = problemOf(section)
  const { heading } = section
  const action = withoutRule(textOf(advice))
  if (!error || !action || !heading || action.length > ITEM_LIMITS.actionMax) return undefined
  return { kind: 'fix', title: firstChars(heading, ITEM_LIMITS.titleMax), error, action }
}

/** Returns a fix for each further error of a section. Each has its own title, because the next import finds an item by it. */
const otherFixesOf = (section: Section, fix: PageFix): readonly PageFix[] =>
  [...new Set(problemOf(section).others)]
    .filter((error) => error !== fix.error)
    .map((error, _, all) => {
      const isOwn = (line: string): boolean => all.every((other) => other === error || !other.includes(line))
      const [line = ''] = error.split('\n').filter((one) => isMessage(one) && isOwn(one))
      const title = fix.title.includes(error) ? error : `${fix.title}: ${line || error}`.replaceAll(/\s+/g, ' ')
      return { ...fix, title: firstChars(title, ITEM_LIMITS.titleMax), error }
    })

const ERROR_COLUMN = /^\W*(?:error(?: message)?|message|symptom|problem|issue)s?\W*$/i
const REMARK_COLUMN = /^\W*(?:note|warning|caution|comment|remark|risk|condition|environment|only|applies|when)/i
const CODE_COLUMN = /^\W*(?:error )?code\W*$/i
const MEANING_COLUMN = /^\W*(?:error(?: message)?|message|description|meaning)\W*$/i
/** A code such as PK_100 or E1042. A plain number, such as an HTTP status, is the same in many programs. */
const CODE = /^\W*([A-Z][A-Z_-]*\d{3,})\W*$/
/** A message that begins with such a code needs no word such as "failed". */
const CODED = /^[A-Z][A-Z_-]*\d{3,}\W+\w/

/** Returns a fix for each row with an error message or code, of tables with a column of errors and columns of advice. */
function fixesInTables(blocks: readonly Block[]): readonly PageFix[] {
  let head: readonly string[] | undefined
  return blocks.flatMap(({ text }): readonly PageFix[] => {
    const cells = /^\|(.*)\| *$/
      .exec(text)?.[1]
      ?.split(/(?<!\\)\|/)
      .map((cell) => cell.replaceAll('\\|', '|').trim())
    head = cells && (head ?? cells)
    const cellIn = (column: RegExp): string => cells?.[head?.findIndex((name) => column.test(name)) ?? -1] ?? ''
    const cell = cellIn(ERROR_COLUMN)
    const quoted = quotedIn(cell) ?? /^`([^`]+)`$/.exec(cell)?.[1] ?? HEADING_MESSAGE.exec(cell)?.[1] ?? ''
    const code = CODE.exec(cellIn(CODE_COLUMN))?.[1]
    const meaning = withoutMarkup(cellIn(MEANING_COLUMN)).replaceAll('`', '')
    const error = isMessage(quoted) || CODED.test(quoted) ? quoted : code && meaning && `${code}: ${meaning}`
    const advice = cells?.filter((text, at) => text !== '' && ADVICE.test(head?.[at] ?? '')) ?? []
    const remarks = (cells ?? []).flatMap((text, at) =>
      /\w/.test(text) && REMARK_COLUMN.test(head?.[at] ?? '') ? `${head?.[at]}: ${text}` : [],
    )
    const action = [...advice, ...remarks].join('\n\n')
    if (!error || advice.length === 0 || action.length > ITEM_LIMITS.actionMax) return []
    const errors = [error, ...(error === quoted ? alternativesIn(cell, quoted) : [])]
    return errors.map((one) => ({ kind: 'fix', title: firstChars(one, ITEM_LIMITS.titleMax), error: one, action }))
  })
}
