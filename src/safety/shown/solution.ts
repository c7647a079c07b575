import { joinLines } from '../../common/index.ts'

interface Command {
  readonly run: string
  readonly why?: string | undefined
  readonly risk?: string | undefined
}

type Check = Command & { readonly expect?: string | undefined }

/** The parts of an item that say what to do. */
export interface Advice {
  readonly text?: string | undefined
  readonly solution?:
    | {
        readonly action: string
        readonly cause?: string | undefined
        readonly patch?: string | undefined
        readonly commands?: readonly Command[] | undefined
        readonly verify?: Check | undefined
        readonly avoid?: readonly { readonly tried: string; readonly why?: string | undefined }[] | undefined
      }
    | undefined
}

/** Labels and marks, which differ between the text for a terminal and that for an agent. */
export interface Wording {
  readonly cause: string
  readonly check: string
  readonly expect: string
  readonly avoid: string
  readonly prose: (text: string) => string
  /** Returns the mark after a command. */
  readonly risk: (risk: string | undefined) => string
}

/** Git's header lines that precede the file names in a patch. */
const GIT_HEADER = /^(?:diff --git |index [\da-f]+\.\.).*\n/gm

/** Renders an item's advice. Each command gets its own line, so that it can be copied. */
export function adviceText({ solution, text }: Advice, { prose, risk: mark, ...labels }: Wording): string {
  if (!solution) return prose(text ?? '')
  const { action, avoid = [], cause, commands = [], patch, verify } = solution
  return joinLines(
    prose(action),
    cause && `${labels.cause}${prose(cause)}`,
    patch?.replaceAll(GIT_HEADER, '').trimEnd(),
    ...commands.map(({ risk, run, why }) => `$ ${run}${why ? `   # ${why}` : ''}${mark(risk)}`),
    verify && `${labels.check}${verify.run}${mark(verify.risk)}`,
    verify?.expect && `${labels.expect}${verify.expect}`,
    ...avoid.map(({ tried, why }) => `${labels.avoid}${tried}${why ? ` (${why})` : ''}`),
    // Skips the text if it contains the action, as in an imported note.
    text?.includes(action) === false && prose(text),
  )
}

/** The details of a guide step that are shown after its instruction. */
interface Step {
  readonly files?: readonly string[] | undefined
  readonly verify?: Check | undefined
  readonly pitfalls?: readonly string[] | undefined
}

/** Returns the detail lines of a guide step. */
export const stepDetails = ({ files, pitfalls = [], verify }: Step, mark: Wording['risk']): readonly string[] => [
  ...(files ? [`files: ${files.join(', ')}`] : []),
  ...(verify ? [`check: ${verify.run}${verify.expect ? ` → ${verify.expect}` : ''}${mark(verify.risk)}`] : []),
  ...pitfalls.map((pitfall) => `beware: ${pitfall}`),
]
