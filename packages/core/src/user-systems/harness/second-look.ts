import { type Micros, microsPerSecond } from '../../model/index.ts'
import type { Invocation } from '../protocol/workload.ts'
import { type FinalParts, repeatFinalRequests } from './final-rounds.ts'
import type { TestPlan } from './plan.ts'
import { hasPassMarks, workloadNamed } from './settings.ts'

// A property that holds once need not stay true: a job may come back when its visibility timeout ends.

const seedsPerTurn = 3
const minWaitMicros = 60 * microsPerSecond
const maxWaitMicros = 600 * microsPerSecond
/** The wait goes on beyond its minimum only within this many events. An idle system has almost none. */
const maxEvents = 1_000
const pollMicros = 5 * microsPerSecond
/** What is due exactly at the end of `settleMs` needs time to happen. */
const marginMicros = 5 * microsPerSecond

/** Every third seed of a system looks again. Minutes of heartbeats would decide a pass mark. */
export function withSecondLook(plan: TestPlan): TestPlan {
  const { settings, seed } = plan
  const mayLook = workloadNamed(settings.workload).system && !hasPassMarks(settings)
  return mayLook && seed % seedsPerTurn === 1 ? { ...plan, looksAgain: true } : plan
}

/** Whether the run should go on. A run in which something does not hold ends as it is. */
export function mayLookAgain({ plan, workload, clients, finalRounds }: FinalParts): boolean {
  if (!plan.looksAgain || workload.system?.settleMicros === 0 || finalRounds.gaveUp) return false
  const { properties } = workload.check(clients.history, plan.settings)
  return properties.every(({ verdict, detail }) => verdict === 'held' || detail === undefined)
}

/** Lets the system run on without requests, and then repeats the final rounds. */
export function lookAgain(
  run: FinalParts,
  invocations: readonly Invocation[],
  done: () => void,
): void {
  const { timeline, trace, workload, clients, finalRounds } = run
  const settleMicros = workload.system?.settleMicros
  const [fromMicros, eventsBefore] = [timeline.testMicros, trace.length]
  finalRounds.heldMicros = fromMicros
  const wait = (micros: Micros) =>
    timeline.after(micros, () => {
      const isCheap = trace.length - eventsBefore < maxEvents
      const hasTime = timeline.testMicros - fromMicros < maxWaitMicros
      if (settleMicros === undefined && isCheap && hasTime) return void wait(pollMicros)
      finalRounds.waitedMicros = timeline.testMicros - fromMicros
      clients.forgetFinal()
      repeatFinalRequests(run, invocations, done)
    })
  wait(settleMicros === undefined ? minWaitMicros : settleMicros + marginMicros)
}
