import { setTimeout as sleep } from 'node:timers/promises'
import type { Protocol } from '@quorate/protocol-api'
import { catalogue, isBuiltOn } from '@quorate/protocols/catalogue'
import { raiseRevision } from '../recovery/new-revision.ts'
import { writeNewCluster } from '../service/new-cluster.ts'
import { readSurvivor } from '../service/stopped-nodes.ts'
import { flipBit } from './bit-rot.ts'
import {
  emptyDirectory,
  flagsOfFirstMember,
  rejoin,
  restartWithoutSurvivor,
  startUntilRefused,
} from './emptied-members.ts'
import type { ProcessRound, Round } from './round.ts'

/** The faults to inject. Each one also heals, so that all nodes are running afterwards. */
export const faults = {
  async kill({ cluster: { processes }, victim, note, waitForFaultDuration }: ProcessRound) {
    note(`node ${victim} is killed`)
    await processes.kill(victim)
    await waitForFaultDuration()
    await processes.startNode(victim)
  },

  async 'kill-all'({ cluster: { processes, nodes }, note }: ProcessRound) {
    note('all nodes are killed')
    await Promise.all(nodes.map((node) => processes.kill(node)))
    await Promise.all(nodes.map((node) => processes.startNode(node)))
  },

  async restart({ cluster: { processes, nodes }, note }: ProcessRound) {
    note('the nodes are restarted one by one')
    for (const node of nodes) {
      await processes.stopNode(node)
      await processes.startNode(node)
    }
  },

  async pause({ cluster: { processes }, victim, note, waitForFaultDuration }: ProcessRound) {
    note(`node ${victim} is paused`)
    processes.signal(victim, 'SIGSTOP')
    await waitForFaultDuration()
    processes.signal(victim, 'SIGCONT')
  },

  async burst({ cluster: { processes }, bursts, victim, note, waitForFaultDuration }) {
    note(`${bursts.size} writes are sent at once, and node ${victim} is paused`)
    const stall = async () => {
      // The node first takes in a part of the burst.
      await sleep(100)
      processes.signal(victim, 'SIGSTOP')
      await waitForFaultDuration()
      processes.signal(victim, 'SIGCONT')
    }
    await Promise.all([bursts.send(), stall()])
  },

  async cut({ cluster, victim, random, note, waitForFaultDuration }: ProcessRound) {
    const others = random.shuffle(cluster.nodes.filter((node) => node !== victim))
    const side = [victim, ...others.slice(0, Math.floor((random.next() * others.length) / 2))]
    const isOneWay = random.bernoulli(0.25)
    note(`nothing ${isOneWay ? 'reaches' : 'reaches or leaves'} node ${side.join(' and ')}`)
    cluster.links.cut(
      (from, to) => side.includes(from) !== side.includes(to) && (side.includes(to) || !isOneWay),
    )
    await waitForFaultDuration()
    cluster.links.heal()
  },

  async 'full-disk'({ cluster, victim, note, waitForFaultDuration }: ProcessRound) {
    note(`the disk of node ${victim} is full`)
    cluster.command(victim, { kind: 'fill' })
    await waitForFaultDuration()
    await cluster.processes.restart(victim)
  },

  async 'torn-write'({ cluster, victim, random, note, waitForFaultDuration }: ProcessRound) {
    note(`node ${victim} loses power in the middle of a write`)
    cluster.command(victim, { kind: 'tear', share: random.next() })
    await waitForFaultDuration()
    await cluster.processes.restart(victim)
  },

  async clock({ cluster, victim, random, note, waitForFaultDuration }) {
    const maxSeconds = maxJumpSeconds(cluster.protocol)
    const offsetSeconds = random.pick([-1, 1]) * Math.min(random.pick([1, 10, 3_600]), maxSeconds)
    note(`the clock of node ${victim} jumps by ${offsetSeconds} s`)
    cluster.command(victim, { kind: 'clock', offsetSeconds })
    await waitForFaultDuration()
    cluster.command(victim, { kind: 'clock', offsetSeconds: 0 })
  },

  async 'bit-rot'(round) {
    const { cluster, victim, random, note, until } = round
    const { processes, nodes, protocol } = cluster
    // A stopped node can only be repaired by its peers, which must be a majority and able to change members.
    const isStopped = canReplaceMembers(protocol) && nodes.length >= 3 && random.bernoulli(0.5)
    if (isStopped) await processes.stopNode(victim)
    const { name, isRepaired } = flipBit(processes.directoryOf(victim), random)
    note(
      `a bit flips in the file ${name} of node ${victim}${isStopped ? ', which is stopped' : ''}`,
    )
    if (!isStopped) await until(isRepaired, `node ${victim} did not repair its file ${name}`)
    await processes.restart(victim)
    if (isStopped) await untilVoter(round)
  },

  async 'disk-loss'(round) {
    const { cluster, victim, note } = round
    note(`node ${victim} loses its disk, and is restarted with its old flags`)
    await cluster.processes.kill(victim)
    for (const flags of [[], flagsOfFirstMember(cluster, victim)]) {
      emptyDirectory(cluster, victim)
      await startUntilRefused(round, flags)
    }
    await rejoin(round)
    await untilVoter(round)
  },

  async 'lost-majority'({ cluster, victim, note }) {
    const { processes, nodes, protocol } = cluster
    note('all nodes but one lose their disks and are restarted, and the cluster is recovered')
    const kept = (await cluster.leader()) ?? victim
    await Promise.all(nodes.filter((node) => node !== kept).map((node) => processes.kill(node)))
    await processes.stopNode(kept)
    // A survivor that lags would lose acknowledged writes, as `quorate recover` warns. So the one that survives
    // is the most up-to-date node, which is nearly always the leader.
    const directories = nodes.map((node) => processes.directoryOf(node))
    const { node: survivor } = await readSurvivor(directories)
    const emptied = nodes.filter((node) => directories[node] !== survivor.directory)
    for (const node of emptied) emptyDirectory(cluster, node)
    await restartWithoutSurvivor(cluster, emptied)
    const { store, sessions } = await readSurvivor(directories, cluster.maxSessions)
    // All members need the same revision, so it is raised only once.
    const { snapshot } = raiseRevision(store.pieces(), 'auto')
    for (const id of nodes) {
      const data = processes.directoryOf(id)
      emptyDirectory(cluster, id)
      const from = { snapshot, sessions, bumpRevision: 0 }
      await writeNewCluster({ data, protocol, nodes: nodes.length, id, cluster: '', ...from })
    }
    await Promise.all(nodes.map((node) => processes.startNode(node)))
  },
} satisfies Record<string, (round: Round) => Promise<void>>

/** Waits until the victim, which has joined as a new member, serves and votes. */
async function untilVoter({ cluster, victim, until }: Round): Promise<void> {
  const client = cluster.client(1_000)
  const allVote = async () => {
    const members = await client.members().catch(() => [])
    return members.filter(({ isLearner }) => !isLearner).length === cluster.nodes.length
  }
  const own = cluster.client(1_000, [victim])
  const serves = () =>
    own.get('a').then(
      () => true,
      () => false,
    )
  await until(
    async () => (await serves()) && (await allVote()),
    `node ${victim} did not become a voter again`,
  )
}

/** A node changes the members only through Raft's class, whatever else a protocol declares. */
function canReplaceMembers(protocol: Protocol): boolean {
  return protocol.membershipOf !== undefined && !protocol.nodeRoles && isBuiltOn(protocol, 'raft')
}

/** A built-in protocol declares a limit only for reads by a lease, which a cluster does not use. */
function maxJumpSeconds(protocol: Protocol): number {
  if (catalogue.some((builtIn) => builtIn === protocol)) return Number.POSITIVE_INFINITY
  return protocol.clocks.largestJumpMicros / 1e6
}

export type FaultKind = keyof typeof faults

const chainFaultKinds = [
  'kill',
  'kill-all',
  'restart',
  'pause',
  'cut',
  'full-disk',
  'torn-write',
] as const

export type ChainFaultKind = (typeof chainFaultKinds)[number]

export function isChainFault(kind: FaultKind): kind is ChainFaultKind {
  return chainFaultKinds.some((known) => known === kind)
}

/** Windows has no signals that pause a process or stop it cleanly. */
export const faultKinds = (Object.keys(faults) as FaultKind[]).filter(
  (kind) => process.platform !== 'win32' || !['pause', 'burst', 'restart'].includes(kind),
)

/** The faults after which a cluster of this protocol can serve again. */
export function faultKindsOf(protocol: Protocol, nodes: number): FaultKind[] {
  return faultKinds.filter((kind) => unmetRequirement(kind, protocol, nodes) === undefined)
}

/** The clusters that a fault is for, if this one is not among them. */
export function unmetRequirement(
  kind: FaultKind,
  protocol: Protocol,
  nodes: number,
): string | undefined {
  if (protocol.shape === 'chain')
    return isChainFault(kind)
      ? undefined
      : `logs. The faults of a chain are ${chainFaultKinds.join(', ')}`
  if (kind === 'lost-majority' && !(protocol.storedLogOf && protocol.bootstrapRecords))
    return 'raft and multi-paxos, and other logs that declare storedLogOf and bootstrapRecords'
  const hasSessionLimit = 'maxSessions' in protocol.node.schema.parameters
  if (kind === 'burst' && (protocol.clients?.signs || !hasSessionLimit))
    return 'raft and multi-paxos, and other logs with unsigned requests and a parameter maxSessions'
  if (kind === 'clock' && maxJumpSeconds(protocol) === 0)
    return 'protocols whose clocks.largestJumpMicros is above 0'
  if (kind === 'disk-loss' && (!canReplaceMembers(protocol) || nodes < 3))
    return 'raft with at least three nodes'
  return undefined
}
