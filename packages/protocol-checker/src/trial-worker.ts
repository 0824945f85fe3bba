import { answerTasks } from '@quorate/runner/process/thread-pool'
import { loadSameBuild } from '@quorate/runner/program'
import { startCoverage, type TakeCoverage } from '@quorate/runner/user-files/coverage'
import { loadedFiles } from '@quorate/runner/user-files/user-protocol'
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
