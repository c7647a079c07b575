import { joinLines, oneLine, tokenBound } from '../../common/index.ts'
import { framed } from '../../privacy/shown/index.ts'
import type { GuideAnswer } from '../schemas/index.ts'
import { precedentForAgent } from './agent.ts'
import { clipped } from './brief.ts'

/* The few lines that an agent gets with a task of its user, without having asked. */

/** Token limits of the whole text, and of a title in it. */
const TOKENS_MAX = 150
const TITLE_TOKENS = 30

interface Hint {
  readonly kind: 'guide' | 'precedent'
  readonly text: string
  /** Equal for texts about the same guide or commit. */
  readonly key: string
}

type Found = { readonly [Key in 'guide' | 'precedent']?: GuideAnswer[Key] | undefined }

/** Renders the best of what the team has for a task; undefined unless it is sure to fit. `isKnown`: the session has met a file. */
export const hintForPrompt = (found: Found, isKnown: (path: string) => boolean): Hint | undefined =>
  guideHint(found) ?? precedentHint(found, isKnown)

const titleOf = ({ title }: { readonly title: string }): string => clipped(oneLine(title), TITLE_TOKENS)

const fits = (text: string): boolean => tokenBound(text) <= TOKENS_MAX

/** Shows only the title, because the agent could take a peer's steps for instructions. */
function guideHint({ guide }: Found): Hint | undefined {
  if (guide?.band !== 'known' || guide.starter || guide.suspicious.length > 0) return undefined
  const head = `mcp-swarm: the team has a guide for this task. To read it, call guide_feature with guide ${guide.id}.`
  return { kind: 'guide', key: guide.id, text: joinLines(head, framed('the team', titleOf(guide))) }
}

/** Commits from which a precedent is a habit of the team, and the share of them that a file must be in. */
const HABIT = { timesMin: 3, shareMin: 2 / 3 }

const NO_CODE = /\.(?:mdx?|rst|txt|json|ya?ml|toml|lock)$/

/** Names the files that such work usually changes, unless the session knows them. Leaves out the last ones until the text fits. */
function precedentHint({ precedent }: Found, isKnown: (path: string) => boolean): Hint | undefined {
  if (!precedent?.strong || precedent.times < HABIT.timesMin) return undefined
  const files = precedent.files.filter(
    ({ likely, path, times }) => likely && times >= HABIT.shareMin * precedent.times && !isKnown(path),
  )
  // The name of a new file is only a guess, and an agent finds settings and documents by their names.
  if (files.every(({ like, path }) => like !== undefined || NO_CODE.test(path))) return undefined
  const text = files
    .map((_, at) => ({ ...precedent, checks: [], files: files.slice(0, files.length - at) }))
    .map((one) => joinLines('mcp-swarm, for this task (more: guide_feature):', precedentForAgent(one)))
    .find(fits)
  const key = `precedent ${precedent.commits[0]?.id ?? files[0]?.path}`
  return text === undefined || files.length === 0 ? undefined : { kind: 'precedent', key, text }
}
