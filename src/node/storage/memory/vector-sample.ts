import { sql } from 'kysely'
import { cosineOf, USUAL_SAMPLE } from '../../../common/index.ts'
import type { MemoryVector } from '../../memory/index.ts'
import { type MemoryDb, rowsOf, type ValueRow } from './dialect.ts'
import { floatsOf } from './near-index.ts'

/** A full sample is read once in this time: it is several hundred kB, and changes little. */
const KEPT_MS = 60_000

interface Sample {
  readonly space: string
  readonly vectors: readonly Float32Array[]
  readonly until: number
}

/** Returns a function that gives the cosines of a question with the newest vectors of its space. */
export function vectorSample(db: MemoryDb): (asked: MemoryVector) => Promise<readonly number[]> {
  let sample: Sample | undefined

  async function read(space: string): Promise<Sample> {
    const rows = await rowsOf(
      db,
      sql<Pick<ValueRow, 'vals'>>`SELECT vals FROM memory_vectors WHERE space = ${space}
        ORDER BY id DESC LIMIT ${USUAL_SAMPLE}`,
    )
    // A text that the model refused has a zero vector.
    const vectors = rows.map(({ vals }) => floatsOf(vals)).filter((values) => values.some(Boolean))
    return { space, vectors, until: rows.length < USUAL_SAMPLE ? 0 : performance.now() + KEPT_MS }
  }

  return async ({ space, values }) => {
    if (sample?.space !== space || performance.now() > sample.until) sample = await read(space)
    return sample.vectors.map((one) => cosineOf(values, one))
  }
}
