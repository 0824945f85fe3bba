import { answerTasks } from '../process/thread-pool.ts'
import { loadSameBuild } from '../program.ts'
import { startCoverage, type TakeCoverage } from '../user-files/coverage.ts'
import { loadedFiles } from '../user-files/user-protocol.ts'
import { started, type Task, type TaskResult, warmUpFor } from './trial-task.ts'

await loadSameBuild()

let takeCoverage: TakeCoverage | undefined

answerTasks(async (task: Task): Promise<TaskResult> => {
  if (!takeCoverage && loadedFiles().length > 0) {
    // Code that has run before coverage starts stays as fast as it was.
    for (const warmUp of task.warmUps ?? [warmUpFor(task)]) resultOf(warmUp)
    takeCoverage = await startCoverage()
  }
  return { ...resultOf(task), ...(takeCoverage && { linesNeverRun: takeCoverage() }) }
})

function resultOf(task: Task): TaskResult {
  const work = started(task)
  while (!work.advance());
  return work.result()
}
