import { setImmediate as nextTurn } from 'node:timers/promises'
import { calls, encodeCall, putRequest } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { protocols, startService } from './testing/service-cluster.ts'

const keys = Array.from({ length: 100 }, (_, index) => `k${index}`)
const putOf = (key: string) => encodeCall({ call: calls.put, request: putRequest.encode({ key }) })

test.each(protocols)(
  'on %s, a burst beyond the session table is not applied again when its replies are lost',
  async (protocol) => {
    const flags = ['--param=maxSessions=8']
    const { service, links, leader } = await startService({ protocol, nodes: 3, flags })
    const first = await leader()
    const follower = (first + 1) % 3
    const { proposer } = service(follower)
    await proposer.barrier()
    const outcomes = Promise.allSettled(keys.map((key) => proposer.write(putOf(key))))
    while (service(first).store.revision === 1 && proposer.pending > 0) await nextTurn()
    links(follower, 'cut')
    await service(first).proposer.barrier()
    links(follower, 'heal')
    const settled = await outcomes
    await proposer.barrier()
    const { history } = service(follower).store
    const versions = keys.map((key) => history.latest(key)?.version ?? 0)
    expect(Math.max(...versions)).toBe(1)
    const lost = keys.filter((_, i) => settled[i]?.status === 'fulfilled' && versions[i] === 0)
    expect(lost).toEqual([])
  },
)

test('all writes of a burst succeed, even if the cluster has only one session', async () => {
  const { proposer, store } = (await startService({ flags: ['--param=maxSessions=1'] })).service()
  await Promise.all(keys.map((key) => proposer.write(putOf(key))))
  expect(store.revision).toBe(1 + keys.length)
})
