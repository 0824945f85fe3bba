import { answerTasks } from '../process/thread-pool.ts'
import { loadInheritedProtocols } from '../user-files/user-protocol.ts'
import { runTask } from './tasks.ts'

await loadInheritedProtocols()

answerTasks(runTask)
