import type { Checker, Micros } from '@quorate/protocol-api'
import type { Gasper } from '@quorate/protocols/gasper/gasper'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import type { Scenario } from '@quorate/simulator/experiments/scenario/scenario'
import { computedRow, type Reproduction, type Row } from '../reproduction.ts'

const edgington = 'Edgington, Upgrading Ethereum'

/** Runs a scenario without clients, and shows node 0 to `observe` after each of its steps. */
function watch(
  scenario: Omit<Scenario, 'protocol'>,
  observe: (node: Gasper, nowMicros: Micros) => void,
): void {
  const plan = planOf({ protocol: 'gasper', workload: 'none', ...scenario })
  const observer: Checker = {
    property: 'observer',
    kind: 'safety',
    violation: undefined,
    stepped(id, node, { timeMicros }) {
      if (id === 0) observe(node as Gasper, timeMicros)
    },
  }
  new Experiment({ ...plan, protocol: { ...plan.protocol, checkers: () => [observer] } }).complete()
}

function finalityRow(epoch: number): Row {
  let minutes: number | undefined
  const scenario = {
    parameters: { slotsPerEpoch: 32, validators: 128 },
    for: `${(epoch + 4) * 384}s`,
  }
  watch(scenario, ({ finalized }, nowMicros) => {
    if (finalized.epoch >= epoch) minutes ??= nowMicros / 60_000_000 - epoch * 6.4
  })
  return computedRow({
    name: `minutes until the checkpoint of epoch ${epoch} is final`,
    theirs: 12.8,
    ours: minutes ?? Number.NaN,
    decimals: 1,
    how: '128 validators on 4 nodes, with 32 slots of 12 s per epoch, on the network wan',
  })
}

function ejectionRow(): Row {
  let epochs: number | undefined
  const parameters = { slotsPerEpoch: 2, validators: 3 }
  watch(
    { nodes: 2, stakes: [1, 2], faults: ['crash:1@1s'], parameters, for: '32h' },
    ({ headState }) => {
      const offline = headState.validators[2]
      // Its score has risen by 4 in every epoch of the leak.
      if (offline?.exitEpoch !== undefined) epochs ??= offline.inactivityScore / 4
    },
  )
  return computedRow({
    name: 'epochs of leak until an offline validator is ejected',
    theirs: 4_686,
    ours: epochs ?? Number.NaN,
    decimals: 0,
    how: 'two of three validators are offline, with mainnet’s penalties and two slots per epoch',
  })
}

/** With this many validators in a committee, the boost never equals a whole number of votes. */
const committee = 101

/** Node 1 withholds the block of slot 1. Returns whether that displaces the block of slot 2. */
function reorgSucceeds(proposerScoreBoost: number, votes: number): boolean {
  const quarter = Math.floor((committee - votes) / 4)
  const stakes = [committee - votes - 3 * quarter, votes, quarter, quarter, quarter]
  const parameters = {
    proposerScoreBoost,
    validators: 8 * committee,
    slotsPerEpoch: 8,
    shuffleSeed: 0,
  }
  let slots: (number | undefined)[] = []
  watch({ nodes: 5, stakes, byzantine: ['1=ex-ante-reorg'], parameters, for: '59s' }, (node) => {
    slots = node.activeChain.map((id) => node.blockOf(id)?.slot)
  })
  return slots.includes(1) && !slots.includes(2)
}

function reorgRow(boost: number): Row {
  let votes = 1
  while (votes < committee / 2 && !reorgSucceeds(boost, votes)) votes += 1
  return computedRow({
    name: `fewest withheld votes, of ${committee}, against a boost of ${boost}%`,
    theirs: Math.floor((committee * boost) / 100) + 1,
    ours: votes,
    decimals: 0,
    how: 'one run of the attack ex-ante-reorg for each number of votes, until it displaces a timely block',
  })
}

export const gasperReproductions: readonly Reproduction[] = [
  {
    name: 'gasper-finality',
    title: 'Gasper finalises a checkpoint after two epochs',
    source: edgington,
    run: () => [2, 5].map(finalityRow),
  },
  {
    name: 'gasper-leak',
    title: 'Gasper’s inactivity leak ejects an offline validator after three weeks',
    source: edgington,
    run: () => [ejectionRow()],
  },
  {
    name: 'gasper-ex-ante',
    title: 'An ex-ante reorg needs more withheld votes than the proposer boost',
    source: 'Ethereum’s consensus specification, test_ex_ante.py',
    run: () => [0, 25, 40].map(reorgRow),
  },
]
