import { answerTasks } from '@quorate/runner/process/thread-pool'
import { loadInheritedProtocols } from '@quorate/runner/user-files/user-protocol'
import { columnOf } from '../measurements/comparison.ts'
import type { ColumnTask } from './compare.ts'

await loadInheritedProtocols()

answerTasks(({ name, settings, measurements }: ColumnTask, progress) =>
  columnOf(name, settings, measurements, progress),
)
