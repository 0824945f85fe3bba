/** A child process that does the task in its argument, and prints the result as JSON. */
import { once } from 'node:events'
import { writeSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { stopwatch } from '../processor-time.ts'
import { runEngine } from './engines.ts'
import type { Task, TaskResult } from './task.ts'

const task: Task = JSON.parse(process.argv[2] as string)
const watchdog = new Worker(new URL('watchdog.ts', import.meta.url), {
  workerData: task.maxSeconds,
})
await once(watchdog, 'message')

const seconds = stopwatch()
const result: TaskResult = await runEngine(task).then(
  (findings) => ({ kind: 'ended', ...findings, seconds: seconds() }),
  (error: Error) => ({ kind: kindOf(error), because: error.message, seconds: seconds() }),
)
writeSync(1, JSON.stringify(result))
process.exit()

/** By name, since an error that comes from a thread has lost its class. */
function kindOf({ name, message }: Error) {
  if (name === 'UsageError' || name === 'ProtocolError') return 'invalid'
  return message.includes('out of memory') ? 'killed' : 'crashed'
}
