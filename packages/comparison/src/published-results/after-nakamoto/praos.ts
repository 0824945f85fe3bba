import { sqrt } from '@quorate/primitives/exact-math'
import { percentText } from '@quorate/primitives/quantity'
import { rosenfeldProbability } from '@quorate/protocols/nakamoto/presentation/reversal-risk'
import type { PrivateChain } from '@quorate/protocols/praos/checks/praos.attacks'
import { settlementErrorAfter } from '@quorate/protocols/praos/settlement'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import {
  computedRow,
  type Effort,
  measuredRow,
  type Reproduction,
  type Row,
} from '../reproduction.ts'

/** The share of slots that have a leader, however the stake is split. */
function activeSlotsRow(stakes: readonly number[], effort: Effort): Row {
  const slots = effort === 'quick' ? 10_000 : 100_000
  const f = 0.05
  const scenario = {
    protocol: 'praos',
    nodes: stakes.length,
    stakes,
    network: 'lan',
    workload: 'none',
  }
  const { decisions } = new Experiment(planOf({ ...scenario, for: `${slots}s` })).complete()
  return measuredRow({
    name: `stakes ${stakes.join(', ')}`,
    theirs: f,
    ours: decisions / slots,
    standardError: sqrt((f * (1 - f)) / slots),
    runs: slots,
    how: `the chain’s height after ${slots} slots, divided by that number; seed 1`,
  })
}

const activeSlots: Reproduction = {
  name: 'praos-active-slots',
  title: 'Ouroboros Praos: a share f of the slots has a leader, however the stake is split',
  source: 'David, Gaži, Kiayias and Russell 2018, the independent aggregation property of φ',
  run: (effort) =>
    [[1], [9, 1], [1, 1, 1, 1, 1, 1]].map((stakes) => activeSlotsRow(stakes, effort)),
}

/** The authors' program gives these for 50 slots: [the attacker's share, the probability, its decimal places]. */
const settlementTable = [
  [0.1, 1.16e-9, 11],
  [0.2, 8.68e-5, 7],
  [0.3, 1.86e-2, 4],
] as const

/** Without using a slot twice, an attacker does as well as a miner with that share. */
function privateChainRow(percent: number, depth: number, effort: Effort): Row {
  const attempts = effort === 'quick' ? 200 : 2_000
  const experiment = new Experiment(
    planOf({
      protocol: 'praos',
      nodes: 2,
      stakes: [percent, 100 - percent],
      byzantine: ['0=private-chain'],
      network: 'lan',
      workload: 'none',
      for: '100d',
      parameters: { attackDepth: depth },
    }),
  )
  const attacker = experiment.world.alive().get(0) as unknown as PrivateChain
  while (attacker.attempts < attempts && !experiment.advance(20));
  const theirs = rosenfeldProbability(percent / 100, depth)
  return measuredRow({
    name: `a private chain with ${percent}%, ${depth} confirmations`,
    theirs,
    ours: attacker.successes / attacker.attempts,
    standardError: sqrt((theirs * (1 - theirs)) / attempts),
    runs: attempts,
    how: 'attempts of the attack private-chain in one run with seed 1, against Rosenfeld’s formula',
  })
}

const settlement: Reproduction = {
  name: 'praos-settlement',
  title: 'Ouroboros Praos: the probability that a block is undone',
  source:
    'Blum, Kiayias, Moore, Quader and Russell 2020, for the best attack without network delay; Rosenfeld 2012, for a private chain',
  run: (effort) => [
    ...settlementTable.map(([share, theirs, decimals]) =>
      computedRow({
        name: `the best attack with ${percentText(share)}, after 50 slots with a leader`,
        theirs,
        ours: settlementErrorAfter(50, share),
        decimals,
        how: 'the recursion of reach and margin, which assumes no network delay; quorate compare uses it',
      }),
    ),
    privateChainRow(20, 2, effort),
    privateChainRow(30, 6, effort),
  ],
}

export const praosReproductions: readonly Reproduction[] = [activeSlots, settlement]
