import { expect, test } from 'vitest'
import { chaos, testRecoveryAndBursts } from './testing/chaos-tests.ts'

test('Raft keeps acknowledged writes through a torn write and a crash of all nodes', async () => {
  const { verdict, faults, requests, properties } = await chaos(
    '--faults kill-all,torn-write --rounds 2',
  )
  expect(verdict).toBe('held')
  expect(faults).toHaveLength(2)
  expect(requests.done).toBeGreaterThan(30)
  expect(properties.at(-1)).toMatchObject({ name: 'equal stores', status: 'held' })
})

test('Raft refuses an emptied member that is restarted with its old flags, and takes it back', async () => {
  const { verdict, faults } = await chaos('--faults disk-loss --rounds 1')
  expect(verdict).toBe('held')
  expect(faults).toHaveLength(1)
})

testRecoveryAndBursts('raft')
testRecoveryAndBursts('multi-paxos')

test.each(['simplex', 'minimmit'])(
  '%s keeps acknowledged writes when one node is killed, and when all are',
  async (protocol) => {
    const { verdict, faults, requests } = await chaos(
      `${protocol} --faults kill,kill-all --rounds 2`,
    )
    expect(verdict).toBe('held')
    expect(faults).toHaveLength(2)
    expect(requests.done).toBeGreaterThan(0)
  },
)

test('a rolling restart under load fails no request', async () => {
  expect(await chaos('--faults restart --rounds 5')).toMatchObject({
    verdict: 'held',
    requests: { refused: 0, unknown: 0 },
  })
})

test.each(['multi-paxos', 'pbft', 'tendermint', 'hotstuff', 'simplex', 'minimmit'])(
  '%s holds under every kind of fault',
  async (protocol) => {
    expect(await chaos(`${protocol} --rounds 10`)).toMatchObject({ verdict: 'held' })
  },
)
