import { pow, sqrt } from '@quorate/primitives/exact-math'
import type { Snowball } from '@quorate/protocols/snow/snowball'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { Scenario } from '@quorate/simulator/experiments/scenario/scenario'
import { type Effort, measuredRow, type Reproduction, type Row } from '../reproduction.ts'

/** With equal latencies, all nodes poll in step, as in the papers' rounds. */
const lockstep = {
  network: { regions: ['one'], roundTripMs: [[100]], jitter: 0 },
  disk: 'none',
  workload: 'none',
}

/** Starts a run in which each node has the colour that `colourOf` gives it. */
function colouredRun(
  settings: Omit<Scenario, 'protocol'>,
  colourOf: (node: number) => 'red' | 'blue',
) {
  const experiment = new Experiment(
    planOf({ protocol: 'snowball', ...lockstep, for: '1d', ...settings }),
  )
  for (const host of experiment.world.hosts) {
    const value = Uint8Array.from(colourOf(host.self), (letter) => letter.charCodeAt(0))
    host.arriveRequest({
      command: { kind: 'propose', value },
      request: { client: 0, sequence: 1 },
      sentIn: 0,
    })
  }
  return { experiment, nodes: [...experiment.world.correct().values()] as unknown as Snowball[] }
}

/** The probability that at least 15 of 20 sampled points are with nodes that are up. */
function successOf(up: number): number {
  let term = pow(up, 20)
  let sum = 0
  for (let answers = 20; answers >= 15; answers--) {
    sum += term
    term *= (answers / (21 - answers)) * ((1 - up) / up)
  }
  return sum
}

function pollsRow(downPercent: number, effort: Effort): Row {
  const up = effort === 'quick' ? 100 - downPercent : 10 * (100 - downPercent)
  const stakes = [(up * downPercent) / (100 - downPercent), ...new Array<number>(up).fill(1)]
  const { experiment, nodes } = colouredRun(
    { nodes: up + 1, stakes, byzantine: ['0=silent'] },
    () => 'red',
  )
  experiment.complete()
  const mean = nodes.reduce((sum, { poll }) => sum + poll, 0) / up
  const variance =
    nodes.reduce((sum, { poll }) => sum + (poll - mean) * (poll - mean), 0) / (up - 1)
  const success = successOf(1 - downPercent / 100)
  const all = pow(success, 20)
  return measuredRow({
    name: `${downPercent}% of the stake is silent`,
    theirs: (1 - all) / ((1 - success) * all),
    ours: mean,
    standardError: sqrt(variance / up),
    runs: up,
    how: 'the mean number of polls until a node decides, when all agree from the start; seed 1',
  })
}

const polls: Reproduction = {
  name: 'snow-polls',
  title: 'Snowball: the polls that a decision takes when stake is offline',
  source:
    'the expected wait for β successes in a row, (1 − s^β) / ((1 − s) s^β), with k = 20, α = 15 and β = 20',
  run: (effort) => [10, 15].map((percent) => pollsRow(percent, effort)),
}

/** About √n attackers suffice, so the quick form has a quarter of the nodes and half of the attackers. */
function stalledRow(attackers: number, nodes: number, strategy: string, theirs: number): Row {
  const maxPolls = 80
  const stakes = [attackers, ...new Array<number>(nodes - attackers).fill(1)]
  const settings = { nodes: stakes.length, stakes, byzantine: [`0=${strategy}`] }
  const run = colouredRun(settings, (node) => (node % 2 === 0 ? 'red' : 'blue'))
  const isRunning = () => run.nodes.some(({ poll, isDecided }) => !isDecided && poll < maxPolls)
  while (isRunning() && !run.experiment.advance(20_000));
  const ours = run.nodes.filter(({ isDecided }) => isDecided).length / run.nodes.length
  return {
    name: `${attackers} of ${nodes} ${strategy === 'silent' ? 'are silent' : 'balance the split'}`,
    theirs,
    ours,
    tolerance: '0.05',
    agrees: Math.abs(ours - theirs) <= 0.05,
    runs: 1,
    how: `the share of the correct nodes that have decided after ${maxPolls} polls, from an even split; seed 1`,
  }
}

const balancing: Reproduction = {
  name: 'snow-balancing',
  title: 'Snowball: 2.8% of 2,000 nodes prevent a decision if they know the split',
  source:
    'Kniep, Laval, Sliwinski and Wattenhofer 2024, “Quantifying Liveness and Safety of Avalanche’s Snowball”',
  run(effort) {
    const [attackers, nodes] = effort === 'quick' ? [28, 500] : [56, 2_000]
    return [stalledRow(attackers, nodes, 'balances', 0), stalledRow(attackers, nodes, 'silent', 1)]
  },
}

export const snowReproductions: readonly Reproduction[] = [polls, balancing]
