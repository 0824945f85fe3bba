/** A thread that kills its process at a limit. The main thread cannot, since a mutant's handler may never return. */
import { writeSync } from 'node:fs'
import { parentPort, workerData } from 'node:worker_threads'
import { stopwatch } from '../processor-time.ts'
import type { TaskResult } from './task.ts'

const maxSeconds: number = workerData
const maxGigabytes = 2
const seconds = stopwatch()

setInterval(() => {
  if (seconds() > maxSeconds) kill(`over ${maxSeconds} s of processor time`)
  if (process.memoryUsage.rss() > maxGigabytes * 1e9) kill(`over ${maxGigabytes} GB of memory`)
}, 100)
parentPort?.postMessage('started')

function kill(because: string): void {
  const result: TaskResult = { kind: 'killed', because, seconds: seconds() }
  writeSync(1, JSON.stringify(result))
  process.kill(process.pid, 'SIGKILL')
}
