import { signal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'

interface Asked {
  readonly question: string
  readonly yes: ComponentChildren
  readonly kind: string
  readonly answer: (isAgreed: boolean) => void
}

const asked = signal<Asked | undefined>(undefined)

/** Asks the user in a dialog. `yes` and `kind`: the text and class of the button that agrees. */
export const confirmed = (question: string, yes: ComponentChildren, kind = 'primary'): Promise<boolean> =>
  new Promise((answer) => (asked.value = { question, yes, kind, answer }))

const show = (dialog: HTMLDialogElement | null): void => dialog?.showModal()

export function Confirmation(): JSX.Element | null {
  if (!asked.value) return null
  const { answer, kind, question, yes } = asked.value
  const close = ({ currentTarget }: { readonly currentTarget: HTMLDialogElement }): void => {
    asked.value = undefined
    answer(currentTarget.returnValue === 'yes')
  }
  // The second click of a double click would hit a button that has just appeared.
  const ignoreRepeated = (event: MouseEvent): void => void (event.detail > 1 && event.preventDefault())
  return (
    <dialog key={question} ref={show} aria-label={question} onClose={close}>
      <p>{question}</p>
      <form method="dialog" class="row" onClick={ignoreRepeated}>
        <button type="submit" value="yes" class={kind}>
          {yes}
        </button>
        <button type="submit" autofocus>
          Cancel
        </button>
      </form>
    </dialog>
  )
}
