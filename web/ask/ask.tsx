import { ArrowRight } from 'lucide-preact'
import type { JSX, TargetedKeyboardEvent } from 'preact'
import { useEffect, useLayoutEffect } from 'preact/hooks'
import { WholeAnswer } from './answer.tsx'
import { ask, project, type Question, refresh, result, text } from './asking.ts'
import { Copy, Heading, Problem, useApi } from '../shared/parts.tsx'
import { shortName, useProjects } from '../projects/projects.tsx'
import { go, route } from '../shared/route.ts'
import type { Status } from '../shared/types.ts'

/** Opens this screen with the answer to a text. */
export function askNow(question: string): void {
  text.value = question
  ask()
  go('/ask')
}

export function Ask(): JSX.Element {
  const linked = route.value.query.get('error')
  useLayoutEffect(() => {
    if (linked === null || linked === text.value) return refresh()
    text.value = linked
    result.value = {}
  }, [linked])
  const { answer, error, isBusy = false, question } = result.value
  const submit = (event: Event): void => {
    event.preventDefault()
    if (!isBusy) ask()
  }
  const edit = (typed: string): void => {
    text.value = typed
    // The back button would bring the linked error back, in place of a newer question.
    if (linked !== null) location.replace('#/ask')
  }
  return (
    <>
      <Heading title="Ask" about="What your team, your repository and the built-in fixes know.">
        <ProjectChoice />
      </Heading>
      <form class="ask-box" onSubmit={submit}>
        <textarea
          id="question"
          rows={2}
          class={text.value.includes('\n') ? 'code' : ''}
          required
          aria-label="Question"
          placeholder="Paste an error, describe a goal, or ask a question"
          value={text.value}
          onInput={({ currentTarget }) => edit(currentTarget.value)}
          onKeyDown={submitOnEnter}
        />
        <button type="submit" class="primary" aria-disabled={isBusy}>
          {isBusy ? 'Asking …' : 'Ask'} <ArrowRight />
        </button>
      </form>
      <Problem error={error} />
      {answer && question && (
        <section class="answer" aria-label="Answer" tabIndex={-1} ref={reveal}>
          <WholeAnswer answer={answer} question={question} />
          <OtherWays {...question} />
        </section>
      )}
    </>
  )
}

export function submitOnEnter(event: TargetedKeyboardEvent<HTMLTextAreaElement>): void {
  if (event.key !== 'Enter' || event.shiftKey || event.isComposing) return
  event.preventDefault()
  event.currentTarget.form?.requestSubmit()
}

/** Focuses the answer, and scrolls to it unless it begins in the upper half of the window. */
function reveal(answer: HTMLElement | null): void {
  answer?.focus({ preventScroll: true })
  const top = answer?.getBoundingClientRect().top ?? 0
  if (top < 0 || top > innerHeight / 2) answer?.scrollIntoView()
}

function ProjectChoice(): JSX.Element | null {
  const names = useProjects()
    .data?.projects.flatMap(({ folder, name }) => (folder ? name : []))
    .toSorted()
  const isGone = names !== undefined && !names.includes(project.value)
  useEffect(() => {
    if (isGone) project.value = ''
  }, [isGone])
  const choose = (name: string): void => {
    project.value = name
    if (result.value.question?.text === text.value) ask()
  }
  return !names?.length ? null : (
    <label class="row">
      <small>Ask in</small>
      <select value={project.value} onChange={({ currentTarget }) => choose(currentTarget.value)}>
        <option value="">No project</option>
        {names.map((name) => (
          <option key={name} value={name}>
            {shortName(name)}
          </option>
        ))}
      </select>
    </label>
  )
}

const shellQuote = (words: string): string => `'${words.replaceAll("'", `'\\''`)}'`

/** Offers the question as a command and as a REST call. */
function OtherWays(question: Question): JSX.Element {
  const socket = useApi<Status>('/v1/status', null).data?.api.socket ?? 'api.sock'
  const command = `mcp-swarm ask ${question.text.startsWith('-') ? '-- ' : ''}${shellQuote(question.text)}`
  const call = `curl --unix-socket ${shellQuote(socket)} http://localhost/v1/ask -H 'content-type: application/json' -d ${shellQuote(JSON.stringify(question))}`
  return (
    <p class="row">
      <Copy label="Copy the question as a command" text={command} />
      <Copy label="Copy the question as a REST call" text={call} />
    </p>
  )
}
