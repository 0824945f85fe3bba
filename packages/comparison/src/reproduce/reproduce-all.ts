import type { Job } from '@quorate/jobs/job'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { inThreads } from '@quorate/user-code/threads/thread-pool'
import type { Effort, Reproduction, Row } from '../published-results/reproduction.ts'
import type { Reproduced } from './reproduced.ts'

/** A published result to measure. Threads look it up by its name. */
export interface ReproductionTask {
  readonly name: string
  readonly effort: Effort
}

/** Measures published results, as many at once as there are processors. */
export async function reproduceAll(
  chosen: readonly Reproduction[],
  effort: Effort,
  job: Job,
): Promise<Reproduced[]> {
  const tasks = chosen.map(({ name }): ReproductionTask => ({ name, effort }))
  const file = siblingModule(import.meta.url, 'reproduction-worker')
  const measured = await inThreads<ReproductionTask, readonly Row[]>(file, tasks, 'results', job)
  return chosen.map((reproduction, i) => ({ reproduction, rows: measured[i] as readonly Row[] }))
}
