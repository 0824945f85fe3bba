import { microsPerSecond, type NodeId } from '@quorate/protocol-api'
import type { Verdict } from '@quorate/simulator/experiments/report'
import { type FaultRun, runTrial } from './fault-run.ts'
import { nodesByRegion, partitionInto, withAddedVoter, withNonVoters } from './fault-targets.ts'
import type { Trial } from './fault-trial.ts'
import { worstOf } from './run-verdict.ts'

// Faults that are larger than most protocols tolerate. They show whether a protocol gives up availability or
// consistency.

/** What a protocol does while 40% of the nodes that vote are offline. */
export interface OfflineResult {
  readonly offlineNodes: number
  readonly lastingSeconds: number
  /** Whether clients still get replies that their requests are in the log or in a block. */
  readonly includes: boolean
  /** Whether they also get replies that their requests are final. */
  readonly finalises: boolean
  readonly verdict: Verdict
  readonly because?: string
}

/** What a protocol does in a partition into two equal halves. */
export interface EvenSplitResult {
  /** The number of nodes that vote, rounded up to an even one. */
  readonly nodes: number
  readonly lastingSeconds: number
  /** The number of halves that still reply that requests are in the log or in a block, from 0 to 2. */
  readonly sidesIncluding: number
  /** The number of halves that also reply that requests are final. */
  readonly sidesFinalising: number
  /** The most blocks that a node undoes when the partition heals. */
  readonly undoneBlocks: number
  readonly verdict: Verdict
  readonly because?: string
}

/** What the nodes on one side of a partition do while it lasts. */
interface SideResult {
  /** The number of nodes that vote. */
  readonly nodes: number
  /** Whether they still reply that requests are in the log or in a block. */
  readonly includes: boolean
  /** Whether they also reply that requests are final. */
  readonly finalises: boolean
}

/** What a protocol does when its own nodes are partitioned into two sides that are as equal as possible. */
export interface SplitResult {
  readonly lastingSeconds: number
  /** The larger side comes first. */
  readonly sides: readonly [SideResult, SideResult]
  /** The most blocks that a node undoes when the partition heals. */
  readonly undoneBlocks: number
  readonly verdict: Verdict
  readonly because?: string
}

export function offlineResult(trial: Trial): OfflineResult {
  const nodes = nodesByRegion(trial.deployment)
  const offlineNodes = Math.round(0.4 * nodes.length)
  const run = runTrial(trial, `crash:${nodes.slice(0, offlineNodes).join(',')}`)
  return {
    offlineNodes,
    lastingSeconds: trial.lastingMicros / microsPerSecond,
    ...progressOf(nodes.slice(offlineNodes), run, trial),
    ...worstOf([run]),
  }
}

export function splitResult(trial: Trial): SplitResult {
  const nodes = nodesByRegion(trial.deployment)
  const smallerNodes = Math.floor(nodes.length / 2)
  const [smaller = [], larger = []] = withNonVoters(
    trial.deployment,
    nodes.slice(0, smallerNodes),
    nodes.slice(smallerNodes),
  )
  const run = runTrial(trial, partitionInto([smaller, larger]))
  return {
    lastingSeconds: trial.lastingMicros / microsPerSecond,
    sides: [
      { nodes: nodes.length - smallerNodes, ...progressOf(larger, run, trial) },
      { nodes: smallerNodes, ...progressOf(smaller, run, trial) },
    ],
    undoneBlocks: run.undoneBlocks,
    ...worstOf([run]),
  }
}

/** @param split the result for the trial's own nodes, which serves if its sides are equal */
export function evenSplitResult(trial: Trial, split: SplitResult): EvenSplitResult {
  const { sides, ...even } = isEven(split)
    ? split
    : splitResult({ ...trial, deployment: withAddedVoter(trial.deployment) })
  return {
    nodes: sides[0].nodes + sides[1].nodes,
    sidesIncluding: sides.filter(({ includes }) => includes).length,
    sidesFinalising: sides.filter(({ finalises }) => finalises).length,
    ...even,
  }
}

/** Whether both sides have the same number of voters. */
export function isEven({ sides: [larger, smaller] }: SplitResult): boolean {
  return larger.nodes === smaller.nodes
}

/**
 * What these nodes reply in the second half of the fault. Requests from before the fault do not count, since
 * a retry may learn of an earlier result.
 */
export function progressOf(nodes: readonly NodeId[], run: FaultRun, trial: Trial) {
  const { struckMicros, lastingMicros } = trial
  const replies = run.replies.filter(
    ({ atMicros, waitedMicros, from }) =>
      nodes.includes(from) &&
      atMicros - waitedMicros >= struckMicros &&
      atMicros >= struckMicros + lastingMicros / 2 &&
      atMicros < struckMicros + lastingMicros,
  )
  return { includes: replies.length > 0, finalises: replies.some(({ isFinal }) => isFinal) }
}
