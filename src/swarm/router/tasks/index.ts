export { type NewTask, type TaskListQuery, type TaskOwner, type TaskQuery, TaskService } from './service.ts'
export {
  type StoredTask,
  type StoredTasks,
  TASK_KINDS,
  type TaskKind,
  type TaskRow,
  type TaskStore,
  type TaskTexts,
} from './task.ts'
export { type TaskMessage, taskMessages, type TaskView } from './messages.ts'
