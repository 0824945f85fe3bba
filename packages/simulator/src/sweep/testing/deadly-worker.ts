/**
 * Stands in for `sweep-worker`: run 2 kills the thread, and run 4 fails as Node.js does when memory
 * runs out.
 */
import { answerTasks } from '@quorate/user-code/threads/thread-pool'
import type { TaskList } from '../run-threads.ts'

answerTasks(({ tasks, current }: TaskList) =>
  tasks.map(({ run }, i) => {
    current[0] = i
    if (run === 2) process.exit(9)
    if (run === 4) throw Object.assign(new Error('heap'), { code: 'ERR_WORKER_OUT_OF_MEMORY' })
    return { kind: 'run', row: { run } }
  }),
)
