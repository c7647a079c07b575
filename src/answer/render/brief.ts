import {
  blocksOf,
  CAUTION,
  counted,
  firstChars,
  oneLine,
  plain,
  remedyStart,
  tokenBound,
} from '../../common/index.ts'
import type { Fix } from '../schemas/index.ts'
import { DOUBTS, overwritesText, projectText, versionsText } from './words.ts'

/** The parts of a fix that its short form can show. */
type Described = Pick<
  Fix,
  'adapted' | 'destructive' | 'differs' | 'doubt' | 'passage' | 'solution' | 'text' | 'title'
> &
  Partial<Pick<Fix, 'copies' | 'general' | 'origin' | 'overwrites' | 'pitfall' | 'starter'>>

/** A possible match in short: the reader judges whether it is the same problem. */
interface Brief {
  /** The problem, and what differs here. */
  readonly problem: string
  /** One line, except for Markdown that has several. */
  readonly fix: string
}

export type BriefFix = Brief & Pick<Fix, 'id' | 'suspicious'>

/**
 * Returns the token budget, as counted by `tokenBound`, for an answer with `count` possible matches. For the usual
 * three that is about 250 real tokens, because such text uses at most 0.87 of its bound.
 */
export const possibleTokens = (count: number): number => 290 * Math.max(1, count / 3)
/** Token limits for the second line, tried in order. Below the last one a match is useless. */
const FIX_TOKENS = [160, 120, 90, 70, 60, 52, 46, 41, 37, 33, 30, 27, 24, 20, 16]
/** Limits of the title and of the difference, as shares of the second line's. */
const TITLE_SHARE = 0.8
const DIFFERS_SHARE = 0.5
/** Share of the second line for commands; the text gets the rest. */
const COMMANDS_SHARE = 0.7
/** Greatest number of characters per token, except blanks. */
const TOKEN_CHARS_MAX = 6

/** Returns the longest descriptions of possible matches whose rendered text fits the budget, or else the shortest. */
export function briefsWithin(
  fixes: readonly Fix[],
  render: (briefs: readonly BriefFix[]) => string,
  tokensMax = Infinity,
): readonly BriefFix[] {
  const budget = Math.min(tokensMax, possibleTokens(fixes.length))
  let briefs: readonly BriefFix[] = []
  for (const fixTokens of FIX_TOKENS) {
    briefs = fixes.map((fix) => ({ id: fix.id, suspicious: fix.suspicious, ...brief(fix, fixTokens) }))
    if (tokenBound(render(briefs)) <= budget) break
  }
  return briefs
}

/** Least confidence of a note that stands above a built-in guide. Weaker ones mostly share a word or two. */
const TEAM_NOTE_MIN = 0.3

/** Returns whether a match is a trusted note of the team about the question. */
export const isTeamNote = ({ confidence, doubt, solution, suspicious }: Fix, least = TEAM_NOTE_MIN): boolean =>
  !solution && !doubt && suspicious.length === 0 && confidence >= least

/** Returns whether the details or the text, which a brief leaves out, say when not to use the fix. */
function hasCondition({ solution, starter, text = '' }: Described): boolean {
  if (starter || !solution) return false
  const { action, commands: _commands, patch: _patch, verify: _verify, ...details } = solution
  const left = [Object.values(details), text.includes(action) ? '' : text]
  return /\b(?:never|only (?:if|when|on|in|for|applies)|unless|do not (?:run|use)|don't (?:run|use))\b/i.test(
    JSON.stringify(left),
  )
}

function marksOf(fix: Described): string {
  const { adapted, copies, destructive, doubt, origin } = fix
  const project = !origin?.here && projectText(fix)
  return [
    fix.pitfall ? ' [pitfall]' : '',
    fix.general ? ' [general advice]' : '',
    adapted === undefined ? '' : ` (adapted from ${adapted.from})`,
    destructive.length === 0 ? '' : ' [destructive: ask first]',
    fix.overwrites ? ` [${oneLine(overwritesText(fix.overwrites))}]` : '',
    project ? ` [from ${project}]` : '',
    doubt === undefined ? '' : ` [${DOUBTS[doubt]}]`,
    hasCondition(fix) ? ' [has a condition: read it first]' : '',
    copies ? ` [${versionsText(copies)}]` : '',
  ].join('')
}

/** Describes a problem in one line, and its fix in about `fixTokens`. */
export function brief(fix: Described, fixTokens: number): Brief {
  const { adapted, differs, passage, solution, text = '', title } = fix
  // A truncated difference is useless, so it is shown whole or not at all.
  const fits = (one: string): boolean => tokenBound(one) <= fixTokens * DIFFERS_SHARE
  const fitting = differs
    .filter((one) => !adapted || !one.includes(' instead of '))
    // The error of a built-in fix is only an example, so its wording says nothing.
    .filter((one) => !fix.starter || !one.startsWith('word '))
    .map(oneLine)
    .filter(fits)
  const [first, second] = fitting
  // Another path rarely matters beside another difference.
  const both = second === undefined || second.startsWith('path ') ? undefined : `${first}, ${second}`
  const difference = both !== undefined && fits(both) ? both : first
  const different =
    difference === undefined
      ? ''
      : ` (${/ here, |\byour? | was removed in /.test(difference) ? '' : 'here: '}${difference})`
  const added = (solution?.patch ?? fix.origin?.changes)?.match(/(?<=^\+(?!\+\+ )).*\S/gm)
  const whole = solution?.action ?? passage ?? text
  // The title already names the problem, so the text begins at the remedy.
  const start = passage === undefined && whole.length <= MARKDOWN_CHARS ? remedyStart(blocksOf(whole)) : 0
  const commit = fix.origin?.commit
  const fixedIn = commit ? ` Fixed in ${commit.id.slice(0, 7)}${commit.subject ? ` "${commit.subject}"` : ''}.` : ''
  const action = `${whole.slice(start)}${fixedIn}${added ? ` It adds: ${added.join(' ')}` : ''}`
  // The reason of a built-in command says for which shell or package manager it is.
  const commands = (solution?.commands ?? []).map(({ run, why }) => ({
    run: plain(run).trim(),
    label: fix.starter && why ? ` (${why})` : '',
  }))
  const isMarkdown = !solution || (commands.length === 0 && !added && blocksOf(action).some(({ code }) => code))
  const shown = isMarkdown ? firstBlocks(action, fixTokens) : fixLine(action, commands, fixTokens)
  return {
    problem: `${clipped(oneLine(title), fixTokens * TITLE_SHARE)}${different}`,
    // A mark must not be copied with a command.
    fix: `${shown}${marksOf(fix).replace(/^ /, shown.includes('\n') ? '\n' : ' ')}`,
  }
}

/** Returns the beginning of Markdown, without empty lines. Code is cut only between commands. */
function firstBlocks(markdown: string, tokensMax: number): string {
  const lines: string[] = []
  let left = tokensMax
  const blocks = blocksOf(plain(firstChars(markdown, MARKDOWN_CHARS))).filter(({ text }) => text.trim() !== '')
  for (const [at, { code, heading, text }] of blocks.entries()) {
    // Several headings in a row would leave no room for their text. One that warns is kept.
    if (heading && blocks[at + 1]?.heading && !CAUTION.test(heading.text)) continue
    // A fence that the author left open would take in what follows, and its code may have been cut.
    const fence = FENCE.exec(text)?.[1]
    const closed = `${text.trimEnd()}${fence && !code ? `\n…\n${fence}` : ''}`
    const line = heading ? `${'#'.repeat(heading.level)} ${heading.text}` : closed
    const cost = tokenBound(line)
    if (cost > left)
      return [
        ...lines,
        fence ? firstCommands(line, left) : /^(?: {4}|\t)/.test(line) ? '…' : clipped(line, left),
      ].join('\n')
    lines.push(line)
    left = Math.max(0, left - cost - 1)
  }
  return lines.join('\n')
}
const FENCE = /^(\s*(?:`{3,9}(?!.*`)|~{3,9}))/
/** Only this much Markdown is read. */
const MARKDOWN_CHARS = 4_000

/** Returns the first commands of a fenced block that does not fit. */
function firstCommands(block: string, tokensMax: number): string {
  const [open = '', ...lines] = block.split('\n')
  const close = `…\n${lines.pop()}`
  const commands = lines.join('\n').split(/(?<![\\|&])\n/)
  let left = tokensMax - tokenBound(`${open}\n${close}`)
  const shown = commands.filter((command) => (left -= tokenBound(command) + 1) >= 0)
  return shown.length > 0 ? [open, ...shown, close].join('\n') : '…'
}

/** Renders the action, then its commands. Never truncates a command, because that would change what it does. */
function fixLine(
  action: string,
  commands: readonly { readonly run: string; readonly label: string }[],
  tokensMax: number,
): string {
  const words = oneLine(action)
  const runs = commands.filter(({ run }) => !words.includes(run))
  let shown = ''
  let left = 0
  for (const { label, run } of runs) {
    const next = `${shown}${shown === '' ? '' : ', '}\`${run}\`${label}`
    if (left > 0 || run.includes('\n') || tokenBound(next) > tokensMax * COMMANDS_SHARE) left += 1
    else shown = next
  }
  const tail = `${shown === '' ? '' : ` ${shown}`}${left === 0 ? '' : ` (+${counted(left, 'command')})`}`
  const summary = clipped(words, tokensMax - tokenBound(tail))
  return `${summary}${shown === '' || /[^\p{L}\p{N})]$/u.test(summary) ? '' : ':'}${tail}`
}

/** Splits text into words; created at first use, since that takes a moment. */
let words: Intl.Segmenter | undefined

/** Finds the start of a word in a script without spaces. The first call takes 15 ms, a quarter of a short command. */
function wordStart(text: string, at: number): number {
  words ??= new Intl.Segmenter(undefined, { granularity: 'word' })
  return words.segment(text).containing(at)?.index ?? at
}

/** Returns the beginning of a line, cut after a word, in any script. */
export function clipped(line: string, tokensMax: number): string {
  if (line.length <= tokensMax * TOKEN_CHARS_MAX && tokenBound(line) <= tokensMax) return line
  const window = line.slice(0, Math.max(1, Math.ceil(tokensMax * TOKEN_CHARS_MAX)))
  let end = 0
  for (let step = 2 ** Math.ceil(Math.log2(window.length + 1)); step >= 1; step /= 2)
    if (end + step <= window.length && tokenBound(window.slice(0, end + step)) < tokensMax) end += step
  const isNear = (place: number): boolean => place > end * 0.6
  const blank = window.lastIndexOf(' ', end)
  const word = isNear(blank) ? blank : wordStart(window, end)
  // A single long word is cut in the middle, but never inside a character.
  const at = isNear(word) ? word : end
  return `${firstChars(line, at).trimEnd()}…`
}
