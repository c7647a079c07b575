import { anyOf, firstChars } from '../../common/index.ts'
import { checksumsOfShape, type Problem, understand } from '../../resolve/index.ts'
import { type Filter, VALUE } from './filter.ts'
import { isPackageVersion, shapeOfMessage } from './message.ts'

/** An error without the output around it, and without its values. */
export interface ErrorShape {
  /** A line that is read as this error. */
  readonly sample: string
  readonly message: string
  readonly tool?: string | undefined
  readonly type?: string | undefined
  readonly code?: string | undefined
  readonly checksum: string
}

/** Longer messages quote data. Characters. */
const MESSAGE_CHARS_MAX = 600

/** Names of libraries around an error: a package of Java, a package with its version, and an installed one. */
const CODE_NAME = anyOf(
  [
    /(?<![\w./@-])(?:com|org|net|io|javax?|jakarta)(?:\.[a-z]\w*){1,8}(?:\.[A-Z]\w*|:[a-z][\w-]+)?/,
    /(?<![\w./@-])(?:@[a-z][\w.-]*\/)?[a-z][\w.-]*(?:@"?[\^~]?|==)\d{1,3}(?:\.\d{1,3}){2}\b/,
    /\b(?:node_modules|(?:site|dist)-packages)\/(?:@[\w.-]+\/)?\w[\w.-]*/,
  ],
  { flags: 'g' },
)
const NAMES_MAX = 12

/** A code such as `P1001` or `ORA-12541`, which a reader of that tool's output has found. */
const NUMBERED = /^[A-Z]{0,6}-?\d[\dA-Z]{0,5}$/

/** Returns the shape of a problem's error. It may have only placeholders, and is then found by its checksums. */
export function shapeOfError({ detail }: Problem, filter: Filter): ErrorShape {
  const { context, ownLines, primary } = detail
  if (!primary) return { sample: VALUE, message: VALUE, checksum: checksumsOfShape(detail, '') }
  const { tool } = primary
  const [type, code] = [primary.type, primary.code].map((name) =>
    name !== undefined && (NUMBERED.test(name) || filter.allows(name, 'start')) ? name : undefined,
  )
  const shaped = (text: string): string => shapeOfMessage(firstChars(text, MESSAGE_CHARS_MAX), filter, tool)
  // Further lines of a message may be source code.
  const [said = ''] = primary.message.split('\n', 1)
  const message = shaped(said)
  // A source line may have the message too, but has more around it.
  const [line = ''] = ownLines
    .split('\n')
    .filter((one) => one.includes(said))
    .toSorted((a, b) => a.length - b.length)
  const label = line.slice(0, line.indexOf(said))
  const fixed = [type, code].flatMap((one) => (one ? RegExp.escape(one) : []))
  const parts = fixed.length === 0 ? [label] : label.split(new RegExp(`(${fixed.join('|')})`))
  const printed = parts.map((part, at) => (at % 2 === 1 ? part : shaped(part))).join('') + message
  const made = `${type ?? 'error'}: ${message}`
  const isReadAlike = (text: string): boolean => understand({ text }).primary?.message === message
  const bare = [printed, made].find(isReadAlike) ?? (printed || VALUE)
  const isAllowed = (name: string): boolean =>
    /(?:modules|packages)\//.test(name) ||
    isPackageVersion(name, filter) ||
    name.split(':').every((part) => filter.allows(part, 'text'))
  const around = [...new Set(context.match(CODE_NAME))]
    .filter((name) => !bare.includes(name))
    .slice(0, NAMES_MAX)
    .filter(isAllowed)
  const named = `${bare}\n\n${around.join(' ')}`
  const sample = around.length > 0 && isReadAlike(named) ? named : bare
  const checksum = checksumsOfShape(detail, [type, code, message].join(' '))
  return { sample, message, tool: tool || undefined, type, code, checksum }
}
