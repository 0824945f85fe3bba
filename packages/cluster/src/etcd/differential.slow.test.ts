import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { scaled } from '@quorate/primitives/testing/scaled'
import { describe, expect, onTestFinished, test } from 'vitest'
import { gatewayRoutes } from '../server/http/gateway-routes.ts'
import { fromJson, toJson } from '../server/http/json-mapping.ts'
import { watchRequest, watchResponse } from '../wire/etcd-api.ts'
import type { CallError, Method, Methods } from '../wire/method.ts'
import { installedEtcdVersion, startEtcd } from './testing/etcd-server.ts'
import { eventually } from './testing/eventually.ts'
import { GrpcClient } from './testing/grpc-client.ts'
import { base64, http, type Json, post } from './testing/http-client.ts'
import { type RandomCall, RandomCalls } from './testing/random-calls.ts'
import { protocols, startService } from './testing/service-cluster.ts'

// The same calls go to etcd and to a node of ours. docs/reference/etcd.md lists the known differences.
// CI has no etcd, so it compares with the answers in testing/etcd-answers. The long tier checks them against etcd, and
// writes them again if Vitest is given `--update`.

const seed = Number(process.env.QUORATE_TEST_SEED ?? 1)

/** One of the two servers, as a client sees it. */
class Side {
  readonly url: string
  /** All events that each watch received, however it was split into responses. */
  readonly watched: Record<string, unknown[]> = {}
  readonly tokens = new Map<string, string>()
  readonly #methods: Methods
  readonly #grpc: GrpcClient
  readonly #watches
  #answered = (_response: Json) => {}

  constructor(url: string, methods: Methods) {
    this.url = url
    this.#methods = methods
    this.#grpc = new GrpcClient(url)
    onTestFinished(() => this.#grpc.close())
    this.#watches = this.#grpc.open('/etcdserverpb.Watch/Watch', (bytes) => {
      const response: Json = toJson(watchResponse, watchResponse.decode(bytes))
      const { watch_id: id = '0', events, compact_revision: compacted } = response
      if (events || compacted)
        this.watched[id] = [...(this.watched[id] ?? []), ...(events ?? [{ compacted }])]
      else this.#answered(comparable(response))
    })
  }

  tellWatches(request: object): Promise<Json> {
    this.#watches.send(fromJson(watchRequest, JSON.stringify(request)))
    return new Promise((resolve) => {
      this.#answered = resolve
    })
  }

  async call([route, request]: RandomCall, transport: 'grpc' | 'json', user = ''): Promise<Json> {
    const token = this.tokens.get(user)
    const body = JSON.stringify(request)
    if (transport === 'json') {
      const { status, json } = await http(
        'POST',
        `${this.url}/v3/${route}`,
        body,
        token ? { authorization: token } : {},
      )
      // Our errors repeat their message as `error`, for the clients of older versions of etcd.
      return { status, ...comparable({ ...json, error: json.code ? undefined : json.error }) }
    }
    const path = gatewayRoutes.get(route) as string
    const { request: asked, response } = this.#methods.get(path) as Method
    return await this.#grpc.call(path, fromJson(asked, body), { token }).then(
      (bytes) => comparable(toJson(response, response.decode(bytes))),
      ({ code, message }: CallError) => ({ code, message }),
    )
  }
}

/** Removes server-specific and time-dependent fields, and sorts the lists that etcd returns unordered. */
function comparable(json: Json): Json {
  const named = ['cluster_id', 'member_id', 'raft_term']
  const copy = JSON.parse(
    JSON.stringify(json, (name, value) => (named.includes(name) ? 'any' : value)),
  )
  if (copy.grantedTTL) copy.TTL = Math.ceil(copy.TTL / 3_600)
  copy.keys?.sort()
  copy.leases &&= copy.leases.map(({ ID }: Json) => ID).sort()
  return copy
}

/** Compares a node of ours with etcd, or with etcd's stored answers. */
interface Comparison {
  readonly ours: Side
  /** The servers that are running. */
  readonly sides: readonly Side[]
  /** Expects etcd's answer from our node, and returns it. */
  readonly same: (what: unknown, ask: (side: Side) => Promise<Json>) => Promise<Json>
  /** Waits until our node's watches have received the same events as etcd's. */
  readonly sameEvents: () => Promise<void>
  readonly beforeCompaction: () => Promise<void>
}

/** An answer as one line of a file, in which the long value of `RandomCalls` is abbreviated. */
const lineOf = (answer: Json) =>
  JSON.stringify(answer).replaceAll(base64('long'.repeat(600)), '(long)')

async function startOurs(protocol: (typeof protocols)[number], nodes: number) {
  const cluster = await startService({ protocol, nodes })
  const methods = cluster.node(0).clientSide.etcd?.methods as Methods
  // A follower, if there is one.
  return { methods, ours: new Side(cluster.urlOf((await cluster.leader()) + 1), methods) }
}

async function withEtcd(
  protocol: (typeof protocols)[number],
  nodes: number,
): Promise<Comparison & { readonly lines: readonly string[] }> {
  const real = await startEtcd(1, [
    '--heartbeat-interval=10',
    '--election-timeout=50',
    '--bcrypt-cost=4',
  ])
  onTestFinished(real.stop)
  const { ours, methods } = await startOurs(protocol, nodes)
  const etcd = new Side(real.urls[0] as string, methods)
  const lines: string[] = []
  return {
    ours,
    sides: [etcd, ours],
    lines,
    async same(what, ask) {
      const [found, expected] = await Promise.all([ask(ours), ask(etcd)])
      expect(found, JSON.stringify(what)).toEqual(expected)
      lines.push(lineOf(expected))
      return found
    },
    async sameEvents() {
      await eventually(() => expect(ours.watched).toEqual(etcd.watched))
      lines.push(lineOf(etcd.watched))
    },
    // etcd syncs its unsynced watchers every 100 ms, and a compaction must not overtake them.
    beforeCompaction: () => sleep(250),
  }
}

async function withStoredAnswers(file: string): Promise<Comparison> {
  const { ours } = await startOurs('raft', 1)
  const lines = readFileSync(file, 'utf8').split('\n')
  const nextAnswer = () => JSON.parse(lines.shift() as string)
  return {
    ours,
    sides: [ours],
    async same(what, ask) {
      const found = await ask(ours)
      expect(JSON.parse(lineOf(found)), JSON.stringify(what)).toEqual(nextAnswer())
      return found
    },
    async sameEvents() {
      const expected = nextAnswer()
      await eventually(() => expect(JSON.parse(lineOf(ours.watched))).toEqual(expected))
    },
    beforeCompaction: () => Promise.resolve(),
  }
}

const sameCallOf =
  ({ same }: Comparison) =>
  (call: RandomCall, transport: 'grpc' | 'json' = 'json', user?: string) =>
    same([call, user], (side) => side.call(call, transport, user))

async function compareStore(comparison: Comparison, draw: RandomCalls, steps: number) {
  const { ours, sides, same, sameEvents, beforeCompaction } = comparison
  const sameCall = sameCallOf(comparison)
  const open: string[] = []
  let compacted = 0
  let events = 0
  const compareWatches = async () => {
    await ours.tellWatches({ progress_request: {} })
    await sameEvents()
    events += Object.values(ours.watched).flat().length
    for (const told of sides.flatMap(({ watched }) => Object.values(watched))) told.length = 0
  }
  const changeWatches = async () => {
    const request = draw.watch()
    const start = request.start_revision ?? Number.POSITIVE_INFINITY
    const created = await same(request, (side) => side.tellWatches({ create_request: request }))
    if (!created.canceled && start >= compacted) open.push(created.watch_id ?? '0')
    await compareWatches()
    const cancel = open.length > 6 && { cancel_request: { watch_id: open.shift() } }
    if (cancel) await same(cancel, (side) => side.tellWatches(cancel))
  }
  for (let step = 0; step < steps; step += 1) {
    if (step % 30 === 0) await changeWatches()
    const call = draw.ofStore()
    const compacts = call[0] === 'kv/compaction'
    if (compacts) await Promise.all([compareWatches(), beforeCompaction()])
    const { header } = await sameCall(call, draw.one('grpc', 'json'))
    draw.revision = Number(header?.revision ?? draw.revision)
    if (compacts && header) compacted = (call[1] as Json).revision
  }
  await compareWatches()
  expect(events).toBeGreaterThan(0)
}

async function comparePermissions(comparison: Comparison, draw: RandomCalls, steps: number) {
  const { sides } = comparison
  const sameCall = sameCallOf(comparison)
  const users = ['root', 'reader', 'writer']
  await sameCall(['auth/enable', {}])
  for (const name of users) await sameCall(['auth/user/add', { name, password: name }])
  await sameCall(['auth/enable', {}])
  await sameCall(['auth/authenticate', { name: 'root', password: 'root' }])
  await sameCall(['auth/user/grant', { user: 'root', role: 'root' }])
  await sameCall(['auth/enable', {}])
  await sameCall(['auth/authenticate', { name: 'root', password: 'wrong' }])
  for (const { url, tokens } of sides) {
    for (const name of users)
      tokens.set(name, (await post(url, 'auth/authenticate', { name, password: name })).token)
    tokens.set('forger', 'abc.1')
  }
  for (let step = 0; step < steps; step += 1) {
    await sameCall(draw.ofAccounts(), draw.one('grpc', 'json'), draw.one('root', 'root', ...users))
    await sameCall(
      draw.ofUser(),
      draw.one('grpc', 'json'),
      draw.one('reader', 'writer', ...users, '', 'forger'),
    )
  }
}

async function compareLocks(comparison: Comparison) {
  const sameCall = sameCallOf(comparison)
  const [name, value] = ['job', 'me'].map(base64)
  await sameCall(['lease/grant', { ID: 255, TTL: 3_600 }])
  const { key } = await sameCall(['lock/lock', { name, lease: 255 }])
  await sameCall(['lock/lock', { name, lease: 255 }], 'grpc')
  await sameCall(['lock/unlock', { key }], 'grpc')
  await sameCall(['election/leader', { name }])
  const { leader } = await sameCall(['election/campaign', { name, value, lease: 255 }], 'grpc')
  for (const step of ['leader', 'proclaim', 'leader', 'resign', 'proclaim', 'resign']) {
    await sameCall([`election/${step}`, { name, leader, value: name }], 'grpc')
  }
  await sameCall(['election/resign', {}])
}

const storedRuns = Object.entries<(comparison: Comparison) => Promise<void>>({
  store: (comparison) => compareStore(comparison, new RandomCalls(0), 500),
  permissions: (comparison) => comparePermissions(comparison, new RandomCalls(0), 150),
  locks: compareLocks,
})

const answersOf = (name: string) =>
  fileURLToPath(new URL(`testing/etcd-answers/${name}.jsonl`, import.meta.url))

test.for(storedRuns)('a node gives the stored answers of etcd 3.6: %s', async ([name, compare]) => {
  await compare(await withStoredAnswers(answersOf(name)))
})

describe.skipIf(!installedEtcdVersion()?.startsWith('3.6.'))(
  'compared with etcd 3.6 (needs that version of etcd)',
  { tags: 'long' },
  () => {
    test.each([
      ['raft', 1],
      ['raft', 3],
      ['multi-paxos', 3],
    ] as const)(
      'random calls to %s in a cluster of %i get the same responses and events',
      async (protocol, nodes) => {
        const draw = new RandomCalls(2 * seed + protocols.indexOf(protocol))
        await compareStore(await withEtcd(protocol, nodes), draw, scaled(300))
      },
    )

    test('random changes to users and roles give the same permissions', async () => {
      await comparePermissions(await withEtcd('raft', 1), new RandomCalls(seed), scaled(50))
    })

    test.for(storedRuns)('both servers give the stored answers: %s', async ([name, compare]) => {
      const comparison = await withEtcd('raft', 1)
      await compare(comparison)
      await expect(`${comparison.lines.join('\n')}\n`).toMatchFileSnapshot(answersOf(name))
    })
  },
)
