export type { TaskListQuery, TaskOwner, NewTask, TaskQuery } from './service.ts'
export { TaskService } from './service.ts'
export {
  TASK_KINDS,
  type StoredTask,
  type StoredTasks,
  type TaskKind,
  type TaskRow,
  type TaskStore,
  type TaskTexts,
} from './task.ts'
export { type TaskMessage, taskMessages, type TaskView } from './messages.ts'
