import { startCoverage, type TakeCoverage } from '@quorate/user-code/loader/coverage'
import { loadedFiles } from '@quorate/user-code/loader/user-protocol'
import { loadSameBuild } from '@quorate/user-code/program'
import { answerTasks } from '@quorate/user-code/threads/thread-pool'
import { started, type Task, type TaskResult, warmUpFor } from './trial-task.ts'

await loadSameBuild()

let takeCoverage: TakeCoverage | undefined

answerTasks(async (task: Task): Promise<TaskResult> => {
  if (!takeCoverage && loadedFiles().length > 0) {
    // Code that has run before coverage starts stays as fast as it was.
    for (const warmUp of task.warmUps ?? [warmUpFor(task)]) warmUpWith(warmUp)
    takeCoverage = await startCoverage()
  }
  return { ...resultOf(task), ...(takeCoverage && { linesNeverRun: takeCoverage() }) }
})

function warmUpWith(task: Task): void {
  try {
    resultOf(task)
  } catch {
    // The task itself reports its error when its turn comes, unless an earlier task finds a violation.
  }
}

function resultOf(task: Task): TaskResult {
  const work = started(task)
  while (!work.advance());
  return work.result()
}
