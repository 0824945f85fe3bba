// A thread whose task 'wait' ends only when the thread is asked to stop. It counts its clean-ups in shared memory.

import { setImmediate } from 'node:timers/promises'
import { workerData } from 'node:worker_threads'
import { deferred } from '../deferred.ts'
import { answerTasks } from '../thread-pool.ts'

const stopping = deferred<string>()

answerTasks(
  (task: string, progress) => {
    if (task === 'exit') process.exit(3)
    progress('started')
    return task === 'wait' ? stopping.promise : task
  },
  async () => {
    stopping.resolve('interrupted')
    await setImmediate()
    Atomics.add(workerData as Int32Array, 0, 1)
  },
)
