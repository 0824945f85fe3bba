import { loadInheritedProtocols } from '@quorate/user-code/loader/user-protocol'
import { answerTasks } from '@quorate/user-code/threads/thread-pool'
import { runTask } from './tasks.ts'

await loadInheritedProtocols()

answerTasks(runTask)
