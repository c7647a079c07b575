import { pagedTexts, type StoredText } from '../stored-texts.ts'
import { layout } from './sqlite-service.ts'

/** Yields the texts of every version in a memory's file as JSON, oldest first. The node may be running. */
export const storedMemories = (file: string): Generator<StoredText> =>
  pagedTexts(
    file,
    layout,
    `SELECT id AS row, question_id AS item, json_array(question, response, context, json(tags)) AS body
     FROM memory_versions WHERE id > ? AND forgotten = 0 ORDER BY id`,
  )
