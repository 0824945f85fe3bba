import type { Micros, NodeId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { isBuiltOn } from '@quorate/protocols/catalogue'
import type { Eviction } from '@quorate/protocols/members/known-members'
import {
  directoryIdOf,
  type MemberIdentity,
  withDirectory,
} from '@quorate/protocols/members/member-identity'
import type { Raft } from '@quorate/protocols/raft/raft'
import { noEvent } from '../../simulation/causes.ts'
import { resetConnections } from '../../simulation/in-flight/lost-in-flight.ts'
import { Disk } from '../../simulation/node/disk.ts'
import type { SimulatedNode } from '../../simulation/node/simulated-node.ts'
import { Observers } from '../../simulation/observers.ts'
import type { Simulator } from '../../simulation/simulator.ts'
import { faultyShare } from '../plan/derived-settings.ts'
import type { Plan } from '../plan/plan.ts'
import {
  type DataDirectory,
  type MemberChecks,
  MemberProcess,
  type MemberProcessParts,
} from './member-process.ts'

const maxStepMs = 10
/** How often the leader tries to make the members that have joined voters, as in a real node. */
const reconcileMicros = 100_000
/** The mean time between two attempts to empty a member. */
const lossPaceMicros = 200_000
/** How long a member stays without its own directory. The longest exceeds the wait before a first election. */
const lossMicros = [300_000, 1_000_000, 4_000_000]
/** The service manager's pause before a start. During the longest, the peers' backoff reaches its maximum. */
const restartPauseMicros = [10_000, 100_000, 100_000, 1_500_000]
/** The length of a turn in a staggered start, in election timeouts: too short for a first write, or long enough. */
const turnTimeouts = [0.5, 3, 5]

interface Member {
  readonly host: SimulatedNode
  readonly own: DataDirectory
  process: MemberProcess | undefined
  loss: Loss | undefined
}

/** The time during which a member is without its own directory. */
interface Loss {
  readonly untilMicros: Micros
  /** The contents of its own disk. */
  readonly disk: Disk
  readonly observers: Observers
  /** The directory that it runs with instead; undefined while that is empty. */
  directory: DataDirectory | undefined
  /** When the service manager starts it; undefined unless it waits for that. */
  startMicros: Micros | undefined
  /** The peers that could reach its process at all times since that started. */
  reachedBy: Member[]
}

/**
 * Takes the data directories of initial members away. A service manager restarts each with its original flags,
 * whenever it exits, until an operator gives it its own directory back.
 *
 * If Raft has fewer `initialVoters` than nodes, the cluster has grown: the other nodes have just joined through
 * node 0, and the initial members' flags do not list them. Otherwise, a test of the unanimous start has a
 * staggered start: the members take turns on the network, and are emptied before all have met.
 */
export class EmptiedMembers {
  private readonly plan: Plan
  private readonly parts: MemberProcessParts
  private readonly members: readonly Member[]
  private readonly initialNodes: number
  private readonly stepMicros: Micros
  private readonly isStaggered: boolean
  private directories = 0
  private hasAllVoters: boolean
  private reconciliations = 0

  constructor(simulator: Simulator, plan: Plan, checks: MemberChecks) {
    const { protocol, parameters, nodes } = plan
    const isRaft = isBuiltOn(protocol, 'raft')
    const random = simulator.faultRandom.split('emptied members')
    this.plan = plan
    const newDirectoryId = () => `${this.directories++}`
    this.parts = { simulator, checks, random, absent: new Set(), newDirectoryId }
    this.initialNodes = Math.min(nodes, (isRaft && parameters.initialVoters) || nodes)
    this.hasAllVoters = this.initialNodes === nodes
    this.isStaggered = isRaft && this.hasAllVoters && checks.UnanimousStart !== undefined
    // A step must notice a restarted node before its election timer fires.
    this.stepMicros = micros(Math.min(maxStepMs, parameters.heartbeatMs ?? maxStepMs))
    const directories = this.initialDirectories()
    this.members = simulator.hosts.map((host) => {
      host.accepts = (from) => from === host.self || this.accepts(from, host.self)
      const own = directories[host.self] as DataDirectory
      return { host, own, process: undefined, loss: undefined }
    })
  }

  start(): void {
    const { simulator, random } = this.parts
    const repeat = (action: () => void, pauseMicros: () => Micros) => {
      action()
      simulator.at(simulator.nowMicros + pauseMicros(), () => repeat(action, pauseMicros))
    }
    if (this.isStaggered) this.stagger()
    repeat(this.step.bind(this), () => this.stepMicros)
    repeat(this.reconcile.bind(this), () => reconcileMicros)
    const emptyAny = () => {
      // During a staggered start, losses at this pace would leave no time to write anything.
      if (this.parts.absent.size === 0)
        this.empty(random.pick(this.members.slice(0, this.initialNodes)))
    }
    repeat(emptyAny, () => 1 + Math.round(random.exponential(lossPaceMicros)))
  }

  /** Keeps a changing minority off the network, and empties unmet ones, until all have met or the faults end. */
  private stagger(): void {
    const { simulator, random, absent } = this.parts
    const { protocol, nodes, parameters } = this.plan
    // A machine that comes up starts its process, which dials at once.
    for (const node of absent) {
      const host = simulator.hostOf(node)
      if (!host.node) continue
      host.crash()
      host.restart()
    }
    absent.clear()
    const unmet = this.members.filter(
      (member) => !this.members.every((peer) => knows(peer, member)),
    )
    if (unmet.length === 0 || simulator.nowMicros >= this.lastMicros)
      return simulator.noteFault('all nodes are on the network')
    for (let left = protocol.resilience.maximumFaulty(nodes); left > 0; left--)
      absent.add(random.pick(this.members).host.self)
    for (const node of absent) simulator.noteFault(`node ${node} is off the network`)
    if (random.bernoulli(0.5)) this.empty(random.pick(unmet))
    const turnMicros = micros(random.pick(turnTimeouts) * (parameters.electionTimeoutMs as number))
    simulator.at(Math.min(simulator.nowMicros + turnMicros, this.lastMicros), () => this.stagger())
  }

  /** When the last fault ends. */
  private get lastMicros(): Micros {
    return Math.ceil(this.plan.endMicros * faultyShare) - this.stepMicros
  }

  private step(): void {
    const { simulator } = this.parts
    for (const member of this.members) {
      const { host, loss } = member
      if (loss?.startMicros !== undefined && simulator.nowMicros >= loss.startMicros) host.restart()
      if (member.process?.node !== host.node) this.replaceProcess(member)
    }
    for (const { process } of this.members) process?.connect((node) => this.members[node]?.process)
    for (const member of this.members) {
      if (member.process?.eviction) this.exit(member, member.process.eviction)
      const { loss } = member
      if (
        loss &&
        (simulator.nowMicros >= loss.untilMicros || this.isUnreachableAlone(member, loss))
      )
        this.giveBack(member, loss)
    }
  }

  /** Follows a crash or a start of the node, which other faults may have caused. */
  private replaceProcess(member: Member): void {
    const { host, own, loss } = member
    member.process = undefined
    if (!host.node) return
    if (loss) {
      loss.directory ??= this.newDirectory(this.identityOf(host.self, this.initialNodes))
      loss.startMicros = undefined
      loss.reachedBy = this.members.filter((peer) => peer !== member)
    }
    member.process = new MemberProcess(host.node, loss?.directory ?? own, this.parts)
  }

  private exit(member: Member, why: Eviction): void {
    const { simulator, random } = this.parts
    const { host, loss } = member
    if (!loss) {
      const message = `node ${host.self} exits (${why}), although it has its own data directory`
      return simulator.observers.report('assertion', host.self, message)
    }
    simulator.noteFault(`node ${host.self} exits: ${why}`)
    host.crash()
    member.process = undefined
    // A node that has persisted nothing deletes its files, and gets another directory id at its next start.
    if (host.disk.position === 0) loss.directory = undefined
    loss.startMicros = simulator.nowMicros + random.pick(restartPauseMicros)
  }

  private empty(member: Member): void {
    const { simulator, random } = this.parts
    const { nowMicros, options, trace } = simulator
    const { lastMicros } = this
    if (nowMicros >= lastMicros || !this.mayEmpty(member)) return
    const { host } = member
    simulator.noteFault(`node ${host.self} loses its data directory`)
    host.crash()
    const disk = new Disk(options.disk, random)
    disk.become(host.disk)
    host.disk.lose()
    member.loss = {
      untilMicros: Math.min(lastMicros, nowMicros + random.pick(lossMicros)),
      disk,
      observers: host.observers,
      directory: undefined,
      startMicros: nowMicros + random.pick(restartPauseMicros),
      reachedBy: [],
    }
    // The protocol's checkers would report the empty disk itself. What matters is its effect on peers and clients.
    host.observers = new Observers([], trace, simulator)
  }

  /**
   * Directory ids protect a cluster only if the emptied members are not a majority by their flags, and if the peers
   * know the lost directory. A sole initial member is such a majority: see `isUnreachableAlone`.
   */
  private mayEmpty(member: Member): boolean {
    const { host, own, loss } = member
    if (loss || host.node === undefined) return false
    if (this.isStaggered) return this.leavesWitnesses(member)
    const { protocol, nodes } = this.plan
    const emptied = this.members.filter((member) => member.loss).length
    const maxEmptied = Math.min(
      protocol.resilience.maximumFaulty(nodes),
      Math.max(1, Math.floor(this.initialNodes / 2)),
    )
    const isKnown = own.met.size === nodes - 1
    return this.hasAllVoters && isKnown && emptied < maxEmptied
  }

  /**
   * Whether every lost directory would still be known to a member that has its own. That is all that the unanimous
   * start needs. A directory that nobody knows is replaced for good, and must not be given back.
   */
  private leavesWitnesses(next: Member): boolean {
    const lost = this.members.filter((member) => member.loss || member === next)
    const survivors = this.members.filter((member) => !lost.includes(member))
    return lost.every((member) => survivors.some((peer) => knows(peer, member)))
  }

  /**
   * Whether an emptied member is its only initial member, and no peer could reach it at all times since its start. It
   * might then found a new cluster, which nothing can prevent.
   */
  private isUnreachableAlone({ process }: Member, loss: Loss): boolean {
    if (this.initialNodes > 1 || !process) return false
    loss.reachedBy = loss.reachedBy.filter((peer) => peer.process?.reaches(process))
    return loss.reachedBy.length === 0
  }

  private giveBack(member: Member, loss: Loss): void {
    const { simulator } = this.parts
    const { host } = member
    const isKeptDown = !host.node && loss.startMicros === undefined
    simulator.noteFault(`node ${host.self} gets its data directory back`)
    host.crash()
    // Other faults of the disk may have begun or ended meanwhile.
    loss.disk.slowness = host.disk.slowness
    loss.disk.lying = host.disk.lying
    host.disk.become(loss.disk)
    host.observers = loss.observers
    member.loss = undefined
    // Otherwise messages of the emptied process could arrive on the connections of the next one.
    resetConnections(simulator, [host.self])
    if (!isKeptDown) host.restart()
    if (this.isStaggered) this.forgetOtherIds(member)
  }

  /** The peers that have met only the emptied member would refuse it for ever. The operator removes that id. */
  private forgetOtherIds({ host: { self }, own }: Member): void {
    const ownId = directoryIdOf(own.identity, self)
    for (const peer of this.members) {
      for (const directory of [peer.own, peer.loss?.directory]) {
        if (!directory || (directoryIdOf(directory.identity, self) ?? ownId) === ownId) continue
        const directories = directory.identity.directories.filter(({ node }) => node !== self)
        directory.identity = { ...directory.identity, directories }
        this.replaceProcess(peer)
      }
    }
  }

  /** Has the leader make voters of the members that have joined. */
  private reconcile(): void {
    if (this.hasAllVoters) return
    for (const { host } of this.members) {
      const raft = host.node as Raft | undefined
      if (raft?.role !== 'leader' || raft.change || raft.commitIndex < raft.configurationIndex)
        continue
      this.hasAllVoters ||= raft.configuration.voters.length === host.nodes.length && !raft.isJoint
      if (this.hasAllVoters) return
      const command = this.plan.protocol.requests.configure?.(host.nodes, [])
      // No script uses stream 0, so the reply is ignored.
      const request = { client: 0, sequence: ++this.reconciliations }
      host.arriveRequest({ command, request, sentIn: noEvent })
    }
  }

  private initialDirectories(): DataDirectory[] {
    const directories: DataDirectory[] = []
    for (let self = 0; self < this.plan.nodes; self++) {
      const identity = this.identityOf(self, Math.max(this.initialNodes, self + 1))
      const first = self >= this.initialNodes ? directories[0] : undefined
      // A node that joins gets the identity of the member that it asks.
      if (first) first.identity = { ...first.identity, table: identity.table }
      directories.push(this.newDirectory(first ? { ...first.identity, self } : identity))
    }
    return directories
  }

  /** The identity of a node in a cluster of this size, without directory ids. */
  private identityOf(self: NodeId, size: number): MemberIdentity {
    const { initialNodes: nodes } = this
    const protocol = this.plan.protocol.name
    const entries = Array.from({ length: size }, (_, node) => {
      const address = `node-${node}`
      return { node, address, firstAddress: address, role: 'voter', hasJoined: true } as const
    })
    return {
      initialCluster: { protocol, cluster: '', backup: '', nodes, voters: nodes, learners: 0 },
      self,
      directories: [],
      table: { version: size - nodes, nextNode: size, entries },
    }
  }

  private newDirectory(identity: MemberIdentity): DataDirectory {
    const id = this.parts.newDirectoryId()
    const start = identity.self < this.initialNodes ? 'waiting' : 'running'
    return { identity: withDirectory(identity, id), start, met: new Set() }
  }

  private accepts(from: NodeId, to: NodeId): boolean {
    const sender = this.members[from]?.process
    return (sender && this.members[to]?.process?.accepts(sender)) ?? false
  }
}

/** Whether a peer's own directory holds the id of a member's own. */
function knows(peer: Member, { host, own }: Member): boolean {
  return directoryIdOf(peer.own.identity, host.self) === directoryIdOf(own.identity, host.self)
}
