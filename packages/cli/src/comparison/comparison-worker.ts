import { compared } from '@quorate/core/experiments'
import { answerTasks } from '../process/in-threads.ts'
import { loadInheritedProtocols } from '../user-files/user-protocol.ts'
import type { ColumnTask } from './compare-all.ts'

await loadInheritedProtocols()

answerTasks(({ name, settings }: ColumnTask, progress) => compared(name, settings, progress))
