import { expect, test } from 'vitest'
import { protocolsNamed } from './system-names.ts'

test('a system leads to its protocol, with a line that says what is not modelled', () => {
  const { protocols, notes } = protocolsNamed(['Spanner', 'pbft', 'cometbft'])
  expect(protocols).toEqual(['raft', 'pbft', 'tendermint'])
  expect(notes).toEqual([
    expect.stringMatching(/^Spanner really uses Paxos.*Not modelled: .*two-phase commit/),
    expect.stringMatching(/^cometbft uses tendermint.*Not modelled: .*timeout_commit/),
  ])
})

test.each([
  [['yugabyte'], 'Did you mean the system yugabytedb?'],
  [['etcd', 'raft', 'Etcd'], "'Etcd' is named twice"],
  [['kafka'], 'only for its metadata'],
])('%j is refused', (names, message) => {
  expect(() => protocolsNamed(names)).toThrow(message)
})
