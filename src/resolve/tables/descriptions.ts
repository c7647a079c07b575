import type { RewriteRow } from '../rewrite.ts'

/** Sentences in which a person quotes an error, which is the group `error`. Programs say "failed with" instead. */
export const DESCRIPTIONS: readonly RewriteRow[] = [
  {
    pattern:
      /^[^:"“`]{0,200}\b(?:(?:fails|crashes|dies|ends|failing) with|getting|(?:I|[Ww]e) (?:get|see)|gives(?: me)?|says|throws|fix)(?: (?:the|this|an) error)?:? ["“`](?<error>\S+ \S.*)["”`][^:"”`]*$/,
    example: 'Running train.py ends with "AssertionError: Torch not compiled with CUDA enabled" every time.',
  },
  {
    pattern: /^["“`](?<error>\S+ \S+ \S.*)["”`] (?:error|when|while|after|since)\b[^:"”`]*$/,
    example: '"Cannot use import statement outside a module" when I run the tests',
  },
  {
    pattern:
      /^[^:"]{0,200}\b(?:(?:fails|crashes|dies) with|(?:I|[Ww]e)(?:'m| am| keep)? get(?:ting)?|[Hh]ow (?:to|do I) fix)(?: (?:the|this|an) error)?:? (?<error>(?:\S{0,100}(?:Error|Exception)|error|fatal): .+?)(?: (?:when|after|since) (?:I|we) [^:]*)?$/,
    example: 'I get AssertionError: Torch not compiled with CUDA enabled',
  },
]
