import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { scaled } from '@quorate/core/testing/scaled'
import { expect, onTestFinished, test } from 'vitest'
import { BadRequestError, RefusedError, UnknownOutcomeError } from '../client/client-errors.ts'
import type { ClusterClient } from '../client/legacy/cluster-client.ts'
import { quickRaft, startCluster, steadyRaft } from '../testing/start-cluster.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { Writers } from '../testing/writers.ts'
import type { Supervisor } from './supervisor.ts'

const threeNodes = { protocol: 'raft', nodes: 3, parameters: quickRaft } as const

function clientOf(cluster: Supervisor, timeoutMs = 30_000): ClusterClient {
  const client = cluster.client({ timeoutMs, attemptTimeoutMs: 1_000 })
  onTestFinished(() => client.close())
  return client
}

/** The leader, according to all nodes that respond. */
async function leaderOf(cluster: Supervisor): Promise<number> {
  for (;;) {
    for (const node of cluster.nodes) {
      if (cluster.processOf(node) === undefined) continue
      const status = await cluster.sendLine(node, 'status')
      if (status.includes(' role=leader ')) return node
    }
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
  expect(await client.compareAndSwap('a key', 'not this', 'x')).toBe(false)
  expect(await client.compareAndSwap('empty', '', 'full')).toBe(true)
  expect(await client.compareAndSwap('new', undefined, '1')).toBe(true)
  expect(await client.compareAndSwap('new', undefined, '2')).toBe(false)
  expect(await client.range('', 10)).toEqual([
    ['a key', 'a value with 100% of\nthe characters\u{1F642}'],
    ['empty', 'full'],
    ['new', '1'],
  ])
  expect(await client.delete('new')).toBe(true)
  expect(await client.delete('new')).toBe(false)
  await expect(client.put('', 'x'.repeat((1 << 20) + 1))).rejects.toThrow(BadRequestError)
  for (const node of cluster.nodes) {
    let answer = 'refused'
    while (answer.startsWith('refused')) answer = await cluster.sendLine(node, 'get empty')
    expect(answer).toBe('ok full')
  }
})

test('a request can be typed by hand, and an invalid one gets the correct usage', async () => {
  const cluster = await startCluster({ ...threeNodes, parameters: steadyRaft })
  const leader = await leaderOf(cluster)
  const follower = (leader + 1) % 3
  expect(await cluster.sendLine(leader, 'put fruit apple')).toBe('ok')
  expect(await cluster.sendLine(leader, 'get fruit')).toBe('ok apple')
  const { port } = cluster.clientAddresses[leader] ?? {}
  const refusal = await cluster.sendLine(follower, 'put fruit pear')
  expect(refusal).toBe(`refused not-the-leader node=${leader} port=${port}`)
  const answers = await cluster.sendLine(
    leader,
    'put a b c\nhello\n@x get a\nget 5%\nrange a 0\ncut 1\nget fruit',
  )
  expect(answers.split('\n')).toEqual([
    "error write 'put KEY VALUE', with one space between words",
    expect.stringMatching(/^error unknown verb 'hello': there are get, put, /),
    "@x error '@x' is not a request id: write @CLIENT:SEQUENCE, two numbers",
    "error '5%' has a % that begins no escape: write %25 for a percent sign",
    'error limit is 0; expected 1 to 10000',
    expect.stringMatching(/^error unknown verb 'cut'/),
    'ok apple',
  ])
  expect(await cluster.sendLine(leader, 'status')).toMatch(
    /^ok node=\d protocol=raft role=leader recorded=\d+ durable=\d+ connected=[\d,]+ dropped=\d+ currentTerm=\d/,
  )
  await expect(cluster.cut(0, 1)).rejects.toThrow(
    "node 0 answered 'cut 1' with 'error unknown verb",
  )
})

test('a retried request is applied once, even across a leader change', async () => {
  const cluster = await startCluster({ ...threeNodes, parameters: steadyRaft })
  const leader = await leaderOf(cluster)
  expect(await cluster.sendLine(leader, '@77:1 create k v')).toBe('@77:1 ok swapped')
  expect(await cluster.sendLine(leader, '@77:1 create k v')).toBe('@77:1 ok swapped')
  expect(await cluster.sendLine(leader, '@77:2 create k v')).toBe('@77:2 ok unchanged')
  // If this request ran twice, its second reply would be `unchanged`.
  const retried = '@77:3 create other v'
  expect(await cluster.sendLine(leader, retried)).toBe('@77:3 ok swapped')
  await cluster.kill(leader)
  const next = await leaderOf(cluster)
  expect(next).not.toBe(leader)
  // The new leader refuses until it has committed an entry of its own term.
  let answer = ''
  while (!answer.startsWith('@77:3 ok')) answer = await cluster.sendLine(next, retried)
  expect(answer).toBe('@77:3 ok swapped')
})

test('a partitioned leader acknowledges nothing, while the others continue without it', async () => {
  const cluster = await startCluster({ ...threeNodes, allowFaults: true })
  const client = clientOf(cluster)
  await client.put('k', 'before')
  const leader = await leaderOf(cluster)
  const others = cluster.nodes.filter((node) => node !== leader)
  for (const other of others) await cluster.cut(leader, other)
  const atMinority = cluster.sendLine(leader, 'put k minority')
  await client.put('k', 'majority')
  for (const other of others) await cluster.heal(leader, other)
  let answer = 'refused'
  while (!answer.startsWith('ok')) answer = await cluster.sendLine(leader, 'get k')
  expect(answer).toBe('ok majority')
  await cluster.kill(leader)
  expect(await atMinority).not.toMatch(/^ok/)
})

test('a write that could not be sent is reported as definitely not applied', async () => {
  const cluster = await startCluster(threeNodes)
  for (const node of cluster.nodes) await cluster.kill(node)
  await expect(clientOf(cluster, 500).put('k', 'v')).rejects.toThrow(RefusedError)
})

test('a write that was sent and not answered has an unknown outcome, and is not a refusal', async () => {
  const cluster = await startCluster({ ...threeNodes, parameters: steadyRaft })
  const leader = await leaderOf(cluster)
  for (const node of cluster.nodes) if (node !== leader) await cluster.kill(node)
  const client = clientOf(cluster, 1_000)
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
    client.close()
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
  const starter = spawn(
    process.execPath,
    ['--conditions=quorate-source', '--input-type=module', '-e', program],
    { stdio: ['ignore', 'pipe', 'inherit'] },
  )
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
