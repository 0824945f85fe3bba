import { answerTasks } from '@quorate/user-code/threads/thread-pool'
import { reproductions } from '../published-results/index.ts'
import type { Reproduction } from '../published-results/reproduction.ts'
import type { ReproductionTask } from './reproduce-all.ts'

answerTasks(({ name, effort }: ReproductionTask, progress) => {
  const { run } = reproductions.find((known) => known.name === name) as Reproduction
  return run(effort, (done, total) => progress(`${done} of ${total}`))
})
