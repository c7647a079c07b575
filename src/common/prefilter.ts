import { lazily } from './collections.ts'
import { matchesIn } from './text.ts'

/*
 * Rules out regular expressions by the literal text that they require, as a trigram index does. An expression that is
 * ruled out is neither run nor compiled.
 *
 * Invariant: if a pattern matches a text, or one of its lines, the pattern is a candidate for that text.
 */

/** All of these conditions must hold. A number is the hash of an n-gram; a list holds alternatives. */
type Requirement = readonly (number | readonly Requirement[])[]

/** Returns a function that lists the entries whose pattern may match a text, in their order. */
export function prefilter<Entry>(
  entries: readonly Entry[],
  patternOf: (entry: Entry) => RegExp,
): (text: string) => readonly Entry[] {
  const program = lazily(() => compile(entries.map((entry) => requirementOf(patternOf(entry)))))
  return (text) => {
    const { starts, tests } = program()
    markGrams(text)
    return entries.filter((_, entry) => {
      let at = starts[entry] ?? MET
      while (at >= 0) at = tests[marks[tests[at] ?? 0] === mark ? at + 1 : at + 2] ?? MET
      return at === MET
    })
  }
}

const MET = -1
const UNMET = -2

/**
 * Compiles requirements into tests of three numbers: an n-gram, and the position of the next test or the result if a text
 * has it, and if not. One flat array is read several times faster than nested lists.
 */
function compile(requirements: readonly Requirement[]): { readonly starts: Int32Array; readonly tests: Int32Array } {
  const tests: number[] = []
  const add = (all: Requirement, ifMet: number, ifUnmet: number): number =>
    all.reduceRight<number>((next, one) => {
      if (typeof one === 'number') return tests.push(one, next, ifUnmet) - 3
      return one.reduceRight((otherwise, alternative) => add(alternative, next, otherwise), ifUnmet)
    }, ifMet)
  const starts = Int32Array.from(requirements, (requirement) => add(requirement, MET, UNMET))
  return { starts, tests: Int32Array.from(tests) }
}

const HASH_BITS = 14
/** For each hash, the mark of the last text that had such an n-gram. */
const marks = new Uint8Array(2 ** HASH_BITS)
let mark = 0

/** Stands for `^`, and comes before every text. */
const START = '\n'
const ASCII_MAX = 127
/** The code of each ASCII character: the same for both cases of a letter, and for all digits. */
const FOLDED = Uint8Array.from({ length: ASCII_MAX + 1 }, (_, code) =>
  String.fromCharCode(code).toLowerCase().replace(/\d/, '0').charCodeAt(0),
)

/** Appends a character to an n-gram of three bytes. All characters beyond ASCII count as one. */
const shifted = (gram: number, code: number): number =>
  ((gram & 0xffff) << 8) | (FOLDED[Math.min(code, ASCII_MAX)] ?? 0)
const hashOf = (gram: number): number => Math.imul(gram, 0x9e3779b1) >>> (32 - HASH_BITS)
/** An n-gram that every text has. */
const ALWAYS = hashOf(START.charCodeAt(0))

/** Marks the n-grams of one to three characters. */
function markGrams(text: string): void {
  mark = (mark % 255) + 1
  if (mark === 1) marks.fill(0)
  let gram = START.charCodeAt(0)
  marks[ALWAYS] = mark
  for (let at = 0; at < text.length; at++) {
    gram = shifted(gram, text.charCodeAt(at))
    marks[hashOf(gram)] = marks[hashOf(gram & 0xffff)] = marks[hashOf(gram & 0xff)] = mark
  }
}

/** Returns the hashes of a literal's trigrams, or that of a shorter literal. */
function gramsOf(literal: string): number[] {
  const hashes: number[] = []
  for (let at = 0, gram = 0; at < literal.length; at++) {
    gram = shifted(gram, literal.charCodeAt(at))
    if (at >= 2 || at === literal.length - 1) hashes.push(hashOf(gram))
  }
  return hashes
}

const GROUP_START = String.raw`\((?:\?(?:<?[=!]|<[^>]+>|[ims-]*:))?`
const CLASS = String.raw`\[(?:\\.|[^\]\\])*\]`
const ESCAPE = String.raw`\\(?:u[\da-fA-F]{4}|x[\da-fA-F]{2}|c[a-zA-Z]|k<\w+>|\d+|.)`
/** Plain characters, without a last one that a quantifier applies to. */
const WORDS = String.raw`[\w :',-]+(?![*+?{])`
/** One element of a pattern, and its quantifier. */
const TOKEN = new RegExp(String.raw`(${WORDS}|${GROUP_START}|${CLASS}|${ESCAPE}|.)(?:([*+?]|\{\d+,?\d*\})\??)?`, 'gs')
const OPTIONAL = /^(?:[*?]|\{0)/
/** Groups whose content a text need not have: negative lookarounds, and those in which `^` has another meaning. */
const UNREQUIRED = /^\(\?(?:<?!|[is]*m)/

/** Returns what every match of a pattern contains. Anything that is not understood requires nothing. */
function requirementOf({ flags, multiline, source }: RegExp): Requirement {
  // These flags change the syntax, and let a letter of ASCII match others.
  if (/[uv]/.test(flags)) return []
  const tokens = matchesIn(source, TOKEN).values()

  /** Reads up to the end of the current group. */
  function group(): Requirement {
    const alternatives: Requirement[] = []
    let required: Requirement[number][] = []
    let literal = ''
    for (;;) {
      const { 1: token = ')', 2: quantifier = '' } = tokens.next().value ?? []
      const isOptional = OPTIONAL.test(quantifier)
      const text = isOptional ? '' : literalOf(token)
      literal += text
      if (text !== '' && quantifier === '') continue
      // Trigrams are rarer than shorter n-grams, and so are tested first.
      if (literal.length > 2) required.unshift(...gramsOf(literal))
      else if (literal !== START) required.push(...gramsOf(literal))
      // The last repetition of a character begins the next literal.
      literal = token === '^' && !multiline ? START : text
      if (token.startsWith('(')) {
        const inner = group()
        if (!UNREQUIRED.test(token)) required.push(...inner)
      } else if (token === '|') {
        alternatives.push(required)
        required = []
      } else if (token === ')')
        return isOptional ? [] : alternatives.length === 0 ? required : [[...alternatives, required]]
    }
  }
  return group()
}

/** Returns the text that a token matches; empty if it can match others. */
function literalOf(token: string): string {
  if (token === String.raw`\d`) return '0'
  if (token.startsWith('\\')) return /^\\\W$/.test(token) ? token.slice(1) : ''
  return '()[|^$.'.includes(token.charAt(0)) ? '' : token
}
