import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { request } from 'node:http'
import { join } from 'node:path'
import { type BlockHeader, decodeHeader, encodeHeader, Transaction } from '@quorate/bitcoin-rules'
import { expect, test } from 'vitest'
import { findNonce } from './node/regtest-machine.ts'
import type { Frame } from './p2p/frames.ts'
import { itemType, type WireMessage } from './p2p/wire-message.ts'
import { bootstrapBackdated } from './testing/backdated-network.ts'
import {
  agreed,
  joinNetwork,
  mineBlocks,
  newDirectory,
  startNetwork,
  startNode,
  type TestNode,
  tokenOf,
} from './testing/private-network.ts'
import { scriptedPeer } from './testing/scripted-peer.ts'
import { coin, eventually, someone, start } from './testing/started.ts'

async function startAlone(): Promise<TestNode> {
  return (await startNetwork({ names: ['alice'] }))[0]
}

/** Sends a request with the node's page token. */
function statusOf(node: TestNode, route: string, others = {}): Promise<number | undefined> {
  const headers = { ...others, authorization: `token ${tokenOf(node)}` }
  const [method, path] = route.split(' ')
  return new Promise((resolve) => {
    const options = { host: '127.0.0.1', port: node.port, method, path, headers, agent: false }
    request(options, (response) => resolve(response.resume().statusCode)).end()
  })
}

/** A payment of the node's, whose amount was changed after it was signed. */
async function forgedPayment(node: TestNode): Promise<Transaction> {
  const { mempool } = node.node.machine
  const { id } = await node.pay(someone, coin)
  const payment = node.node.transaction(id) as Transaction
  for (const entry of mempool.pool.values()) mempool.evict(entry)
  const outputs = payment.outputs.map((output) => ({ ...output, value: output.value - 10_000 }))
  return new Transaction({ ...payment, outputs })
}

test.each<[string, (node: TestNode) => Promise<WireMessage> | WireMessage | Frame]>([
  ['a forged payment', async (node) => ({ kind: 'tx', transaction: await forgedPayment(node) })],
  [
    'a block with a forged payment',
    async (node) => ({
      kind: 'block',
      block: node.node.makeBlock({ transactions: [await forgedPayment(node)] }),
    }),
  ],
  [
    'a header with the easiest difficulty',
    ({ node }) => ({ kind: 'headers', headers: headersAfter(node.tip.header, 1, 0) }),
  ],
  ...['block', 'tx', 'addr', 'nodeinfo'].map((command): [string, () => Frame] => [
    `a malformed ${command}`,
    () => ({ command, payload: Uint8Array.of(1, 2, 3) }),
  ]),
])('a peer that sends %s is dropped', async (_what, messageFor) => {
  const alice = await startAlone()
  const { tip } = alice.node
  const { connection } = await scriptedPeer(alice)
  connection.send(await messageFor(alice))
  await eventually(() => alice.lines.join()).toMatch(/from mallory.*(consensus rule|malformed)/)
  expect(alice.node.tip).toBe(tip)
})

/** Headers at the easiest difficulty, whose blocks do not exist. */
function headersAfter(parent: BlockHeader, count: number, branch: number): BlockHeader[] {
  const merkleRoot = String(branch).padStart(64, '0')
  let last = parent
  return Array.from({ length: count }, () => {
    const bytes = encodeHeader({
      ...last,
      previous: last.id,
      merkleRoot,
      time: last.time + 2,
      bits: 0x207f_ffff,
    })
    findNonce(bytes)
    last = decodeHeader(bytes)
    return last
  })
}

test('a flood of cheap headers takes bounded memory, and none once its sender has gone', async () => {
  const directory = newDirectory()
  await bootstrapBackdated({
    directory,
    name: 'alice',
    height: 1,
    targetSpacingSeconds: 1,
    ageSeconds: 100_000,
  })
  const alice = await startNode({ directory })
  const { entries } = alice.node.machine.index
  const headers = headersAfter(alice.node.tip.header, 30_000, 1)
  const { connection, received } = await scriptedPeer(alice)
  let most = 0
  const set = entries.set.bind(entries)
  entries.set = (id, entry) => {
    most = Math.max(most, entries.size)
    return set(id, entry)
  }
  for (let i = 0; i < headers.length; i += 2_000)
    connection.send({ kind: 'headers', headers: headers.slice(i, i + 2_000) })
  await connection.closed
  await eventually(() => entries.size).toBe(2)
  expect(received).toContainEqual(expect.objectContaining({ kind: 'getdata' }))
  expect(most).toBeLessThan(24_010)
  const bob = await joinNetwork(alice)
  mineBlocks(bob, 1)
  await agreed(alice, bob)
})

test('nodes of different networks refuse each other, and a directory keeps its network', async () => {
  const [alice, other, regtest] = [await startAlone(), await startAlone(), await start()]
  const { connection, received } = await scriptedPeer(alice, { genesis: other.node.chain.genesis })
  await connection.closed
  expect(received).not.toContainEqual(expect.objectContaining({ kind: 'getheaders' }))
  await alice.stop()
  const { directory } = alice
  await expect(startNode({ directory, join: [other.peerAddress] })).rejects.toThrow(
    'on another one',
  )
  await expect(start({ directory })).rejects.toThrow('has a node of a private network')
  const unused = newDirectory()
  for (const address of [regtest.peerAddress, `127.0.0.1:${other.port}`])
    await expect(startNode({ directory: unused, join: [address] })).rejects.toThrow(
      'peer port of a private network',
    )
  expect(existsSync(unused)).toBe(false)
  // Other programs have files of this name.
  mkdirSync(unused)
  writeFileSync(join(unused, 'network.json'), '{}')
  await (await start({ directory: unused })).stop()
  await expect(startNode({ directory: unused, join: [other.peerAddress] })).rejects.toThrow(
    'has a regtest node',
  )
})

test("regtest's controls are off, and the routes that read stay", async () => {
  const alice = await startAlone()
  const calls = [
    ['generate', 1],
    ['generatetoaddress', 1, someone],
    ['faucet', someone, 1],
    ['reorg', 1],
    ['setmocktime', 1],
    ['snapshot'],
    ['invalidateblock', alice.node.tip.id],
  ] as const
  for (const [method, ...args] of calls)
    await expect(alice.rpc(method, ...args)).rejects.toThrow('off on a private network')
  expect(await alice.rpc('help', 'all')).not.toMatch(/generate|faucet/)
  for (const route of [
    'POST /1/r/generate',
    'POST /1/r/faucet',
    'POST /explorer/mine',
    'POST /explorer/reorg',
  ])
    expect(await statusOf(alice, route), route).toBe(404)
  for (const route of [
    'GET /1/b/best/height',
    'GET /api/blocks/tip/height',
    'GET /rest/chaininfo.json',
  ])
    expect(await statusOf(alice, route), route).toBe(200)
})

test('no other web site can use the page, the API or the RPC', async () => {
  const alice = await startAlone()
  const foreign = [
    { origin: 'https://example.com' },
    { origin: 'http://127.0.0.1:3000' },
    { origin: 'null' },
    { host: `rebound.example:${alice.port}` },
    { host: `mallory.local:${alice.port}` },
    { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'script' },
  ]
  for (const headers of foreign)
    for (const route of ['GET /', 'GET /api/mempool', 'POST /explorer/pay', 'POST /'])
      expect(await statusOf(alice, route, headers), `${route} ${JSON.stringify(headers)}`).toBe(403)
  expect(
    await statusOf(alice, 'GET /', {
      'sec-fetch-site': 'cross-site',
      'sec-fetch-dest': 'document',
    }),
  ).toBe(200)
  expect([await statusOf(alice, 'POST /'), await statusOf(alice, 'POST /network/status')]).toEqual([
    401, 401,
  ])
})

test.skipIf(process.platform === 'win32')(
  'only the owner can read the keys (needs POSIX)',
  async () => {
    const { directory } = await startAlone()
    for (const file of ['.', 'seed', 'keys.jsonl', '.cookie', 'page-token'])
      expect(statSync(join(directory, file)).mode & 0o077, file).toBe(0)
  },
)

test('a damaged directory never gets a new key, and the seed alone restores the coins', async () => {
  const [alice, bob] = await startNetwork({ names: ['alice', 'bob'] })
  const { directory } = alice
  await alice.stop()
  const seed = readFileSync(join(directory, 'seed'))
  rmSync(join(directory, 'seed'))
  await expect(startNode({ directory })).rejects.toThrow('seed is missing')
  writeFileSync(join(directory, 'quorate-network.json'), '{')
  await expect(startNode({ directory })).rejects.toThrow('quorate-network.json is damaged')
  for (const file of readdirSync(directory)) rmSync(join(directory, file), { recursive: true })
  writeFileSync(join(directory, 'seed'), seed)
  const { address, confirmed } = (await joinNetwork(bob, { directory })).status().balance
  expect([address, confirmed]).toEqual([alice.address, 200 * coin])
})

test('a peer that disowns a block it has announced is dropped', async () => {
  const alice = await startAlone()
  const { header, id } = alice.node.makeBlock({})
  const { connection } = await scriptedPeer(alice)
  connection.send({ kind: 'headers', headers: [header] })
  connection.send({ kind: 'notfound', items: [{ type: itemType.block, id }] })
  await eventually(() => alice.lines.join()).toMatch(/from mallory.*consensus rule/)
  expect(alice.node.machine.headers.size).toBe(0)
})

test('an idle node asks again for the headers of a tip that it lacks', async () => {
  const { received } = await scriptedPeer(
    await startAlone(),
    { tip: '1'.repeat(64) },
    (message, connection) => {
      if (message.kind === 'getheaders') connection.send({ kind: 'headers', headers: [] })
    },
  )
  await eventually(() => received.filter((one) => 'locator' in one).length).toBeGreaterThan(1)
})
