import { expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { withDrawnSettings } from '../scenario/drawn-settings.ts'
import { replayCommand } from '../scenario/replay-command.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { chaosOf } from './derived-settings.ts'
import { planOf } from './plan-of.ts'

const chaos = { protocol: 'raft', chaos: true }

function faultsOf(scenario: Scenario) {
  const plan = planOf(withDrawnSettings(scenario))
  return [...plan.faults, ...chaosOf(plan, new Experiment(plan).world)]
}

test.for([
  ['crash,isolate', ['crash', 'isolate']],
  ['kill', ['crash']],
  ['partition,pause', ['partition', 'pause']],
] as const)('chaos that is limited to %s draws no other fault', ([randomFaults, kinds]) => {
  const seeds = Array.from({ length: 30 }, (_, i) => i + 1)
  const faults = seeds.flatMap((seed) => faultsOf({ ...chaos, randomFaults, seed }))
  expect(new Set(faults.map(({ action }) => action.kind))).toEqual(new Set(kinds))
})

test('all faults are those of plain chaos', () => {
  expect(faultsOf({ ...chaos, randomFaults: 'all', seed: 14 })).toEqual(
    faultsOf({ ...chaos, seed: 14 }),
  )
})

test('chaos that is limited to some kinds draws no Byzantine node', () => {
  const given = { protocol: 'nakamoto', chaos: true, seed: 1 }
  expect(withDrawnSettings(given).byzantine).toHaveLength(1)
  expect(withDrawnSettings({ ...given, randomFaults: 'partition' }).byzantine).toBeUndefined()
})

test.for([3, 14, 15, 16])('the command that repeats seed %i names the kinds', (seed) => {
  expect(replayCommand(withDrawnSettings({ ...chaos, randomFaults: 'crash', seed }))).toBe(
    `quorate run raft --seed ${seed} --chaos --faults crash`,
  )
})

test.for<[Partial<Scenario>, string]>([
  [{ randomFaults: 'crash', chaos: false }, 'only chaos draws faults'],
  [{ randomFaults: 'partitions' }, 'Did you mean partition?'],
  [{ randomFaults: 'snapshot' }, 'drawn only for programs (quorate test)'],
  [{ randomFaults: 'all,crash' }, 'give it alone'],
  [{ randomFaults: 'crash:1@5s' }, 'as --fault'],
  [
    { protocol: 'signed-generals', randomFaults: 'loss' },
    'loss is outside the assumptions of signed-generals',
  ],
  [{ faults: ['snapshot:1@5s'] }, 'snapshot applies only to programs'],
  [{ faults: ['bit-rot:1@5s'] }, 'bit-rot is only drawn at random'],
])('%j is refused', ([settings, message]) => {
  expect(() => planOf({ ...chaos, ...settings })).toThrow(message)
})

test.for(['kill', 'power-loss'])('a simulation treats %s as a crash', (kind) => {
  const faultsWith = (name: string) =>
    planOf({ protocol: 'raft', faults: [`${name}:1@1m+2s`] }).faults
  expect(faultsWith(kind)).toEqual(faultsWith('crash'))
})
