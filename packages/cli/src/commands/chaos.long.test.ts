import { expect, test } from 'vitest'
import { chaos, testRecoveryAndBursts } from './testing/chaos-tests.ts'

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
