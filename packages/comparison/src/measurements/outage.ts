import { pluralize } from '@quorate/primitives/quantity'
import { microsPerSecond } from '@quorate/protocol-api'
import type { Verdict } from '@quorate/simulator/experiments/report'
import { votingNodesOf } from './deployment.ts'
import { endMicrosOf, type FaultRun, runTrial } from './fault-run.ts'
import { partitionInto, withNonVoters } from './fault-targets.ts'
import type { Trial } from './fault-trial.ts'
import { worstOf } from './run-verdict.ts'

// Faults that a protocol tolerates. They show how long its clients go without a reply.

/** A fault is this many buckets of the timeline long. */
const bucketsPerFault = 40

/** The effect of a fault on a protocol's availability. */
export interface OutageResult {
  /**
   * The longest time in which clients wait and none gets a reply that its request is final, from the start of
   * the fault to the end of the run.
   */
  readonly secondsWithoutProgress: number
  /** The same measurement over the same period, in the same run without the fault. */
  readonly usualSeconds: number
  /** A description of the fault. */
  readonly what: string
  /** The number of final replies in each period of `bucketSeconds`, from the start of the run. */
  readonly timeline: readonly number[]
  readonly bucketSeconds: number
  /** The start and the duration of the fault. */
  readonly struckSeconds: number
  readonly lastingSeconds: number
  readonly verdict: Verdict
  readonly because?: string
}

/**
 * Crashes the current leader or proposer, or node 0 if there is none.
 * @param baseline the trial's run without a fault
 */
export function leaderCrashOutage(trial: Trial, baseline: FaultRun): OutageResult {
  const { leader } = baseline
  const run = runTrial(trial, `crash:${leader ?? 0}`)
  return outageOf(
    trial,
    run,
    baseline,
    leader === undefined ? 'one node crashes' : 'the leader crashes',
  )
}

/**
 * Partitions off as many nodes as may be faulty, including the leader.
 * @param baseline the trial's run without a fault
 */
export function partitionOutage(trial: Trial, baseline: FaultRun): OutageResult {
  const { protocol, scenario } = trial.deployment
  const nodes = votingNodesOf(trial.deployment)
  const { leader } = baseline
  // The minority has the leader and the nodes before it. If leadership rotates, the next leader is then in
  // the majority.
  const order = Array.from({ length: nodes }, (_, i) => ((leader ?? 0) - i + nodes) % nodes)
  const away = protocol.resilience.maximumFaulty(nodes)
  const sides = withNonVoters(trial.deployment, order.slice(0, away), order.slice(away))
  const run = runTrial(trial, partitionInto(sides))
  const what = [
    `${away} of ${nodes} ${nodes < scenario.nodes ? 'voting ' : ''}nodes are partitioned off`,
    leader === undefined ? '' : ', the leader among them',
    protocol.family === 'proof-of-work' ? ': both sides keep mining' : '',
    run.undoneBlocks === 0 ? '' : `, and a node undoes ${pluralize(run.undoneBlocks, 'block')}`,
  ].join('')
  return outageOf(trial, run, baseline, what)
}

function outageOf(trial: Trial, run: FaultRun, baseline: FaultRun, what: string): OutageResult {
  const { struckMicros, lastingMicros } = trial
  const finalMicros = run.replies.filter(({ isFinal }) => isFinal).map(({ atMicros }) => atMicros)
  const bucketMicros = lastingMicros / bucketsPerFault
  const timeline = new Array<number>(Math.floor(endMicrosOf(trial) / bucketMicros)).fill(0)
  for (const atMicros of finalMicros) {
    const bucket = Math.floor(atMicros / bucketMicros)
    if (bucket < timeline.length) timeline[bucket] = (timeline[bucket] as number) + 1
  }
  const hasRecovered = finalMicros.some((atMicros) => atMicros >= struckMicros + lastingMicros)
  const stalled = {
    verdict: 'inconclusive',
    because: `no client got a final reply after the fault had ended (${what})`,
  } as const
  return {
    secondsWithoutProgress: run.outageMicros / microsPerSecond,
    usualSeconds: baseline.outageMicros / microsPerSecond,
    what,
    timeline,
    bucketSeconds: bucketMicros / microsPerSecond,
    struckSeconds: struckMicros / microsPerSecond,
    lastingSeconds: lastingMicros / microsPerSecond,
    ...worstOf([run, baseline, hasRecovered ? undefined : stalled]),
  }
}
