import type { Answer } from '../../src/answer/schemas/index.ts'
import { fixForHook } from '../../src/answer/render/index.ts'
import type { Clock } from '../../src/common/index.ts'
import { LocalDb, type Table } from '../../src/node/storage/index.ts'
import type { TableName } from '../../src/node/storage/local-db.ts'

/** Opens a `local.db` in memory. */
export const localDb = (clock: Clock = Date): LocalDb => new LocalDb(undefined, { clock })

export const localTable = <Value>(name: TableName, clock?: Clock): Table<Value> => localDb(clock).table(name)

/** Returns what a hook says about the first fix of an answer. */
export const firstForHook = ({ fixes: [fix], receipt }: Answer): string => (fix ? fixForHook(fix, receipt) : '')
