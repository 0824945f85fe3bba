import { parentPort, workerData } from 'node:worker_threads'
import { shrunkRun, sweepRun } from '@quorate/core/experiments'
import { loadInheritedProtocols } from '../user-files/user-protocol.ts'
import { crashOf, type Result, type Task } from './task.ts'

await loadInheritedProtocols()

/** The thread writes the index of its current task here, so that others know which one it died of. */
const at = new Int32Array(workerData as SharedArrayBuffer)

parentPort?.on('message', (tasks: readonly Task[]) => {
  parentPort?.postMessage(
    tasks.map((task, i) => {
      at[0] = i
      return done(task)
    }),
  )
})

function done(task: Task): Result {
  try {
    return resultOf(task)
  } catch (error) {
    const details = error instanceof Error ? (error.stack ?? error.message) : String(error)
    return crashOf(task, error, details)
  }
}

function resultOf({ kind, run, scenario }: Task): Result {
  if (kind === 'run') return { kind, row: sweepRun(run, scenario) }
  const row = shrunkRun(run, scenario)
  if (!row) throw new Error('the run that was to be shrunk is not violated this time')
  return { kind, row }
}
