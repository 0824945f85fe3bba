// The table in docs/run/operate.md: each kind of data directory, with each way to start it.
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { freePorts } from '@quorate/operating-system/free-ports'
import type { Protocol } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import { calls, EtcdStore, encodeCall, putRequest } from '@quorate/state-machines/etcd'
import { describe, expect, onTestFinished, test } from 'vitest'
import { type NodeOptions, parseNodeOptions } from '../config/node-options.ts'
import { eventually } from '../etcd/testing/eventually.ts'
import { type Address, parseAddress } from '../network/address.ts'
import { ClusterNode } from '../node/cluster-node.ts'
import { resolveMember } from '../node/etcd-bootstrap.ts'
import { seedDataDirectory } from '../node/seed-directory.ts'
import { createReplica } from '../replica/create-replica.ts'
import { MachineStore } from '../replica/machine-store.ts'
import { pollOptions } from '../testing/library-clients.ts'
import { until } from '../testing/raw-peer.ts'
import { quickRaft } from '../testing/start-cluster.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { memberPath } from './member-identity.ts'

interface Start {
  readonly directory: string
  readonly self: string
  readonly members: readonly string[]
  readonly join: boolean
  readonly parameters: Record<string, number>
  failed(error: Error): void
  warn(message: string): void
}

interface Running {
  /** For each other voter, whether the node is connected to it. */
  peers(): boolean[]
  /** Resolves once the node has applied a put. */
  put(): Promise<unknown>
  stop(): Promise<void>
}

async function startReplica({ failed, warn, ...options }: Start): Promise<Running> {
  const replica = await createReplica({
    ...options,
    onFailure: failed,
    onEvent: ({ level, message }) => level === 'warning' && warn(message),
  })
  const peers = () => {
    const { id, voters } = replica.status()
    return voters.filter((voter) => voter.id !== id).map(({ isReachable }) => isReachable)
  }
  return { peers, put: () => replica.put('k', 'v'), stop: () => replica.close() }
}

function flagsOf({ directory, self, members, join, parameters }: Start, listens = false) {
  return parseNodeOptions([
    '--protocol=raft',
    `--data=${directory}`,
    ...(listens ? [`--listen=${self}`] : [`--id=${members.indexOf(self)}`, `--nodes=${members}`]),
    ...(join ? [`--join=${members.filter((member) => member !== self)}`] : []),
    ...Object.entries(parameters).map(([name, value]) => `--param=${name}=${value}`),
  ])
}

async function startNode(options: NodeOptions, { failed, warn }: Start): Promise<Running> {
  const node = await ClusterNode.start(options, { failed, peerWarning: warn })
  const peers = () =>
    node.members
      .list()
      .filter((member) => member.node !== node.host.self && !member.isLearner)
      .map((member) => node.transport.connected().includes(member.node))
  const put = async () => {
    const request = putRequest.encode({ key: 'k' })
    await node.clientSide.etcd?.proposer.write(encodeCall({ call: calls.put, request }))
    await node.clientSide.etcd?.proposer.barrier()
  }
  return { peers, put, stop: () => node.stop() }
}

async function startEtcd(start: Start): Promise<Running> {
  const { directory, self, members, join, warn } = start
  const named = (text: string) => ({ name: text, address: parseAddress(text) as Address })
  const { name, address } = named(self)
  const state = join ? 'existing' : 'new'
  const listed = members.map(named)
  const member = await resolveMember(
    directory,
    { name, address, isAdvertised: true, listed, state, token: '' },
    warn,
  )
  const etcd = {
    name,
    clientUrls: [],
    initialNames: new Map(),
    peerListeners: [address],
    clientListeners: [],
    metricsListeners: [],
    clientTls: undefined,
  }
  return await startNode({ ...flagsOf({ ...start, join: false }), ...member, etcd }, start)
}

const programs = {
  createReplica: startReplica,
  'quorate node --nodes': (start: Start) => startNode(flagsOf(start), start),
  'quorate node --listen': (start: Start) => startNode(flagsOf(start, start.join), start),
  'quorate etcd': startEtcd,
}
type Program = keyof typeof programs

/** Machines 0 to 2 are the standing list of members, and machine 3 is a spare. */
async function prepare(program: Program) {
  // etcd numbers its members in the order of their names.
  const addresses = (await freePorts(4)).map((port) => `127.0.0.1:${port}`).sort()
  const at = (machine: number) => addresses[machine] as string
  const folder = temporaryDirectory()
  const path = (name: string | number) => `${folder}/${name}`

  const start = async (machine: number, how: Way, options: Partial<Start> = {}) => {
    const warnings: string[] = []
    let failure: string | undefined
    const failed = ({ message }: Error) => {
      failure ??= message
    }
    const running = await programs[program]({
      directory: path(machine),
      self: at(machine),
      members: how === 'alone' ? [at(machine)] : addresses.slice(0, 3),
      join: how === 'join',
      parameters: quickRaft,
      failed,
      warn: (message) => void warnings.push(message),
      ...options,
    }).catch(failed)
    const stop = async () => await running?.stop()
    onTestFinished(stop)
    const outcome = () => {
      const peers = failure === undefined ? (running?.peers() ?? []) : []
      return failure ?? (peers.length === 0 ? 'alone' : `${peers.filter(Boolean).length} peers`)
    }
    const expectOutcome = async (expected: string | RegExp, cell?: string) => {
      const pattern = typeof expected === 'string' ? new RegExp(`^${expected}$`) : expected
      await until(() => failure !== undefined || pattern.test(outcome()))
      expect(outcome(), cell).toMatch(pattern)
    }
    return { warnings, outcome, expectOutcome, put: async () => await running?.put(), stop }
  }

  /** A join is refused while the cluster has no leader, or still believes that the old member runs. */
  const join = (machine: number, options: Partial<Start> = {}) =>
    eventually(async () => {
      const node = await start(machine, 'join', options)
      expect(node.outcome()).not.toContain('cannot join')
      return node
    })

  const startThree = async () => {
    const all = await Promise.all([start(0, 'list'), start(1, 'list'), start(2, 'list')])
    for (const node of all) await node.expectOutcome('2 peers')
    return all
  }

  /** Every way to restore or to recover ends in this call. */
  const restore = async (name: string | number, nodes = 1) => {
    const machine = { state: {}, commands: {} }
    const store = program === 'createReplica' ? new MachineStore(machine) : new EtcdStore()
    const protocol = protocolNamed('raft') as Protocol
    const target = { directory: path(name), protocol, self: nodes - 1, nodes }
    await seedDataDirectory({ ...target, snapshot: [...store.pieces()] })
  }

  const copy = (from: string | number, to: string | number) => {
    rmSync(path(to), { recursive: true, force: true })
    cpSync(path(from), path(to), { recursive: true, filter: (file) => !/\/lock[^/]*$/.test(file) })
  }
  return { at, path, start, join, startThree, restore, copy }
}

/** With itself as the only member, with the list of three, and with that list and `join`. */
const ways = ['alone', 'list', 'join'] as const
type Way = (typeof ways)[number]
type Row = readonly [string | RegExp, string | RegExp, string | RegExp]

const member = '2 peers'
const lostData = /has lost its data.* with an empty one and ('join: true'|--join|--initial)/
const addJoin = /cluster of 1, but .* to let it grow, add (--join|'join: true')/
const addPeers = /cluster of 3, but .* lists only this node.* Add its peers to (--nodes|'members')/
const twoClusters = /there would be two clusters.* start this node with an empty directory/
const listAll = /belongs to a cluster of 3, but .* list its 3 members/
const otherNumber = /belongs to node 2, but .* says 0: give each node a data directory/
const otherAddress = /belongs to node 1, but .* is the address of node 2.* its own directory/

/** What machine 2 does while machines 0 and 1 run the cluster. */
function tableOf(program: Program) {
  const table = {
    own: [listAll, member, member],
    copied: [listAll, otherAddress, otherAddress],
    restored: ['alone', addJoin, twoClusters],
    'ran alone': ['alone', addJoin, twoClusters],
    empty: [lostData, lostData, member],
    joined: [addPeers, member, member],
    'never connected': [otherNumber, lostData, member],
  } satisfies Record<string, Row>
  const differences: Record<Program, Partial<Record<keyof typeof table, Row>>> = {
    createReplica: {},
    'quorate node --nodes': {},
    'quorate node --listen': {},
    'quorate etcd': {
      own: [member, member, member],
      joined: [member, member, member],
      copied: [otherAddress, otherAddress, otherAddress],
      restored: ['alone', twoClusters, twoClusters],
      'ran alone': ['alone', twoClusters, twoClusters],
    },
  }
  return { ...table, ...differences[program] }
}

/** The node never campaigns, so a cell needs no election, however slow the machine is. */
const parameters = { electionTimeoutMs: 600_000 }

async function checkTable(program: Program): Promise<void> {
  const { path, start, join, startThree, restore, copy } = await prepare(program)
  const table = tableOf(program)
  const run = async (how: Way, name: string) =>
    await (await start(2, how, { directory: path(name), parameters })).stop()
  await run('list', 'never connected')
  await restore('restored')
  copy('restored', 'ran alone')
  await run('alone', 'ran alone')
  const [first, second, third] = await startThree()
  // A member without data would give way to a restored node that it happens to dial.
  for (const node of [first, second]) await eventually(node.put)
  await Promise.all([second.stop(), third.stop()])
  copy(1, 'copied')
  const peer = await start(1, 'list')

  for (const [kind, row] of Object.entries(table)) {
    for (const [column, how] of ways.entries()) {
      // The rows `own` and `joined` use the directory that machine 2 has last run with.
      if (kind === 'empty') rmSync(path(2), { recursive: true, force: true })
      else if (kind !== 'own' && kind !== 'joined') copy(kind, 2)
      const node = await (how === 'join' ? join(2, { parameters }) : start(2, how, { parameters }))
      const expected = row[column] as string | RegExp
      await node.expectOutcome(expected, `${program}, ${kind}, ${how}`)
      await node.stop()
      expect(peer.outcome(), `machine 1 after ${program}, ${kind}, ${how}`).toMatch(/^\d peers$/)
      // A refusal does not count as the first start of a restored directory.
      if (kind === 'restored' && expected !== 'alone')
        expect(readFileSync(memberPath(path(2)))).toEqual(readFileSync(memberPath(path(kind))))
    }
  }
}

test('each directory becomes a member, founds the cluster that was asked for, or is refused', async () => {
  await Promise.all((Object.keys(programs) as Program[]).map(checkTable))
})

describe('a cluster of one whose options name other machines', () => {
  async function ranAlone(program: Program, ...machines: number[]) {
    const prepared = await prepare(program)
    for (const machine of machines) {
      await prepared.restore(machine)
      await (await prepared.start(machine, 'alone')).stop()
    }
    return prepared
  }

  test('lets them join, and a copy from before that time is refused', async () => {
    const { start, join, copy } = await ranAlone('createReplica', 1)
    copy(1, 'old copy')
    const first = await start(1, 'join')
    expect(first.warnings).toEqual([expect.stringContaining('so this node serves without')])
    const all = [first, await join(0), await join(2)]
    for (const node of all) await node.expectOutcome(member)
    await Promise.all(all.map((node) => node.stop()))
    const restarted = await Promise.all([0, 1, 2].map((machine) => start(machine, 'join')))
    for (const node of restarted) await node.expectOutcome(member)

    await restarted[1]?.stop()
    // The restored replica is node 0, but second in the list.
    const listed = await start(1, 'list')
    await listed.expectOutcome(member)
    await listed.stop()
    copy('old copy', 1)
    expect((await start(1, 'join')).outcome()).toMatch(twoClusters)
    await (await start(1, 'alone', { parameters })).expectOutcome(lostData)
  })

  test('serves on at most one of three machines that start at the same time', async () => {
    const { start } = await ranAlone('createReplica', 0, 1, 2)
    const all = await Promise.all([0, 1, 2].map((machine) => start(machine, 'join')))
    const refused = all.filter((node) => twoClusters.test(node.outcome()))
    expect(refused.length).toBeGreaterThanOrEqual(2)
  })

  test('warns if the members of another cluster dial it', async () => {
    const { path, start, startThree, restore } = await prepare('createReplica')
    await (await startThree())[2]?.stop()
    await restore('restored')
    const restored = await start(2, 'alone', { directory: path('restored') })
    await expect
      .poll(() => restored.warnings, pollOptions)
      .toContainEqual(expect.stringContaining('a node of another cluster expects'))
  })

  test('warns of a survivor of the old cluster, and stops once that cluster has a majority', async () => {
    const { path, start, startThree, restore } = await prepare('quorate node --listen')
    const old = await startThree()
    // A member without data would give way to the restored node.
    for (const node of old) await eventually(node.put)
    await Promise.all(old.map((node) => node.stop()))
    await restore('restored')
    const restored = await start(2, 'join', { directory: path('restored') })
    await start(0, 'list')
    await expect
      .poll(() => restored.warnings, pollOptions)
      .toContainEqual(expect.stringContaining('belongs to another cluster'))
    expect(restored.outcome()).toBe('alone')
    await start(1, 'list')
    await restored.expectOutcome(twoClusters)
  })
})

test.each(['createReplica', 'quorate node --nodes'] as const)(
  'with %s, a restored member takes the final list at its first start, and never founds a second cluster',
  async (program) => {
    const { path, start, join, restore } = await prepare(program)
    await restore(1)
    const all = [await start(1, 'join'), await join(0), await join(2)]
    for (const node of all) await node.expectOutcome(member)
    await Promise.all(all.map((node) => node.stop()))
    rmSync(path(1), { recursive: true })
    expect((await start(1, 'join')).outcome()).toContain('cannot join')
  },
)

test.each([
  ['createReplica', /Restart it with all future members in 'members' and with 'join: true'/],
  ['quorate node --nodes', /Restart it with all future members in --nodes and with --join/],
] as const)(
  'with %s, a member that lists only itself refuses newcomers',
  async (program, advice) => {
    const { start, join } = await prepare(program)
    const first = await start(0, 'alone')
    await eventually(first.put)
    expect((await start(1, 'join')).outcome()).toMatch(advice)
    await first.stop()
    await start(0, 'join')
    await (await join(1)).expectOutcome('1 peers')
  },
)

test('a member of a restored cluster of three needs the whole list', async () => {
  const { path, start, restore } = await prepare('quorate node --listen')
  await restore(2, 3)
  for (const how of ['alone', 'join'] as const)
    expect((await start(2, how)).outcome()).toContain('with --id 2 and all 3 addresses in --nodes')
  const node = await start(2, 'list', { parameters: { initialVoters: 2 } })
  expect([node.outcome(), ...node.warnings]).toEqual([
    '0 peers',
    expect.stringContaining('initialVoters=2 has no effect'),
  ])
  await node.stop()
  const withList = await prepare('quorate node --nodes')
  expect((await withList.start(2, 'join', { directory: path(2) })).outcome()).toBe('0 peers')
})

test('at an address that its peers do not know, a member warns, and a second copy of it stops', async () => {
  const elsewhere = async (isRunningTwice: boolean) => {
    const { at, start, startThree, copy } = await prepare('createReplica')
    await (await startThree())[2].stop()
    copy(2, 3)
    if (isRunningTwice) await start(2, 'list')
    return await start(3, 'join', { members: [0, 1, 3].map(at) })
  }
  const [moved, second] = await Promise.all([elsewhere(false), elsewhere(true)])
  await second.expectOutcome(/belongs to node 2, which already runs at/)
  await expect
    .poll(() => moved.warnings, pollOptions)
    .toContainEqual(
      expect.stringMatching(/its peers dial it at .* in 'members', or call moveMember$/),
    )
})
