import type { ItemId } from '../common/index.ts'
import type { Item } from '../knowledge/index.ts'
import { languageOfTool, languagesDiffer, packagesIn, type Problem } from '../resolve/index.ts'
import { idOf } from './pack.ts'
import { namesTool } from './phrases.ts'

/*
 * The stack shows where an error arose. Inside an installed package it is mostly that package's bug, or a version that
 * does not fit. In the project's own code, its message is mostly the project's own.
 */

/** General fixes that tell the reader to correct the failing line. */
export const FOR_OWN_CODE = `
  node-undefined-property node-set-undefined node-not-a-function node-not-defined node-not-iterable js-not-a-constructor
  js-object-of-null py-attribute-none py-type-none py-unpack-none py-no-attribute py-wrong-type-attribute
  py-key-error py-list-index py-name-error py-unbound-local py-unexpected-keyword py-missing-argument py-positional-count
  py-format-none py-not-integer py-date-datetime
  rb-undefined-nil rb-undefined-method rb-undefined-name rb-arguments ruby-uninitialized-constant
  rb-comparison rb-hash-iteration php-null-member php-undefined-method php-object-as-array php-operand-types
  php-uninitialized php-non-static php-readonly rust-unwrap-none rust-index`
  .trim()
  .split(/\s+/)
const IDS: ReadonlySet<ItemId> = new Set(FOR_OWN_CODE.map(idOf))
/** A frame of the project among this many innermost ones may have passed the wrong value. */
const NEAR_FRAMES = 3

/** Returns the package that raised an error, if the fix is for the project's own code and no frame of that is near. */
export function raisingPackage({ detail: { excerpt, ownLines, primary } }: Problem, fix: ItemId): string | undefined {
  if (!IDS.has(fix)) return undefined
  // Python prints the frames above the message. Those of others may follow the lines that were read as the error.
  const stack = /\.py\b/.test(excerpt) ? ownLines : excerpt.slice(excerpt.indexOf(ownLines.split('\n', 1).join()))
  const near = packagesIn(stack, primary?.language).slice(0, NEAR_FRAMES)
  // Libraries such as pandas look up the caller's key many frames deep, and may raise the error twice.
  const callers = primary?.type === 'KeyError' ? packagesIn(excerpt, 'python') : []
  return [...near, ...callers].includes(undefined) ? undefined : near[0]
}

/** Returns the sentences that precede such a fix. */
export const packageHint = (name: string | undefined): string =>
  name === undefined
    ? ''
    : `The error arose inside the installed package ${name}. Update it and the package that calls it, or return to the last versions that worked, and check the values and settings that it gets. The usual advice for this message:`

/**
 * Returns whether the project's own code threw the error, and the fix is for a product that the text does not name.
 * "User already exists" has the words of an error of kubectl.
 */
export function isForOtherProduct(problem: Problem, fix: Item | undefined): boolean {
  const { hasOwnWords, primary } = problem.detail
  if (!hasOwnWords) return false
  const tool = fix?.error?.tool ?? ''
  const theirs = languageOfTool(tool)
  const isForLanguage = theirs !== undefined && theirs !== 'sql' && !languagesDiffer(theirs, primary?.language)
  const product = /^(\w+):/.exec(fix?.title ?? '')?.[1]?.toLowerCase()
  return tool !== '' && !isForLanguage && !namesTool(problem, tool) && !namesTool(problem, product)
}
