import { expect, test } from 'vitest'
import { clientOf, pollOptions } from '../testing/library-clients.ts'
import { quickRaft, startCluster } from '../testing/start-cluster.ts'

test('writes, a watch and a lock survive a partition of the leader and a crash of the next one', async () => {
  const cluster = await startCluster({
    protocol: 'raft',
    nodes: 3,
    parameters: quickRaft,
    allowFaults: true,
  })
  const client = clientOf(
    cluster.clientAddresses.map(({ port }) => port),
    { attemptTimeoutMs: 500 },
  )
  const leader = async (): Promise<number> => {
    const node = (await client.status()).findIndex((one) => one.error === undefined && one.isLeader)
    return node >= 0 ? node : await leader()
  }
  const lock = await client.lock('job', { ttlSeconds: 300 })
  const changes = await client.watch('k')
  const versions: number[] = []
  void (async () => {
    for await (const { version } of changes) versions.push(version)
  })()
  let puts = 0
  let isOver = false
  const writers = Array.from({ length: 4 }, async () => {
    for (; !isOver; puts += 1) await client.put('k', '')
  })
  const goesOn = () => expect.poll(() => versions.length, pollOptions).toBeGreaterThan(puts + 20)

  await goesOn()
  const first = await leader()
  const others = cluster.nodes.filter((node) => node !== first)
  for (const node of others) await cluster.cut(first, node)
  await goesOn()
  for (const node of others) await cluster.heal(first, node)
  await cluster.kill(await leader())
  await goesOn()
  isOver = true
  await Promise.all(writers)

  expect((await client.entry('k'))?.version).toBe(puts)
  await expect
    .poll(() => versions, pollOptions)
    .toEqual(Array.from({ length: puts }, (_, i) => i + 1))
  expect((await client.leader('job'))?.token).toBe(lock.token)
  expect(await client.members()).toHaveLength(3)
})
