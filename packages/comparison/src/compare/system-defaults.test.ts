import { expect, test } from 'vitest'
import { parametersFor } from '../measurements/deployment.ts'
import { type ComparisonOptions, checkSettings, settingsOf } from './comparison-options.ts'

function settingsFor(name: string, options: ComparisonOptions = {}) {
  const { settings, systems } = settingsOf({ protocols: [name], ...options }, () => {})
  checkSettings(settings)
  const parameters = parametersFor(settings.protocols[0] as string, settings)
  return { readFrom: settings.readFrom, parameters, defaults: systems[0]?.defaults }
}

test.each([
  ['etcd', 1_000, undefined],
  ['cockroachdb', 2_000, 'lease'],
  ['tidb', 10_000, 'lease'],
  ['tikv', 10_000, 'lease'],
  ['yugabytedb', 3_000, 'lease'],
  ['consul', 5_000, 'lease'],
  ['nomad', 1_000, 'lease'],
  ['vault', 5_000, 'lease'],
  ['spanner', 10_000, 'lease'],
  ['MongoDB', 10_000, 'lease'],
])(
  '%s sets an election timeout of %d ms, and its way to read',
  (name, electionTimeoutMs, readFrom) => {
    expect(settingsFor(name, { reads: 0.5 })).toMatchObject({
      readFrom,
      parameters: { electionTimeoutMs },
    })
    expect(settingsFor(name).readFrom).toBeUndefined()
  },
)

test('a system’s timeouts apply only to its own protocol', () => {
  const { settings } = settingsOf({ protocols: ['cometbft', 'tikv', 'multi-paxos'] }, () => {})
  expect(parametersFor('tendermint', settings)).toMatchObject({ timeoutProposeMs: 3_000 })
  expect(parametersFor('raft', settings)).toMatchObject({ heartbeatMs: 2_000 })
  expect(parametersFor('multi-paxos', settings)).toEqual({})
})

test.each(['electionTimeoutMs', 'raft.electionTimeoutMs'])(
  'the user’s %s wins, and scales the other timeouts',
  (key) => {
    const scaled = { electionSpreadMs: 500, heartbeatMs: 100 }
    expect(
      settingsFor('tikv', { parameters: { [key]: 500 }, reads: 0.5, readFrom: 'quorum' }),
    ).toEqual({
      readFrom: 'quorum',
      parameters: { electionTimeoutMs: 500, ...scaled },
      defaults: { parameters: scaled },
    })
  },
)

const withWitness = { regions: 'Dallas=1,Toronto=1', witnesses: 'London=1' }

test.each<[string, ComparisonOptions, string]>([
  ['mongodb', withWitness, 'an arbiter stores no data'],
  ['nomad', { reads: 0.5, readFrom: 'quorum' }, 'nomad has no quorum read'],
  ['vault', { reads: 0.5, readFrom: 'quorum' }, 'vault has no quorum read'],
  ['tikv', { reads: 0.5, place: 3 }, 'leave --reads out to place the nodes for writes'],
  [
    'consul',
    { reads: 0.5, protocols: ['consul', 'pbft'] },
    'name consul alone, or add --read-from',
  ],
])('%s with %j is refused', (name, options, reason) => {
  expect(() => settingsFor(name, options)).toThrow(reason)
})

test('Spanner’s witnesses vote on writes, so they are simulated', () => {
  expect(() => settingsFor('spanner', withWitness)).not.toThrow()
})
