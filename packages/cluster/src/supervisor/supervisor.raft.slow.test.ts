import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { scaled } from '@quorate/primitives/testing/scaled'
import { putRequest, transaction, transactionResponse } from '@quorate/state-machines/etcd'
import { expect, onTestFinished, test } from 'vitest'
import type { Client } from '../client/client.ts'
import { BadRequestError, RefusedError, UnknownOutcomeError } from '../client/client-errors.ts'
import { transactionRequestOf } from '../client/transactions.ts'
import { linkTo, pollOptions } from '../testing/library-clients.ts'
import { quickRaft, startCluster, steadyRaft } from '../testing/start-cluster.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { Writers } from '../testing/writers.ts'
import { methods } from '../wire/etcd-api.ts'
import type { Supervisor } from './supervisor.ts'

const threeNodes = { protocol: 'raft', nodes: 3, parameters: quickRaft } as const

function clientOf(cluster: Supervisor, timeoutMs = 30_000, endpoints = cluster.endpoints): Client {
  const client = cluster.connect({ endpoints, timeoutMs, attemptTimeoutMs: 1_000 })
  onTestFinished(() => client.close())
  return client
}

const clientOfNode = (cluster: Supervisor, node: number) =>
  clientOf(cluster, 30_000, cluster.endpoints.slice(node, node + 1))

const linkToNode = (cluster: Supervisor, node: number) =>
  linkTo(cluster.clientAddresses[node]?.port as number)

/** Waits until a node considers itself the leader. */
async function leaderOf(cluster: Supervisor): Promise<number> {
  const client = clientOf(cluster)
  for (;;) {
    const statuses = await client.status()
    const leader = statuses.findIndex((status) => status.error === undefined && status.isLeader)
    if (leader !== -1) return leader
    await sleep(20)
  }
}

test('three processes serve keys and values through any node', async () => {
  const cluster = await startCluster(threeNodes)
  const client = clientOf(cluster)
  await client.put('a key', 'a value with 100% of\nthe characters\u{1F642}')
  expect(await client.get('a key')).toBe('a value with 100% of\nthe characters\u{1F642}')
  expect(await client.get('nothing')).toBeUndefined()
  await client.put('empty', '')
  expect(await client.get('empty')).toBe('')
  expect(await client.compareAndSet('a key', 'not this', 'x')).toBe(false)
  expect(await client.compareAndSet('empty', '', 'full')).toBe(true)
  expect(await client.compareAndSet('new', undefined, '1')).toBe(true)
  expect(await client.compareAndSet('new', undefined, '2')).toBe(false)
  const { entries } = await client.list('')
  expect(entries.map(({ key, value }) => [key, value])).toEqual([
    ['a key', 'a value with 100% of\nthe characters\u{1F642}'],
    ['empty', 'full'],
    ['new', '1'],
  ])
  expect(await client.delete('new')).toBe(true)
  expect(await client.delete('new')).toBe(false)
  await expect(client.put('', 'x')).rejects.toThrow(BadRequestError)
  await expect(client.put('large', 'x'.repeat((3 << 19) + 1))).rejects.toThrow(BadRequestError)
  for (const node of cluster.nodes)
    expect(await clientOfNode(cluster, node).get('empty')).toBe('full')
})

test('a link cannot be cut without allowFaults', async () => {
  const cluster = await startCluster({ ...threeNodes, nodes: 2 })
  await expect(cluster.cut(0, 1)).rejects.toThrow(
    'node 0 did not cut its link to node 1: start the cluster with allowFaults',
  )
})

test('a retried request is applied once, even across a leader change', async () => {
  const cluster = await startCluster({ ...threeNodes, parameters: steadyRaft })
  /** Puts the key if it is absent, and returns whether it was. */
  const create = async (node: number, sequence: number, key: string) => {
    const request = transactionRequestOf({
      when: [{ key, version: 0 }],
      do: [{ put: key, value: 'v' }],
    })
    const link = await linkToNode(cluster, node)
    const response = await link.call(
      methods.transaction,
      transaction.encode(request),
      pollOptions.timeout,
      { name: { client: 77, sequence } },
    )
    return transactionResponse.decode(response).succeeded
  }
  const leader = await leaderOf(cluster)
  expect(await create(leader, 1, 'k')).toBe(true)
  expect(await create(leader, 1, 'k')).toBe(true)
  expect(await create(leader, 2, 'k')).toBe(false)
  // If this request ran twice, its second reply would be false.
  expect(await create(leader, 3, 'other')).toBe(true)
  await cluster.kill(leader)
  const next = await leaderOf(cluster)
  expect(next).not.toBe(leader)
  expect(await create(next, 3, 'other')).toBe(true)
})

test('a partitioned leader acknowledges nothing, while the others continue without it', async () => {
  const cluster = await startCluster({ ...threeNodes, allowFaults: true })
  const client = clientOf(cluster)
  await client.put('k', 'before')
  const leader = await leaderOf(cluster)
  const others = cluster.nodes.filter((node) => node !== leader)
  for (const other of others) await cluster.cut(leader, other)
  const link = await linkToNode(cluster, leader)
  const request = putRequest.encode({ key: 'k', value: 'minority' })
  const atMinority = link.call(methods.put, request, pollOptions.timeout).then(
    () => 'acknowledged',
    () => 'failed',
  )
  await client.put('k', 'majority')
  // A node forwards a waiting write once it finds the new leader, so the write must end before the links heal.
  expect(await atMinority).toBe('failed')
  for (const other of others) await cluster.heal(leader, other)
  expect(await clientOfNode(cluster, leader).get('k')).toBe('majority')
})

test('a write that could not be sent is reported as definitely not applied', async () => {
  const cluster = await startCluster(threeNodes)
  for (const node of cluster.nodes) await cluster.kill(node)
  await expect(clientOf(cluster, 500).put('k', 'v')).rejects.toThrow(RefusedError)
})

test('a write that was sent and not answered has an unknown outcome, and is not a refusal', async () => {
  const cluster = await startCluster({ ...threeNodes, parameters: steadyRaft })
  const leader = await leaderOf(cluster)
  const client = clientOf(cluster, 5_000)
  // A client sends no write before it has a session, and it needs a quorum to open one.
  await client.put('k', 'first')
  await Promise.all(
    cluster.nodes.filter((node) => node !== leader).map((node) => cluster.kill(node)),
  )
  await expect(client.put('k', 'v')).rejects.toThrow(UnknownOutcomeError)
})

test('killing any node loses nothing that was acknowledged', async () => {
  const cluster = await startCluster(threeNodes)
  const client = clientOf(cluster)
  const writers = new Writers()
  writers.start(client, 8, 'w')
  await writers.more(20)
  for (const victim of ['leader', 'follower', 'leader'] as const) {
    const leader = await leaderOf(cluster)
    const node = victim === 'leader' ? leader : (leader + 1) % 3
    await cluster.kill(node)
    await writers.more(20)
    await cluster.startNode(node)
    await writers.more(20)
  }
  await writers.stop()
  await writers.check(client)
})

test('repeatedly killing all nodes at once loses nothing that was acknowledged', async () => {
  // Checkpoints replace the logs during the test.
  const cluster = await startCluster({ ...threeNodes, checkpointBytes: 500 })
  const writers = new Writers()
  const rounds = scaled(3)
  for (let round = 0; round < rounds; round += 1) {
    const client = clientOf(cluster)
    writers.start(client, 6, `${round}`)
    await writers.more(15)
    await Promise.all(cluster.nodes.map((node) => cluster.kill(node)))
    await client.close()
    await writers.stop()
    await Promise.all(cluster.nodes.map((node) => cluster.startNode(node)))
  }
  expect(writers.acknowledged.size).toBeGreaterThanOrEqual(15 * rounds)
  const files = cluster.nodes.flatMap((node) => readdirSync(cluster.directoryOf(node)))
  expect(files).toContainEqual(expect.stringMatching(/^checkpoint-\d+$/))
  await writers.check(clientOf(cluster))
})

test('no node outlives the process that started it', async () => {
  const module = new URL('./supervisor.ts', import.meta.url).href
  const directory = temporaryDirectory()
  const program = `const { Supervisor } = await import('${module}')
    const cluster = await Supervisor.start(${JSON.stringify({ ...threeNodes, directory })})
    console.log(cluster.nodes.map((node) => cluster.processOf(node)).join(' '))
    setInterval(() => {}, 1000)`
  const starter = spawn(process.execPath, ['--input-type=module', '-e', program], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [output] = await once(starter.stdout, 'data')
  const processes = String(output).trim().split(' ').map(Number)
  expect(processes).toHaveLength(3)
  expect(processes.every(isRunning)).toBe(true)
  starter.kill('SIGKILL')
  while (processes.some(isRunning)) await sleep(20)
})

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}
