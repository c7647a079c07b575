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

/** Lines of Git above the names of the files. */
const GIT_HEADER = /^(?:diff --git |index [\da-f]+\.\.).*\n/gm

/** Renders all that an item says about what to do. Commands have lines of their own, so that they can be copied. */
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
    // An imported note has its action among its text.
    text?.includes(action) === false && prose(text),
  )
}

/** The parts of a guide's step that stand below what to do. */
interface Step {
  readonly files?: readonly string[] | undefined
  readonly verify?: Check | undefined
  readonly pitfalls?: readonly string[] | undefined
}

/** Returns the lines below a step of a guide. */
export const stepDetails = ({ files, pitfalls = [], verify }: Step, mark: Wording['risk']): readonly string[] => [
  ...(files ? [`files: ${files.join(', ')}`] : []),
  ...(verify ? [`check: ${verify.run}${verify.expect ? ` → ${verify.expect}` : ''}${mark(verify.risk)}`] : []),
  ...pitfalls.map((pitfall) => `beware: ${pitfall}`),
]
