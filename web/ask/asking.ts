import { signal } from '@preact/signals'
import { api, session } from '../shared/api.ts'
import type { Reply } from '../shared/types.ts'

/* The question and its answer. They outlive the screen, so that they are still there after a visit to an item. */

export type Asked = Reply<'POST /v1/ask'>

export interface Question {
  readonly text: string
  readonly project: string | undefined
}

const PROJECT = 'mcp-swarm.project'
const DRAFT = 'mcp-swarm.asked'

export const text = signal('')
/** The name of the project to ask in; empty for none. */
export const project = signal(localStorage.getItem(PROJECT) ?? '')
project.subscribe((name) => localStorage.setItem(PROJECT, name))

export const result = signal<{
  readonly isBusy?: boolean
  readonly error?: Error
  readonly answer?: Asked
  readonly question?: Question
}>({})

// Runs at once, so it must come before the draft is read.
session.subscribe((state) => {
  if (state !== 'none') return
  text.value = ''
  result.value = {}
})

// Keeps the question across a reload, after which it is answered again. It may contain secrets, so it is stored only from leaving the page to its next load.
addEventListener('pagehide', () => {
  if (session.value !== 'none' && text.value !== '')
    sessionStorage.setItem(DRAFT, JSON.stringify([text.value, result.value.question]))
})
const [typed = '', answered] = JSON.parse(sessionStorage.getItem(DRAFT) ?? '[]') as [string?, Question?]
text.value = typed
result.value = { question: answered ?? undefined }
addEventListener('pageshow', () => sessionStorage.removeItem(DRAFT))

export const ask = (): void => void send({ text: text.value, project: project.value || undefined })

/** Replaces the answer by the current one, because its items may have been edited since. */
export function refresh(): void {
  const { answer, question } = result.value
  if (question) void send(question, answer ?? {})
}

async function send(question: Question, before?: Partial<Asked>): Promise<void> {
  const pending = (result.value = { isBusy: true })
  try {
    const body = { ...question, again: before !== undefined }
    const answer = await api<Asked>('POST', '/v1/ask', { body })
    // A language model is not asked again for its draft.
    const draft = answer.guide?.guide ? undefined : before?.guide?.draft
    const guide = answer.guide && { draft, ...answer.guide }
    if (result.value === pending) result.value = { answer: { ...answer, guide }, question }
  } catch (error) {
    if (result.value === pending) result.value = { error: error as Error }
  }
}
