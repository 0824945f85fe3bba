import { type Micros, microsPerMillisecond } from '@quorate/protocol-api'
import type { Replica } from '@quorate/protocols/simplex/replica/replica'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { noCosts } from '@quorate/simulator/simulation/node/costs'
import { decisionCostOf } from '../../measurements/decision-cost.ts'
import { computedRow, type Reproduction, type Row } from '../reproduction.ts'

/** δ: the latency of every message. Nothing else takes time in these runs. */
const delayMs = 1
const measuredViews = 40

interface Subject {
  readonly protocol: string
  readonly nodes: number
}

/** How long each view lasts at node 0 while requests are always pending, in multiples of δ. */
function viewDurations({ protocol, nodes }: Subject, deltaMs: number, silent?: number): number[] {
  const plan = planOf({
    protocol,
    nodes,
    seed: 1,
    network: { regions: ['one'], roundTripMs: [[2 * delayMs]], jitter: 0 },
    disk: 'none',
    clients: 8,
    reads: 0,
    parameters: { deltaMs, maxRequestsPerBlock: 1 },
    byzantine: silent === undefined ? [] : [`${silent}=silent`],
    for: '60s',
  })
  const experiment = new Experiment({ ...plan, costs: noCosts })
  const { world: simulator } = experiment
  const observer = simulator.alive().get(0) as unknown as Replica
  const enteredAt: Micros[] = []
  while (observer.view <= measuredViews + 1 && !experiment.advance(1)) {
    enteredAt[observer.view] ??= simulator.nowMicros
  }
  const durations: number[] = []
  // View 1 also waits for the first request.
  for (let view = 2; view <= measuredViews; view += 1) {
    if (silent !== undefined && observer.leaderOf(view) !== silent) continue
    const micros = (enteredAt[view + 1] as Micros) - (enteredAt[view] as Micros)
    durations.push(micros / microsPerMillisecond / delayMs)
  }
  return durations
}

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length

function blockTime(subject: Subject): Row {
  return computedRow({
    name: 'block time: 2δ',
    theirs: 2,
    ours: mean(viewDurations(subject, 10 * delayMs)),
    decimals: 1,
    how: `${subject.nodes} nodes, constant latency δ, requests always pending: the mean duration of a view`,
  })
}

function finality({ protocol, nodes }: Subject, delays: number): Row {
  return computedRow({
    name: `from proposal to commit: ${delays}δ`,
    theirs: delays,
    ours: decisionCostOf(protocol, nodes, 1).messageDelays,
    decimals: 1,
    how: `${nodes} nodes, constant latency δ, 40 writes one at a time`,
  })
}

/** @param bound Δ, in multiples of δ */
function silentLeader(subject: Subject, bound: number, formula: string, theirs: number): Row {
  return computedRow({
    name: `a silent leader’s view with Δ = ${bound === 1 ? '' : bound}δ: ${formula}`,
    theirs,
    ours: mean(viewDurations(subject, bound * delayMs, 2)),
    decimals: 1,
    how: `${subject.nodes} nodes, constant latency δ, node 2 silent: the mean duration of its views`,
  })
}

const simplex = { protocol: 'simplex', nodes: 4 }
const minimmit = { protocol: 'minimmit', nodes: 6 }

export const simplexReproductions: readonly Reproduction[] = [
  {
    name: 'simplex-latency',
    title: 'Simplex: block time, finality and the cost of a silent leader, in message delays',
    source: 'Chan and Pass, Simplex Consensus, 2023',
    run: () => [
      blockTime(simplex),
      finality(simplex, 3),
      ...[2, 10].map((bound) => silentLeader(simplex, bound, '3Δ + δ', 3 * bound + 1)),
    ],
  },
  {
    name: 'minimmit-latency',
    title: 'Minimmit: block time, finality and the cost of a silent leader, in message delays',
    source: 'Chou, Lewis-Pye and O’Grady, Minimmit, 2025, and Commonware’s specification',
    run: () => [
      blockTime(minimmit),
      finality(minimmit, 2),
      silentLeader(minimmit, 1, '3Δ, the worst case', 3),
    ],
  },
]
