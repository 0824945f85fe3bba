import { answerTasks } from '@quorate/runner/process/thread-pool'
import { loadInheritedProtocols } from '@quorate/runner/user-files/user-protocol'
import { runTask } from './tasks.ts'

await loadInheritedProtocols()

answerTasks(runTask)
