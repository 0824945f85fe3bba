import { createHash, createPrivateKey } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { startRegtest } from '@quorate/bitcoin'
import {
  type Client,
  type ConnectOptions,
  connect,
  currentCommand,
  type Entry,
  Supervisor,
  type SupervisorOptions,
} from '@quorate/cluster'
import { type NodeOptions, parseNodeOptions } from '@quorate/cluster/config/node-options'
import { ClusterNode } from '@quorate/cluster/node/cluster-node'
import { readClusterSettings } from '@quorate/cluster/service/cluster-folder'
import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, onTestFinished, test, vi } from 'vitest'
import { bundled, quorate, quorateJson, start } from '../../packages/cli/src/testing/command.ts'
import { firstOfFreePorts } from '../../packages/cli/src/testing/consecutive-ports.ts'
import { EtcdMembers } from '../../packages/cli/src/testing/etcd-members.ts'
import { openReplica } from './testing/open-replica.ts'
import { copyOf, released } from './testing/released-files.ts'

/** What each directory held when it was written. All releases were given the same requests, unless a test says otherwise. */
const expected = JSON.parse(readFileSync(new URL('testing/expected.json', import.meta.url), 'utf8'))
const root = { user: 'root', password: 'throwaway-root' }
const timeoutMs = 90_000
/** With the default timeouts, most of a test would be the wait for the first election. */
const quickRaft =
  '--protocol raft --param electionTimeoutMs=300 --param electionSpreadMs=150 --param heartbeatMs=50'
const quickMultiPaxos =
  '--protocol multi-paxos --param leaderTimeoutMs=300 --param leaderSpreadMs=150 --param heartbeatMs=50'

const at = (port: number | undefined) => `127.0.0.1:${port}`
const eventually = <T>(check: () => Promise<T>) => vi.waitFor(check, { timeout: timeoutMs })
const errorName = (promise: Promise<unknown>) => promise.catch((error) => error.constructor.name)
const entryText = ({ key, bytes, version, createRevision, modRevision, lease }: Entry) =>
  [
    key,
    Buffer.from(bytes).toString('hex'),
    version,
    createRevision,
    modRevision,
    lease ?? '-',
  ].join(' ')

function clientOf(options: ConnectOptions): Client {
  const client = connect({ timeoutMs, ...options })
  onTestFinished(() => client.close())
  return client
}

async function expectWritable(client: Client): Promise<void> {
  await client.put('later', 'written')
  expect(await client.get('later')).toBe('written')
}

async function startNode(directory: string, flags: string, overrides: Partial<NodeOptions> = {}) {
  const options = { ...parseNodeOptions(['--data', directory, ...flags.split(' ')]), ...overrides }
  const node = await ClusterNode.start(options, {
    failed: (error) => expect.unreachable(`${error}`),
  })
  onTestFinished(() => node.stop())
}

/** Its nodes run the bundle, as installed, which starts in a third of the time that the sources take. */
async function startCluster(options: SupervisorOptions): Promise<Supervisor> {
  const cluster = await Supervisor.start({ ...options, program: bundled('node-process.js') })
  onTestFinished(() => cluster.stop())
  return cluster
}

/** Starts three nodes on a copy of their directories, and returns their endpoints. */
async function startThreeNodes(file: string, flags: string): Promise<string[]> {
  const folder = copyOf(file)
  const ports = await freePorts(6)
  const nodes = `--nodes ${ports.slice(3).map(at).join()}`
  for (const id of [0, 1, 2])
    await startNode(
      join(folder, `${id}`),
      `${flags} ${nodes} --id ${id} --client-port ${ports[id]}`,
    )
  return ports.slice(0, 3).map(at)
}

test.for(released('{raft,multi-paxos}-{log,checkpoint}'))('%s has its keys', async (file) => {
  const flags = file.includes('raft') ? quickRaft : quickMultiPaxos
  const client = clientOf({ endpoints: await startThreeNodes(file, flags) })
  expect(await client.get('k0')).toBe('value-0-é 日本')
  // From 0.8.0 on, k8 was written only once.
  expect(await client.get('k8')).toBe(/^0\.[1-7]\./.test(file) ? 'changed' : 'value-8-é 日本')
  expect(await client.get('k59')).toBe('value-59-é 日本')
  expect(await client.get('k7')).toBeUndefined()
  expect(await client.get('empty')).toBe('')
})

test.for(released('nakamoto-chain'))('%s has its blocks', async (file) => {
  // Each line has the id of one block, from the genesis block on.
  const ids = readFileSync(copyOf(`${file}.expected`), 'utf8').match(/\b[\da-f]{64}\b/g) ?? []
  expect(ids).toHaveLength(7)
  // The nodes mine so slowly that they must answer from their stored blocks alone.
  const endpoints = await startThreeNodes(file, '--protocol nakamoto --hashes-per-second 1')
  const client = clientOf({ endpoints })
  const idsAt = async (endpoint: string) => [
    ...(await client.blockIdsAt(endpoint, [...ids.keys()])).values(),
  ]
  await eventually(async () => expect(await Promise.all(endpoints.map(idsAt))).toContainEqual(ids))
})

/** The keys, history, leases, users and roles that one node has. */
async function storeAt(endpoint: string) {
  const endpoints = [endpoint]
  const client = clientOf({ endpoints, ...root })
  const shopper = clientOf({ endpoints, user: 'checkout', password: 'throwaway-checkout' })
  const headers = { authorization: `Basic ${btoa(`${root.user}:${root.password}`)}` }
  const post = (path: string, body = {}) =>
    eventually(async () => {
      const request = { method: 'POST', headers, body: JSON.stringify(body) }
      const response = await fetch(`http://${endpoint}/v3/${path}`, request)
      expect(response.status).toBe(200)
      return (await response.json()) as { TTL?: string }
    })
  const { entries, revision } = await client.list('')
  const history: string[] = []
  for await (const { kind, key } of await client.watch('', { prefix: true, fromRevision: 50 })) {
    history.push(`${kind} ${key}`)
    if (key === 'last') break
  }
  const lease = await post('lease/timetolive', { ID: 7, keys: true })
  return {
    revision,
    entries: entries.map(entryText),
    history,
    past: await client.get('counter', { revision: 55 }),
    compacted: await errorName(client.get('k0', { revision: 30 })),
    lease: { ...lease, lives: Number(lease.TTL) > 0 },
    leases: await post('lease/leases'),
    users: await post('auth/user/list'),
    user: await post('auth/user/get', { name: 'checkout' }),
    role: await post('auth/role/get', { role: 'shop' }),
    shopper: [await shopper.get('shop/open'), await errorName(shopper.get('k0'))],
    stranger: await errorName(clientOf({ endpoints }).get('k0')),
  }
}

// Node 3 had replaced node 2, and node 1 was killed.
test.for(released('store'))('%s has its data and its members', async (file) => {
  const folder = copyOf(file)
  const ports = await freePorts(8)
  const peers = ports.slice(4).map(at)
  // The log has the members' addresses, with the ports 24900 to 24903. Free ports stand in for them.
  const proxyFor: NodeOptions['proxyFor'] = ({ host, port }) => ({
    host,
    port: ports.includes(port) ? port : (ports[4 + port - 24_900] as number),
  })
  for (const id of [0, 1, 3]) {
    const addresses =
      id === 3
        ? `--listen ${peers[3]} --join ${peers[0]}`
        : `--id ${id} --nodes ${peers.slice(0, 3).join()}`
    const flags = `${quickRaft} --param snapshotEntries=40 --client-port ${ports[id]} ${addresses} --insecure`
    await startNode(join(folder, `${id}`), flags, { proxyFor })
  }
  const endpoints = [0, 1, 3].map((id) => at(ports[id]))
  for (const endpoint of endpoints) expect(await storeAt(endpoint)).toMatchObject(expected.store)
  const client = clientOf({ endpoints, ...root })
  expect(await client.members()).toMatchObject(expected['store members'])
  await expectWritable(client)
})

test.for(released('store.backup'))('%s is restored', async (file) => {
  const backup = copyOf(file)
  const directory = `${backup}.restored`
  const restored = await quorate(
    'restore',
    backup,
    '--data',
    directory,
    '--nodes=1',
    '--bump-revision=0',
  )
  expect(restored).toMatchObject({ exitCode: 0 })
  const flags = () => ['--insecure']
  const cluster = await startCluster({ protocol: 'raft', nodes: 1, directory, flags })
  expect(await storeAt(cluster.endpoints[0] as string)).toMatchObject(expected.store)
  await expectWritable(clientOf({ endpoints: cluster.endpoints, ...root }))
})

test.for(released('pbft'))('%s has its keys', async (file) => {
  const directory = copyOf(file)
  expect(readClusterSettings(directory)).toMatchObject({ protocol: 'pbft', nodes: 4, port: 24_924 })
  // The private keys were derived from these labels, so that the repository holds none.
  for (const name of ['client-key.pem', ...[0, 1, 2, 3].map((id) => `node-${id}/key.pem`)]) {
    const seed = createHash('sha256').update(`quorate compatibility test: ${name}`).digest('hex')
    const der = Buffer.from(`302e020100300506032b657004220420${seed}`, 'hex')
    const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
    writeFileSync(join(directory, name), key.export({ format: 'pem', type: 'pkcs8' }))
  }
  const { endpoints } = await startCluster({ protocol: 'pbft', nodes: 4, directory })
  const client = clientOf({ endpoints, keys: directory })
  expect((await client.list('')).entries.map(entryText)).toEqual(expected.pbft)
  await expectWritable(client)
})

/** Starts the only node of a user's chain, and returns its data directory and its client port. */
async function startChain(file: string) {
  const directory = join(copyOf(file), 'data')
  const [port, peerPort] = await freePorts(2)
  onTestFinished(async () => void (await quorate('down', '--data', directory)))
  const ports = ['--port', `${port}`, '--peer-port', `${peerPort}`]
  const started = await quorate('up', '--detach', '--data', directory, ...ports)
  expect(started.stdout, started.stderr).toMatch(/^coin is ready/)
  return { directory, port }
}

test.for(released('user-chain'))('%s has its blocks, and finds its rules', async (file) => {
  const { port } = await startChain(file)
  const [status] = await clientOf({ endpoints: [at(port)] }).status()
  // The release had made at least this many blocks. The node goes on mining, so the head is not fixed.
  const head = status?.error === undefined ? status?.chain?.head : undefined
  expect(head?.height).toBeGreaterThanOrEqual(25)
})

test.for(released('coin-chain'))('%s has the balances after its payment', async (file) => {
  const { directory } = await startChain(file)
  const balanceOf = async (name: string) => (await quorate('get', name, '--data', directory)).stdout
  expect([await balanceOf('alice'), await balanceOf('bob')]).toEqual(['63\n', '37\n'])
})

test.for(released('etcd'))('%s opens with etcd’s flags', async (file) => {
  const members = await EtcdMembers.prepare()
  const flags = [`--data-dir=${copyOf(file)}`, members.initialCluster('a')]
  await members.start('a', ...flags, `--initial-advertise-peer-urls=${members.url('a', 'peer')}`)
  const client = clientOf({ endpoints: [members.url('a', 'client')] })
  expect((await client.list('')).entries.map(entryText)).toEqual(expected.etcd.entries)
  expect(await client.get('/registry/k0', { revision: 5 })).toBe(expected.etcd.past)
  expect(await client.members()).toMatchObject([{ id: expected.etcd.members[0].id }])
  await expectWritable(client)
})

test.for(released('replica'))('%s has the state of its machine', async (file) => {
  const state = {
    count: 0,
    seen: new Map<string, number>(),
    tags: new Set<number>(),
    big: 0n,
    when: new Date(0),
    bytes: new Uint8Array(2),
  }
  const add = (current: typeof state, amount: number, name: string) => {
    current.seen.set(name, amount)
    current.tags.add(amount % 3)
    current.big += 10n ** 20n
    current.when = new Date(amount * 1000)
    current.bytes[0] = amount
    current.count += amount
    return current.count
  }
  const machine = { state: structuredClone(state), commands: { add } }
  const replica = await openReplica(copyOf(file), machine)
  for (let amount = 1; amount <= 47; amount += 1) add(state, amount, `name ${amount % 5} é`)
  expect(await replica.read((current) => current)).toEqual(state)
  expect(await replica.entry('key')).toMatchObject({ value: 'value', modRevision: 2 })
  expect(await replica.run.add(1, 'later')).toBe(state.count + 1)
})

test.for(released('timed-replica'))('%s replays its times and random numbers', async (file) => {
  const { draws, next } = JSON.parse(readFileSync(copyOf(`${file}.expected.json`), 'utf8'))
  const state = { draws: [] as [timeMs: number, ticket: number][] }
  const draw = (current: typeof state) => {
    const { timeMs, random } = currentCommand()
    return current.draws.push([timeMs, random.below(1_000_000)])
  }
  const replica = await openReplica(copyOf(file), { state, commands: { draw } })
  expect(await replica.read((current) => current.draws)).toEqual(draws)
  expect(await replica.run.draw()).toBe(next)
})

test.for(released('bitcoin'))('%s has its chain, and its wallet can spend', async (file) => {
  const node = await startRegtest({ directory: copyOf(file), seed: 'throwaway' })
  onTestFinished(() => node.stop())
  if (!(await node.rpc<string[]>('listwallets')).includes('throwaway'))
    await node.rpc('loadwallet', 'throwaway')
  const coins = await node.rpc<Record<string, unknown>[]>('listunspent')
  expect({
    height: node.height,
    tip: await node.rpc('getbestblockhash'),
    balance: await node.rpc('getbalance'),
    labels: await node.rpc('listlabels'),
    coins: coins.map((coin) => `${coin.txid}:${coin.vout} ${coin.address} ${coin.amount}`).sort(),
    nextAddress: await node.rpc('getnewaddress'),
  }).toEqual(expected.bitcoin)
  const payment = await node.rpc<string>('sendtoaddress', node.faucetAddress, 1.2)
  await node.mine(1)
  expect(node.confirmations(payment)).toBe(1)
})

test.for(released('bitcoind'))('%s opens with bitcoind’s flags', async (file) => {
  const [rpcPort, peerPort] = await freePorts(2)
  const flags = ['-regtest', `-datadir=${copyOf(file)}`, `-rpcport=${rpcPort}`]
  const node = start(['bitcoind', ...flags, `-port=${peerPort}`])
  onTestFinished(async () => {
    node.process.kill()
    await node.result
  })
  const cli = async (...words: string[]) =>
    (
      await quorate('bitcoin-cli', ...flags, '-rpcwait', '-rpcwaittimeout=90', ...words)
    ).stdout.trim()
  expect({
    tip: await cli('getbestblockhash'),
    balance: await cli('getbalance'),
    labels: JSON.parse(await cli('listlabels')),
  }).toEqual({ ...expected.bitcoind, tip: expected.bitcoind.tip[dirname(file)] })
  expect(await cli('sendtoaddress', await cli('getnewaddress'), '60')).toMatch(/^[\da-f]{64}$/)
})

test.for(released('network'))('%s has its nodes and blocks, and its keys sign', async (file) => {
  const directory = copyOf(file)
  const data = ['--data', directory]
  onTestFinished(async () => void (await quorate('down', ...data)))
  // Another test may have reserved the ports that the folder records.
  const [first, firstPeer] = [await firstOfFreePorts(3), await firstOfFreePorts(3)]
  const flags = ['--port', `${first}`, '--peer-port', `${firstPeer}`]
  const started = await quorate('up', '--detach', ...data, ...flags)
  expect(started.exitCode, started.stderr).toBe(0)
  expect(await quorateJson('status', ...data)).toMatchObject({ nodes: expected.network.nodes })
  const { ports } = JSON.parse(readFileSync(join(directory, 'initial-nodes.json'), 'utf8'))
  for (const port of ports)
    for (const [index, id] of expected.network.blocks.entries()) {
      const response = await fetch(`http://${at(port)}/rest/blockhashbyheight/${index + 1}.hex`)
      expect((await response.text()).trim()).toBe(id)
    }
  const payment = await quorate('submit', 'bob pays carol 7', ...data)
  expect(payment.exitCode, payment.stderr).toBe(0)
})
