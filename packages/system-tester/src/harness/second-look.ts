import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { Invocation } from '../messages/workload.ts'
import { type FinalParts, repeatFinalRequests } from './final-rounds.ts'
import { hasPassMarks, workloadNamed } from './settings.ts'
import type { SystemTestPlan } from './system-test-plan.ts'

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
export function withSecondLook(plan: SystemTestPlan): SystemTestPlan {
  const { settings, seed } = plan
  const mayLook = workloadNamed(settings.workload).system && !hasPassMarks(settings)
  return mayLook && seed % seedsPerTurn === 1 ? { ...plan, looksAgain: true } : plan
}

/** Whether the run should go on. A run in which something does not hold ends as it is. */
export function mayLookAgain(run: FinalParts): boolean {
  const { plan, workload, finalRounds, holders } = run
  if (finalRounds.heldMicros !== undefined || finalRounds.cannotRepeat) return false
  const isOff = !plan.looksAgain || workload.system?.settleMicros === 0
  return !isOff && !finalRounds.gaveUp && !holders?.deferred.length && workloadHolds(run)
}

function workloadHolds({ workload, clients, plan }: FinalParts): boolean {
  const { properties } = workload.check(clients.history, plan.settings)
  return properties.every(({ verdict, detail }) => verdict === 'held' || detail === undefined)
}

/**
 * Lets the system run on without requests, and then repeats the final rounds. A final request that writes may use up what
 * it returns, as one that drains a queue does. So it is first repeated at once. If the system never settles after
 * that, the run keeps the verdict that it had.
 */
export function lookAgain(
  run: FinalParts,
  invocations: readonly Invocation[],
  done: () => void,
): void {
  const { workload, clients, finalRounds } = run
  if (invocations.every(({ f }) => workload.readOnly.includes(f)))
    return waitAndRepeat(run, invocations, done)
  const restore = clients.checkpoint()
  clients.forgetFinal()
  repeatFinalRequests(run, invocations, () => {
    // A model knows what a request uses up, so a reply that it cannot explain stays a violation.
    if (!finalRounds.gaveUp)
      return workloadHolds(run) ? waitAndRepeat(run, invocations, done) : done()
    restore()
    delete finalRounds.gaveUp
    finalRounds.cannotRepeat = true
    done()
  })
}

function waitAndRepeat(run: FinalParts, invocations: readonly Invocation[], done: () => void) {
  const { timeline, trace, workload, clients, finalRounds } = run
  const [fromMicros, eventsBefore] = [timeline.testMicros, trace.length]
  finalRounds.heldMicros = fromMicros
  const wait = (micros: Micros) =>
    timeline.after(micros, () => {
      const isCheap = trace.length - eventsBefore < maxEvents
      if (isCheap && timeline.testMicros - fromMicros < maxWaitMicros) return void wait(pollMicros)
      finalRounds.waitedMicros = timeline.testMicros - fromMicros
      clients.forgetFinal()
      repeatFinalRequests(run, invocations, done)
    })
  wait(Math.max(minWaitMicros, (workload.system?.settleMicros ?? 0) + marginMicros))
}
