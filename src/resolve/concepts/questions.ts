/* Reads what a question about a repository asks for. */

/** A task that every project has. */
export interface Chore {
  /** The words of a question that name it. */
  readonly asked: RegExp
  /** Words of the headings that explain it. */
  readonly headings: string
  /** The names of the scripts and the commands that do it. */
  readonly commands: RegExp
  /** Its answer is a command, under whatever heading. */
  readonly isCommand?: true
}

/** The first row that a question names applies. */
const CHORES: readonly Chore[] = [
  {
    asked: /\b(?:lint\w*|format\w*|code style|type.?check\w*)\b/,
    headings: 'lint linter format style',
    isCommand: true,
    commands: /lint|format|fmt|type.?check|\bcheck(?![\w-])|\b(?:ruff|prettier|tsc|mypy|vet|clippy)\b/,
  },
  {
    asked: /\b(?:unit )?(?:tests?|testing|specs?)\b(?: suite)?/,
    headings: 'test',
    isCommand: true,
    commands: /test|spec|e2e|\b(?:jest|mocha)\b/,
  },
  {
    asked: /\b(?:translat\w+|locali[sz]\w+|language)\b/,
    headings: 'translate translation localization i18n language',
    commands: /i18n|translat|locale/,
  },
  {
    asked: /\b(?:releas\w+|publish\w*|new version)\b/,
    headings: 'release publish version',
    commands: /release|publish|version/,
  },
  { asked: /\bdeploy\w*/, headings: 'deploy deployment production', commands: /deploy/ },
  {
    asked: /\b(?:build|compil)\w*(?! an? )/,
    headings: 'build compile source',
    isCommand: true,
    commands: /build|compile/,
  },
  {
    asked:
      /\b(?:set(?:ting)? ?up(?! an? (?!dev|local))|get(?:ting)? started|dev(?:elop\w*)?|environment|locally|local|contribut\w+|hack on|work on|from source)\b/,
    headings: 'development develop setup source local contributing hacking started',
    commands: /^(?:setup|bootstrap|init|install|dev)\b/,
  },
  {
    asked: /\b(?:start|run|launch) (?:it|this|the (?:\w+ )?(?:app\w*|server|project|\w+end))\b/,
    headings: 'run start development usage',
    commands: /^(?:start|dev|serve|run|up)\b/,
  },
]

const HOW =
  /(?:^|[,.] )(?:how|what|which|where|is there|can (?:i|we|you)|(?:i (?:want|need) to )?(?:run|start|set ?up))\b/i
/** New work is no chore: "how do I add tests for the cart". */
const ADDS =
  /\b(?:add(?:ed|ing)?|implement|write|create|make|change|remove|allow|support|fix)\b(?!.*\b(?:translat|language))/i
const WHO = /^whom?\b|\bwho(?:m| (?:can|should|knows|to))\b/i
const WHY =
  /^(?:why\b(?!.*\b(?:fail|crash|error|broken))|how come|what(?:'s| is| was) the (?:reason|purpose|point)|when (?:was|were|did))/i

export const questionKindOf = (text: string): 'how' | 'who' | 'why' | undefined =>
  WHY.test(text) ? 'why' : WHO.test(text) ? 'who' : HOW.test(text) ? 'how' : undefined

/** Returns false for a question that asks for no work on the code. */
export const isTask = (text: string): boolean =>
  !/^(?:how|what|which|where|who|why|is there|can i)\b|^[^.]*\?$/i.test(text) ? !choreOf(text) : ADDS.test(text)

export const choreOf = (text: string): Chore | undefined =>
  HOW.test(text) && !ADDS.test(text) ? CHORES.find(({ asked }) => asked.test(text.toLowerCase())) : undefined

/** Words with which people ask, and name the project as a whole. */
const ASKING =
  /\b(?:knows?|owns?|wrote|maintains?|work(?:s|ed|ing)?(?: on)?|ask|talk|review|familiar|expert|person|best|most|part|area|side|code(?:base)?|repo(?:sitory)?|project|app(?:lication)?|here|reason|purpose|come|instead|rather|need|want|get|way|own|machine|run|only|one|single|command|use|all|up|after|before|[sdt]|don|doesn|isn)\b/gi

/** Returns a question without the words that ask, and without those of its chore. */
export const subjectOf = (text: string, chore?: Chore): string =>
  (chore ? text.replaceAll(new RegExp(chore.asked, 'gi'), ' ') : text).replaceAll(ASKING, ' ')
