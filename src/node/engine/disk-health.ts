import { ITEM_BYTES_MAX, type Result, SwarmError } from '../../common/index.ts'
import type { StoredAdmission } from '../../swarm/admission/index.ts'
import type { Loop } from './loop.ts'
import type { EngineParts } from './parts.ts'

/** Delay before a test write after a failed write. Without the test, an idle node would stay `degraded`. Ticks. */
const TEST_WRITE_TICKS = 50
/** Interval for saving the state of admission again after a failure. Ticks. */
const SAVE_TICKS = 10

/** Tracks writes that the disk refuses, and retries until it takes them again. */
export class DiskHealth {
  readonly #parts: Pick<EngineParts, 'keepAdmission' | 'store'>
  readonly #loop: Loop
  readonly #onChange: () => void
  #storeFailure: string | null = null
  #testWriteTick = Infinity
  /** The state of admission, while the disk refuses it. */
  #unsaved: { readonly kept: StoredAdmission; readonly error: SwarmError } | undefined

  /** `onChange` is called when the store starts or stops refusing writes. */
  constructor(parts: EngineParts, loop: Loop, onChange: () => void) {
    this.#parts = parts
    this.#loop = loop
    this.#onChange = onChange
  }

  /** Why the store refused the last write; null if it took it. */
  get storeFailure(): string | null {
    return this.#storeFailure
  }

  /** Why the state of admission is not on the disk; undefined if it is. */
  get admissionFailure(): SwarmError | undefined {
    return this.#unsaved?.error
  }

  tick(): void {
    if (this.#loop.ticks >= this.#testWriteTick) this.#testWrite()
    if (this.#loop.ticks % SAVE_TICKS === 0) this.saveAgain()
  }

  /** Saves the state of admission, if the last attempt failed. */
  saveAgain(): void {
    if (this.#unsaved) this.keep(this.#unsaved.kept)
  }

  /** Saves the state of admission. A failure is retried, or a restart would undo revocations. */
  keep(kept: StoredAdmission): void {
    const before = this.#unsaved
    try {
      this.#parts.keepAdmission?.(kept)
      this.#unsaved = undefined
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error
      this.#unsaved = { kept, error }
      if (!before) this.#loop.note('warn', error.message)
    }
  }

  /** Records the result of a write. After a failure a test write follows, but not for a damaged database, where it may pass. */
  wrote(result: Result<unknown>): void {
    const mayRecover = !result.ok && result.error.code !== 'SWARM_STORE_CORRUPT'
    this.#testWriteTick = mayRecover ? this.#loop.ticks + TEST_WRITE_TICKS : Infinity
    const trouble = result.ok ? null : result.error.message
    if (trouble === this.#storeFailure) return
    this.#storeFailure = trouble
    if (trouble === null) this.#loop.note('info', 'the store takes writes again')
    else this.#loop.note('warn', `the store refuses writes: ${trouble}`)
    this.#onChange()
  }

  /** Writes and removes an entry of the largest item's size, because a small one may still fit on a full disk. */
  #testWrite(): void {
    const { store } = this.#parts
    const entries = [{ kind: 'mark', key: 'test-write', body: ' '.repeat(ITEM_BYTES_MAX) }] as const
    const wrote = this.#loop.queued<void>((result) => this.wrote(result))
    this.#testWriteTick = Infinity
    store.writeSideTable(entries, entries, (result) =>
      result.ok ? store.writeSideTable([], entries, wrote) : wrote(result),
    )
  }
}
