import { loadInheritedProtocols } from '@quorate/user-code/loader/user-protocol'
import { answerTasks } from '@quorate/user-code/threads/thread-pool'
import { columnOf } from '../measurements/comparison.ts'
import type { ColumnTask } from './compare.ts'

await loadInheritedProtocols()

answerTasks(({ name, settings, measurements }: ColumnTask, progress) =>
  columnOf(name, settings, measurements, progress),
)
