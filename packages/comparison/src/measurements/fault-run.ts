import { finality } from '@quorate/properties/standard-properties'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { type Judgement, judge } from '@quorate/protocol-api/contract/verdict'
import type { Experiment } from '@quorate/simulator/experiments/experiment'
import { Outages } from '@quorate/simulator/experiments/metrics/outages'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { propertiesKnown } from '@quorate/simulator/experiments/verdict/properties'
import { scenarioDuration, startChainRun } from './chain-run.ts'
import { sampleSize } from './deployment.ts'
import { nodesByRegion } from './fault-targets.ts'
import type { Trial } from './fault-trial.ts'
import { hasStableLeader, startRun } from './placed-leader.ts'

/** A reply that a client accepted. */
interface ClientReply {
  readonly atMicros: Micros
  readonly waitedMicros: Micros
  /** The node that sent it, or the last of the matching replies. */
  readonly from: NodeId
  /** False if it says only that the request is in a block. */
  readonly isFinal: boolean
}

/** What the clients saw in one run of a trial. */
export interface FaultRun extends Judgement {
  /** In order of arrival. */
  readonly replies: readonly ClientReply[]
  /** From the start of the fault: the longest time in which clients waited and none got a final reply. */
  readonly outageMicros: Micros
  /** The leader just before the fault, if there was one. */
  readonly leader: NodeId | undefined
  /** The leader at the end of a run that `hasRecovered`. */
  readonly laterLeader: NodeId | undefined
  /** Whether it was ended early, since requests made during the fault were being answered. */
  readonly hasRecovered: boolean
  /** The most blocks that a node undid at once. */
  readonly undoneBlocks: number
}

/** A run goes on after the fault, so that it includes the recovery. */
export function endMicrosOf({ struckMicros, lastingMicros }: Trial): Micros {
  return struckMicros + Math.ceil(1.3 * lastingMicros)
}

/** A log has recovered once it has answered this many requests that were made during the fault. */
const recoveredReplies = 20

/** @param fault without its time, such as `crash:0`; undefined for the same run without a fault */
export function runTrial(trial: Trial, fault?: string, length?: 'until it recovers'): FaultRun {
  const { deployment, struckMicros } = trial
  const plan = planWith(trial, fault)
  const experiment = deployment.protocol.shape === 'chain' ? startChainRun(plan) : startRun(plan)
  const { world: simulator, clients } = experiment
  const outages = new Outages(() => clients.waits(simulator))
  const replies: ClientReply[] = []
  // An elected witness is about to transfer the leadership.
  const leaderNow = () =>
    [...simulator.alive()].find(
      ([id, node]) =>
        plan.protocol.roleOf(node) === plan.protocol.leader &&
        deployment.roleOfNode[id] === 'voter',
    )?.[0]
  // With rotating leaders, the longest gap may come at any crashed node's turn.
  const mayEndEarly = length !== undefined && hasStableLeader(plan.protocol)
  const enoughReplies = sampleSize(deployment, recoveredReplies, 6)
  let repliesDuringFault = 0
  watchReplies(experiment, trial, (from, waitedMicros, isFinal) => {
    const atMicros = simulator.nowMicros
    replies.push({ atMicros, waitedMicros, from, isFinal })
    if (isFinal && atMicros >= struckMicros)
      outages.ended(atMicros - struckMicros, waitedMicros, false)
    if (atMicros - waitedMicros >= struckMicros && atMicros < struckMicros + trial.lastingMicros)
      repliesDuringFault += 1
    if (
      mayEndEarly &&
      repliesDuringFault >= enoughReplies &&
      deployment.roleOfNode[from] !== 'witness'
    )
      simulator.stopped = true
  })
  let leader: NodeId | undefined
  simulator.at(struckMicros - 1, () => {
    leader = leaderNow()
  })
  const report = experiment.complete().report(0)
  const hasRecovered = mayEndEarly && repliesDuringFault >= enoughReplies
  const isCutShort = simulator.nowMicros < plan.endMicros && !hasRecovered
  const early = replies.filter(({ atMicros, isFinal }) => isFinal && atMicros < struckMicros)
  return {
    replies,
    outageMicros: outages.longestOutageMicros(Math.max(0, simulator.nowMicros - struckMicros)),
    leader,
    laterLeader: hasRecovered ? leaderNow() : undefined,
    hasRecovered,
    undoneBlocks: report.chain?.maxReorgDepth ?? 0,
    ...verdictOf(report, isCutShort, early.length),
  }
}

/** Outside its assumptions a protocol promises no safety, so a violation there is not held against it. */
function verdictOf(
  { verdict, because = '', outside }: ReturnType<Experiment['report']>,
  isCutShort: boolean,
  earlyReplies: number,
): Judgement {
  const violation = verdict === 'violated' && !outside ? because : undefined
  const finding = {
    violation,
    undecided: isCutShort ? because : undefined,
    examined: { count: earlyReplies },
  }
  return judge([finding], 'no client got a final reply before the fault')
}

function planWith(trial: Trial, fault: string | undefined): Plan {
  const when = `@${scenarioDuration(trial.struckMicros)}+${scenarioDuration(trial.lastingMicros)}`
  const plan = trial.planOf(trial.deployment, {
    faults: fault === undefined ? [] : [fault + when],
    for: scenarioDuration(endMicrosOf(trial)),
  })
  if (!fault?.startsWith('partition')) return plan
  // These properties would end the run as soon as a long fork is undone, and that reorg is the row's figure.
  const undone = ['common prefix', ...(plan.protocol.family === 'proof-of-work' ? finality : [])]
  const properties = propertiesKnown(plan).filter((name) => !undone.includes(name))
  return { ...plan, scenario: { ...plan.scenario, properties } }
}

/** Reports the replies to the clients of any workload in one form. */
function watchReplies(
  { clients, plan }: Experiment,
  { deployment, finalClients, awaitsOnlyInclusion }: Trial,
  onReply: (from: NodeId, waitedMicros: Micros, isFinal: boolean) => void,
): void {
  const { keyValue, transactions, payments } = clients
  if (keyValue) {
    // The iterator reads each answer once it has been noted, which happens just before `onLatency`.
    const answers = keyValue.answers[Symbol.iterator]()
    keyValue.onLatency = (waitedMicros, isGivenUp) => {
      const answer = isGivenUp ? undefined : answers.next().value
      if (answer) onReply(answer.node, waitedMicros, true)
    }
  }
  if (transactions) {
    transactions.awaitsOf = (client) => (client < finalClients ? 'final' : 'included')
    transactions.onReply = (client, from, waitedMicros) =>
      onReply(from, waitedMicros, awaitsOnlyInclusion || client < finalClients)
  }
  if (payments) {
    // A payment is retried at the same node. If all clients used all nodes, a crashed one would soon hold them all.
    const nodes = nodesByRegion(deployment)
    payments.payersOf = (client) =>
      nodes.filter((_, i) => Math.floor((i * plan.clients) / nodes.length) === client)
    payments.onReply = (from, waitedMicros) => onReply(from, waitedMicros, true)
  }
}
