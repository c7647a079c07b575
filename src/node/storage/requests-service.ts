import type { Database } from 'better-sqlite3'
import type { StoredTask, TaskRow, TaskTexts } from '../../swarm/router/tasks/index.ts'
import type { Layout } from './connection.ts'
import { databaseService, scrub } from './database-service.ts'
import type { WorkerCall, WorkerService } from './worker.ts'

/** `input`: the question, until it is answered; `answer`: the result. All three columns are JSON text. */
const V1 = `
  CREATE TABLE errands (
    id TEXT PRIMARY KEY,
    meta TEXT NOT NULL,
    input TEXT,
    answer TEXT
  ) STRICT;
`

export const requestsLayout: Layout = {
  name: 'the requests of this node',
  /** "mswr" */
  applicationId: 0x6d737772,
  migrations: [V1],
  synchronous: 'FULL',
  cacheKiB: 1024,
}

/** The methods of the task store over an open database. */
function taskMethods(db: Database) {
  // Overwrites deleted texts, so that nothing of a question stays in the file.
  db.pragma('secure_delete = ON')
  const put = db.prepare(`
    INSERT INTO errands (id, meta, input, answer) VALUES (@id, @meta, @input, @answer)
    ON CONFLICT (id) DO UPDATE SET
      meta = @meta,
      input = CASE WHEN @setsInput THEN @input ELSE input END,
      answer = CASE WHEN @setsAnswer THEN @answer ELSE answer END`)
  const remove = db.prepare<[string]>('DELETE FROM errands WHERE id = ?')
  const texts = db.prepare<[string], TaskTexts>('SELECT input, answer FROM errands WHERE id = ?')
  const naming = db
    .prepare<[string], string>(
      'SELECT id FROM errands WHERE EXISTS (SELECT 1 FROM json_each(?) AS item WHERE instr(answer, item.value))',
    )
    .pluck()
  return {
    scrub,
    naming: (items: readonly string[]): readonly string[] => naming.all(JSON.stringify(items)),
    put: (rows: readonly TaskRow[]): void => {
      for (const { answer, id, input, meta } of rows)
        put.run({
          id,
          meta,
          input: input ?? null,
          answer: answer ?? null,
          setsInput: Number(input !== undefined),
          setsAnswer: Number(answer !== undefined),
        })
    },
    remove: (ids: readonly string[]): void => {
      for (const id of ids) remove.run(id)
    },
    texts: (id: string): TaskTexts | null => texts.get(id) ?? null,
  }
}
export type TaskMethods = ReturnType<typeof taskMethods>

/** The task store inside its thread, over an open database. */
export const requestsService = (db: Database, file: string): WorkerService<WorkerCall<TaskMethods>> =>
  databaseService(db, file, { methods: taskMethods(db), writes: ['put', 'remove'] })

/** Returns all tasks, the open ones with their questions. */
export const storedTasks = (db: Database): readonly StoredTask[] =>
  db.prepare<[], StoredTask>('SELECT meta, CASE WHEN answer IS NULL THEN input END AS input FROM errands').all()
