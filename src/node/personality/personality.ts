import { z } from 'zod'
import { tokenBound, utf8Length } from '../../common/index.ts'
import { promptOf, PROMPT_TOKENS_MAX } from './prompt.ts'
import { Shape, localise } from './voice.ts'

/** Limit of one version as JSON. Earlier versions use the rest of the record's 8 KiB. */
export const PERSONALITY_BYTES_MAX = 6 * 1024

/** A personality whose prompt is short enough in each language. */
export const Personality = Shape.superRefine((personality, context) => {
  for (const lang of [personality.language, ...Object.keys(personality.translations ?? {})]) {
    const tokens = tokenBound(promptOf(localise(personality, lang)))
    if (tokens > PROMPT_TOKENS_MAX)
      context.addIssue({
        code: 'custom',
        path: ['rules'],
        message: `with description and on_error they make a prompt of ${tokens} tokens${lang === personality.language ? '' : ` in ${lang}`}; the maximum is ${PROMPT_TOKENS_MAX}`,
      })
  }
  if (utf8Length(JSON.stringify(personality)) > PERSONALITY_BYTES_MAX)
    context.addIssue({ code: 'custom', path: [], message: `it has more than ${PERSONALITY_BYTES_MAX} bytes` })
})
export type Personality = z.output<typeof Personality>
