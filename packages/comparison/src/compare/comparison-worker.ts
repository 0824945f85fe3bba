import { columnOf } from '@quorate/core/comparison/comparison'
import { answerTasks } from '../process/thread-pool.ts'
import { loadInheritedProtocols } from '../user-files/user-protocol.ts'
import type { ColumnTask } from './compare.ts'

await loadInheritedProtocols()

answerTasks(({ name, settings, measurements }: ColumnTask, progress) =>
  columnOf(name, settings, measurements, progress),
)
