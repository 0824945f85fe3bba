import type { Micros } from '@quorate/protocol-api'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { Verdict } from '@quorate/simulator/experiments/report'
import { noCosts } from '@quorate/simulator/simulation/node/costs'

/**
 * The latency of every message. It is short compared with the heartbeat interval, and nothing else takes
 * time.
 */
const hopMicros: Micros = 1_000
/** Warm-up decisions, during which a leader is elected and the pipeline fills. */
const warmUp = 5
/** Decisions that are counted. */
const counted = 40

/** The cost of one decision without concurrent requests. */
export interface DecisionCost {
  readonly messagesPerDecision: number
  readonly bytesPerDecision: number
  /**
   * For a protocol that orders blocks: how many it takes for one request, since empty ones may follow to commit
   * it. Under load each of them carries requests.
   */
  readonly roundsPerDecision?: number
  /** The median number of message delays from a request's arrival at the nodes to its first commit. */
  readonly messageDelays: number
  readonly verdict: Verdict
  readonly because?: string
}

/**
 * Measures one client that sends one request at a time, on a network where every message has the same latency
 * and nothing else takes time. This is how papers count messages and delays.
 * @internal
 */
export function decisionCostOf(
  protocol: string,
  nodes: number,
  seed: number,
  sizes: Pick<Plan, 'requestBytes' | 'signatureBytes'> = {},
  parameters: { readonly [name: string]: number } = {},
): DecisionCost {
  const plan = planOf({
    protocol,
    nodes,
    seed,
    parameters,
    network: { regions: ['one'], roundTripMs: [[(2 * hopMicros) / 1000]], jitter: 0 },
    disk: 'none',
    clients: 1,
    reads: 0,
    until: warmUp + counted,
    for: '300s',
  })
  const experiment = new Experiment({ ...plan, ...sizes, costs: noCosts })
  const { world: simulator } = experiment
  const { transmission } = simulator
  const committedAt: Micros[] = []
  const { onOutput } = simulator
  simulator.onOutput = (node, output) => {
    const before = experiment.decisions
    onOutput?.(node, output)
    if (experiment.decisions > before) committedAt.push(simulator.nowMicros)
  }
  while (experiment.decisions < warmUp && !experiment.advance(1));
  const from = { messages: transmission.messages, bytes: transmission.bytes }
  const first = experiment.decisions
  const firstRound = roundOf(experiment)
  experiment.complete()
  const decisions = experiment.decisions - first
  const { verdict, because } = experiment.report(0)
  return {
    messagesPerDecision: (transmission.messages - from.messages) / decisions,
    bytesPerDecision: (transmission.bytes - from.bytes) / decisions,
    ...(firstRound !== undefined && {
      roundsPerDecision: ((roundOf(experiment) ?? firstRound) - firstRound) / decisions,
    }),
    messageDelays: median(delaysOf(experiment, committedAt)),
    verdict,
    ...(because === undefined ? {} : { because }),
  }
}

function roundOf({ plan, world: simulator }: Experiment): number | undefined {
  const node = simulator.hosts[0]?.node
  return node && plan.protocol.executedBatches?.(node).batches
}

/** The message delays from each request's arrival to its commit, without the warm-up. */
function delaysOf(experiment: Experiment, committedAt: readonly Micros[]): number[] {
  const calls = experiment.clients.keyValue?.history.history() ?? []
  return calls
    .slice(warmUp, committedAt.length)
    .map(({ call }, i) => ((committedAt[warmUp + i] as number) - call - hopMicros) / hopMicros)
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right)
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN
}
