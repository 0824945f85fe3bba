import { expect, test } from 'vitest'
import { quorateJson, temporaryFolder } from '../testing/command.ts'

const protocols = process.env.QUORATE_LONG_TESTS ? ['raft', 'multi-paxos'] : ['raft']

const chaos = (words: string) =>
  quorateJson('chaos', ...words.split(' '), '--data', temporaryFolder())
const long = test.runIf(process.env.QUORATE_LONG_TESTS)

test('Raft keeps acknowledged writes through a torn write and a crash of all nodes', async () => {
  const { verdict, faults, requests } = await chaos('--faults kill-all,torn-write --rounds 2')
  expect(verdict).toBe('held')
  expect(faults).toHaveLength(2)
  expect(requests.done).toBeGreaterThan(30)
})

test.each(protocols)('%s holds through bit rot and the loss of a majority', async (protocol) => {
  const { verdict, faults } = await chaos(`${protocol} --faults bit-rot,lost-majority --rounds 2`)
  expect(verdict).toBe('held')
  expect(faults).toHaveLength(2)
})

test('Raft refuses an emptied member that is restarted with its old flags, and takes it back', async () => {
  const { verdict, faults } = await chaos('--faults disk-loss --rounds 1')
  expect(verdict).toBe('held')
  expect(faults).toHaveLength(1)
})

long.each(['simplex', 'minimmit'])(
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

test.each(protocols)('%s applies no write of a burst twice', async (protocol) => {
  const { verdict, properties } = await chaos(`${protocol} --faults burst --rounds 2`)
  expect(verdict).toBe('held')
  expect(properties).toContainEqual(
    expect.objectContaining({ name: 'exactly once', verdict: 'held' }),
  )
})

long('a rolling restart under load fails no request', async () => {
  expect(await chaos('--faults restart --rounds 5')).toMatchObject({
    verdict: 'held',
    requests: { refused: 0, unknown: 0 },
  })
})

long.each(['multi-paxos', 'pbft', 'tendermint', 'hotstuff', 'simplex', 'minimmit'])(
  '%s holds under every kind of fault',
  async (protocol) => {
    expect(await chaos(`${protocol} --rounds 10`)).toMatchObject({ verdict: 'held' })
  },
)
