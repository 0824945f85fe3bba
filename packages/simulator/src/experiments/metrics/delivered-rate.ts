import { formatInteger, pluralize, timeSpan } from '@quorate/primitives/quantity'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { Simulator } from '../../simulation/simulator.ts'
import type { KeyValueWorkload } from '../../simulation/workload/key-value.ts'
import type { Plan } from '../plan/plan.ts'
import { clientsNeeded, expectedLatencyMicros } from '../plan/rate-clients.ts'
import type { RunReport } from '../report.ts'

/** A run that completes less than this share of the operations that became due has not reached its rate. */
const minCompletedShare = 0.95
/** A protocol with many rounds is slower than the network suggests. An answer may take this many times its fastest one. */
const maxLatencyFactor = 4
/** In an overloaded run even the fastest answer may be slow, so it excuses at most this share of the run. */
const maxUnderWayShare = 0.25
/** If more than this share of the operations waited for their client, the median latency includes that wait. */
const maxQueuedShare = 0.5

/**
 * Compares the operations that an open-loop run has completed with those that became due. Empty for a closed loop.
 * @param faults the number of faults that were injected
 */
export function deliveredRateOf(
  plan: Plan,
  workload: KeyValueWorkload | undefined,
  simulator: Simulator,
  faults: number,
): Pick<RunReport, 'rate'> {
  const { operationsPerSecond: offeredPerSecond, clients } = plan
  const { nowMicros } = simulator
  if (offeredPerSecond === undefined || !workload || nowMicros === 0) return {}
  const { completed, givenUp, firstAnswerWaitMicros = 0 } = workload
  const normalMicros = normalLatencyMicros(plan, workload, nowMicros)
  let overdue = 0
  for (const micros of workload.waits(simulator)) if (micros > normalMicros) overdue++
  const missed = givenUp + overdue
  const reached = completed >= minCompletedShare * (completed + missed)
  const startedLate = firstAnswerWaitMicros > normalMicros
  const remark = [
    !reached &&
      `The clients completed ${pluralize(completed, 'request')}, and ${formatInteger(missed)} timed out or were overdue at the end.`,
    startedLate && lateStart(firstAnswerWaitMicros),
    tooFewClients(plan, offeredPerSecond, workload) ??
      (!reached && otherCause(plan, faults, startedLate)),
    !reached && clientLimit(plan, offeredPerSecond),
  ]
    .filter(Boolean)
    .join(' ')
  const completedPerSecond = (completed * microsPerSecond) / nowMicros
  return {
    rate: { offeredPerSecond, completedPerSecond, clients, reached, ...(remark && { remark }) },
  }
}

/** The longest wait that is no sign of trouble. An operation that has waited less at the end is merely under way. */
function normalLatencyMicros(
  plan: Plan,
  { fastestAnswerMicros = 0 }: KeyValueWorkload,
  nowMicros: Micros,
): Micros {
  const measured = Math.min(maxLatencyFactor * fastestAnswerMicros, maxUnderWayShare * nowMicros)
  return Math.max(expectedLatencyMicros(plan), measured)
}

function lateStart(waitMicros: Micros): string {
  return `The first answer took ${timeSpan(waitMicros)}, and the latencies include the requests that queued meanwhile. A longer --for or quorate compare --rate shows the steady state.`
}

function wereClientsBusy({ queued, history }: KeyValueWorkload): boolean {
  return queued > maxQueuedShare * history.length
}

function tooFewClients(
  plan: Plan,
  perSecond: number,
  workload: KeyValueWorkload,
): string | undefined {
  const { clients } = plan
  const needed = clientsNeeded(perSecond, plan)
  if (clients >= needed || (clients > 0 && !wereClientsBusy(workload))) return undefined
  return `Each client has one request outstanding, and the run has only ${pluralize(clients, 'client')}. So requests waited for their client, and the latency includes that wait. Give --clients ${needed} for this rate.`
}

/** Names `--clients` if the run has all the clients that it takes by itself, and the rate may keep them all busy. */
function clientLimit(plan: Plan, perSecond: number): string | undefined {
  const { clients } = plan
  const underWay = (perSecond * expectedLatencyMicros(plan)) / microsPerSecond
  if (clients < clientsNeeded(perSecond, plan) || clients >= underWay) return undefined
  return `Each client has one request outstanding, so ${pluralize(clients, 'client')} may be too few for this rate. Give more with --clients, or use quorate compare --rate, which scales the load down.`
}

function otherCause(plan: Plan, faults: number, startedLate: boolean): string {
  const { title } = plan.protocol
  if (faults > 0 || plan.byzantine.size > 0)
    return `${title} did not answer in time, which the faults of this run may explain.`
  if (startedLate) return `${title} is overloaded only if a longer run misses the rate too.`
  return `${title} did not keep up. It is overloaded, unless it was still starting: a longer --for shows which.`
}
