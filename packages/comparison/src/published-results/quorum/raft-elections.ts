import { percentText } from '@quorate/primitives/quantity'
import { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { Reproduction, Row } from '../reproduction.ts'

/**
 * Ongaro and Ousterhout 2014 (USENIX ATC), section 9.3 and figure 16, the upper plot: five servers, a
 * broadcast time of about 15 ms, heartbeats every half of the minimum election timeout of 150 ms, the
 * leader crashed at a random moment between two of them; 1,000 trials a range.
 */
const published: readonly {
  readonly spreadMs: number
  readonly medianMs?: number
  readonly worstMs?: number
}[] = [
  { spreadMs: 5, medianMs: 287 },
  { spreadMs: 25 },
  { spreadMs: 50, worstMs: 513 },
  { spreadMs: 100 },
  { spreadMs: 150 },
]

const minimumMs = 150
const heartbeatMs = 75
/**
 * The one-way latency. A request and its reply, with the fsync of a vote between them, take 15 ms. The paper
 * does not break down its 15 ms, and the median of the narrowest range depends on that: it is 338 ms with 2.5
 * ms one way, and 158 ms with 1 ms.
 */
const hopMs = 2
const syncMs = 11
const crashedFromMicros: Micros = 2_000_000

/** The maximum relative difference between a measured time and the published one. */
const maxDeviation = 0.25

/** The milliseconds until a new leader is elected, for each of a number of leader crashes. */
function downtimesMs(spreadMs: number, trials: number): number[] {
  const draw = new Random(spreadMs).split('crashes')
  return Array.from({ length: trials }, (_, trial) => {
    const atMicros = crashedFromMicros + draw.below(heartbeatMs * 1_000)
    return downtimeMs(spreadMs, trial + 1, atMicros)
  })
}

function downtimeMs(spreadMs: number, seed: number, crashedAtMicros: Micros): number {
  const experiment = new Experiment(
    planOf({
      protocol: 'raft',
      nodes: 5,
      seed,
      network: { regions: ['one'], roundTripMs: [[2 * hopMs]], jitter: 0.1 },
      disk: `${syncMs}ms`,
      workload: 'none',
      parameters: {
        electionTimeoutMs: minimumMs,
        electionSpreadMs: spreadMs,
        heartbeatMs,
      },
      faults: [`crash:leader@${crashedAtMicros}us`],
      for: '60s',
    }),
  )
  const { world: simulator, plan } = experiment
  const leads = () =>
    [...simulator.alive().values()].some((node) => plan.protocol.roleOf(node) === 'leader')
  while (simulator.nowMicros <= crashedAtMicros && !experiment.advance(1));
  while (!leads() && !experiment.advance(1));
  return (simulator.nowMicros - crashedAtMicros) / 1_000
}

type Which = 'median' | 'worst'

function rowName(spreadMs: number, which: Which): string {
  return `${minimumMs} to ${minimumMs + spreadMs} ms, ${which}, ms`
}

/** Why our worst case is better than theirs: they provoked bad cases on purpose. */
const whyWorse =
  'in their trials logs differed in length, so that some candidates could not win; in ours all can'

export const raftElections: Reproduction = {
  name: 'raft-elections',
  title: 'Raft: time to replace a crashed leader',
  source: 'Ongaro and Ousterhout 2014, section 9.3, figure 16',
  run(effort, progress) {
    const trials = effort === 'full' ? 1_000 : 100
    return published.flatMap(({ spreadMs, medianMs, worstMs }, i): Row[] => {
      const times = downtimesMs(spreadMs, trials).sort((left, right) => left - right)
      progress?.(i + 1, published.length)
      const how = `${trials} crashes of the leader, seeds 1 to ${trials}, heartbeats every ${heartbeatMs} ms`
      const row = (
        which: Which,
        theirs: number | undefined,
        ours: number,
        finding?: string,
      ): Row => ({
        name: rowName(spreadMs, which),
        theirs: theirs ?? Number.NaN,
        ours,
        tolerance:
          theirs === undefined ? 'none: the paper gives no value' : percentText(maxDeviation),
        agrees: theirs === undefined || Math.abs(ours / theirs - 1) <= maxDeviation,
        runs: trials,
        how,
        ...(finding === undefined ? {} : { finding }),
      })
      return [
        row('median', medianMs, times[Math.floor(trials / 2)] as number),
        row('worst', worstMs, times.at(-1) as number, worstMs === undefined ? undefined : whyWorse),
      ]
    })
  },
  plot: {
    x: { label: 'the random part of the election timeout, ms', scale: 'linear' },
    y: { label: 'downtime, ms', scale: 'log' },
    series: (rows) =>
      (['median', 'worst'] as const).map((which) => ({
        name: which,
        points: published.flatMap(({ spreadMs }) => {
          const row = rows.find(({ name }) => name === rowName(spreadMs, which))
          return row === undefined ? [] : [[spreadMs, row.ours] as const]
        }),
      })),
  },
}
