import { firstChars, matchesIn } from '../../../common/index.ts'
import { isProgram, riskOf } from './command.ts'
import { LOSSES } from './loss.ts'

/** Commands shown per text. */
const FOUND_MAX = 5
const SHOWN_CHARS = 160
/** Candidates examined per text. */
const READ_MAX = 200

const SPAN = /(?<!`)`([^`\n]{3,400})`(?!`)/g
const FENCE = /^[ \t]{0,3}(?:`{3,}|~{3,})[^\n`]{0,60}\n([\s\S]{0,8000}?)(?:^[ \t]{0,3}(?:`{3,}|~{3,})|(?![\s\S]))/gm
const PROMPT =
  /^[ \t]{0,8}(?:[-*\d.]{1,3} )?(?:\$|%|>|PS [^\n>]{0,100}>|[A-Za-z]:[^\n>]{0,100}>)[ \t]+([^\n]{3,400})$/gm
/** The start of a code span such as `curl …`, which would be a command substitution in a shell. */
const DOWNLOAD_SPAN = /(?<!(?:\b(?:eval|source|exec|sudo)|-[ce]|<<<|[;&|=])[ \t"']{0,4})`(?=curl|wget)/g
/** Programs whose names are English words: a code span with one of them may be a sentence. */
const WORDS =
  /^(?:at|format|batch|eval|init|erase|trash|history|source|start|time|call|retry|make|go|date|kind|port|snap|sc|reg|code)$/i

/** Returns destructive commands in a text, as written: in code, after a prompt, or in a sentence. */
export function destructiveIn(text: string): readonly string[] {
  if (text === '') return []
  const blocks = matchesIn(text, FENCE).map(([, block = '']) => block)
  const candidates = [
    ...matchesIn(text, SPAN).map(([, code = '']) => code),
    ...blocks.flatMap((block) => block.split('\n').map((line) => line.replace(/^\s*[$%>] /, ''))),
    ...matchesIn(text, PROMPT).map(([, code = '']) => code),
  ]
  const read = candidates.slice(0, READ_MAX).filter((code) => isCommand(code) && riskOf(code) === 'destructive')
  const inProse = [text.replaceAll(DOWNLOAD_SPAN, ' '), ...blocks]
    .flatMap((part) => part.match(LOSSES) ?? [])
    .filter((hit) => !read.some((code) => code.includes(hit)))
  return [...new Set([...read, ...inProse].map((code) => firstChars(code.trim(), SHOWN_CHARS)))].slice(0, FOUND_MAX)
}

function isCommand(code: string): boolean {
  const first = /^\s*(\S+)\s+\S/.exec(code)?.[1]
  return first !== undefined && !WORDS.test(first) && isProgram(first)
}
