import { loadSameBuild } from '@quorate/user-code/program'
import { answerTasks } from '@quorate/user-code/threads/thread-pool'
import { shrunkRun, sweepRun } from '../sweep-rows/index.ts'
import { isCovered, RunCoverage } from './run-coverage.ts'
import type { TaskList } from './run-threads.ts'
import { crashOf, type Result, type Task } from './task.ts'

await loadSameBuild()

let coverage: RunCoverage | undefined

answerTasks(async ({ tasks, current }: TaskList) => {
  const perform = (task: Task, index: number) => {
    current[0] = index
    return done(task)
  }
  const firstCovered = coverage ? -1 : tasks.findIndex(isCovered)
  if (firstCovered !== -1)
    coverage = await RunCoverage.started(() => perform(tasks[firstCovered] as Task, firstCovered))
  return coverage ? coverage.perform(tasks, perform) : tasks.map(perform)
})

function done(task: Task): Result {
  try {
    return resultOf(task)
  } catch (error) {
    const details = error instanceof Error ? (error.stack ?? error.message) : String(error)
    return crashOf(task, error, details)
  }
}

function resultOf({ kind, run, scenario, keep }: Task): Result {
  if (kind === 'run') return { kind, row: sweepRun(run, scenario) }
  const row = shrunkRun(run, scenario, keep)
  if (!row) throw new Error('the run that was to be shrunk is not violated this time')
  return { kind, row }
}
