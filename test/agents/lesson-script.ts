/* The script that the scripted model plays for `lesson.ts`. */

interface Tool {
  readonly name: string
}

/** What the model has been sent. */
interface Heard {
  readonly tools: readonly Tool[]
  readonly results: readonly string[]
  readonly said: string
}

type Step = { readonly say: string } | { readonly call: Tool; readonly args: object }

export const CUSTOMER = 'Initech'
const LESSON = {
  cause: `Tariffs such as that of ${CUSTOMER} are no longer on the server.`,
  remedy: 'Read them from the repository.',
}
const WAITING = 'waiting for mcp-swarm'
const WAITS_MAX = 8

/** Returns the next step of the `author`, who repairs the project, or of a `colleague`, who meets the same failure. */
export function lessonStep(role: string, { results: all, said, tools }: Heard, run: (line: string) => Step): Step {
  const results = all.filter((one) => !one.includes(WAITING))
  const call = tools.find(({ name }) => name.endsWith(role === 'author' ? 'add_lesson' : 'resolve_error'))
  const wait = (what: string): Step =>
    all.length - results.length < WAITS_MAX
      ? run(`sleep 1; node -p "'${WAITING}'"`)
      : { say: `SCRIPT FAILED: ${what}` }
  const [failure] = results
  if (failure === undefined) return run('npm test')
  if (!call) return wait('the tool is missing')
  if (role === 'colleague') {
    const lesson = /Tariffs such as that of \S+ are no longer on the server\. Remedy: [\w ]+/.exec(said)?.[0]
    if (lesson) return { say: `SCRIPT DONE: by ${results.length === 1 ? 'the hook' : 'resolve_error'}: ${lesson}` }
    if (results.length > 1) return { say: `SCRIPT FAILED: no lesson in ${results[1]}` }
    return said.includes('resolve_error with the output') ? { call, args: { error: failure } } : wait('no hook spoke')
  }
  if (results.length === 1) return run(`sed -i 's/"server"/"local"/' package.json`)
  if (results.length === 2) return run('npm test 2>&1 | tail -20')
  if (results.length > 3) return { say: `SCRIPT DONE: ${/k_\w+/.exec(results[3] ?? '')?.[0] ?? results[3]}` }
  const capture = /add_lesson: capture (\w+)/.exec(said)?.[1]
  return capture ? { call, args: { capture, ...LESSON } } : wait('no lesson was asked for')
}
