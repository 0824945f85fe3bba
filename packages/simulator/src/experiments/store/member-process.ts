import type { Random } from '@quorate/primitives/random'
import type { AnyNode, Micros, NodeId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import { isBuiltOn } from '@quorate/protocols/catalogue'
import type { FirstElection } from '@quorate/protocols/members/first-election'
import type { Eviction, KnownMembers } from '@quorate/protocols/members/known-members'
import { isEvicted, type MemberIdentity } from '@quorate/protocols/members/member-identity'
import { RedialBackoff } from '@quorate/protocols/members/redial-backoff'
import type { StartState, UnanimousStart } from '@quorate/protocols/members/unanimous-start'
import type { Raft } from '@quorate/protocols/raft/raft'
import type { Simulator } from '../../simulation/simulator.ts'

/** The classes that decide whether a member may run. A planted bug replaces them. */
export interface MemberChecks {
  readonly KnownMembers: typeof KnownMembers
  readonly FirstElection: typeof FirstElection
  /** If it is set, members are also emptied before all have met. */
  readonly UnanimousStart?: typeof UnanimousStart
}

/** What a data directory holds besides the simulated disk. */
export interface DataDirectory {
  identity: MemberIdentity
  start: StartState
  /** The peers that have completed a handshake with it. Only fault injection reads this. */
  readonly met: Set<NodeId>
}

export interface MemberProcessParts {
  readonly simulator: Simulator
  readonly checks: MemberChecks
  readonly random: Random
  /** The members whose machines are off the network. */
  readonly absent: Set<NodeId>
  newDirectoryId(): string
}

/** A connection that carries messages to one peer, as `OutgoingLink` does in a real node. */
interface Link {
  /** The process at the other end; undefined while the link is closed. */
  peer: MemberProcess | undefined
  /** The identity that was last sent on it. */
  announced: MemberIdentity | undefined
  dialMicros: Micros
  readonly backoff: RedialBackoff
}

/**
 * One incarnation of a member, with a model of its peer connections. A handshake takes no time, and needs only that
 * both nodes run and that the network is not cut between them. All decisions are made by the code of real nodes.
 */
export class MemberProcess {
  readonly node: AnyNode
  /** Set when the process must exit. */
  eviction: Eviction | undefined
  private readonly self: NodeId
  private readonly directory: DataDirectory
  private readonly parts: MemberProcessParts
  private readonly known: KnownMembers
  private readonly firstElection: FirstElection | undefined
  private readonly start: UnanimousStart | undefined
  private readonly links: Link[]

  constructor(node: AnyNode, directory: DataDirectory, parts: MemberProcessParts) {
    const { simulator, checks, newDirectoryId } = parts
    const { identity } = directory
    this.node = node
    this.self = identity.self
    this.directory = directory
    this.parts = parts
    this.eviction = isEvicted(identity) ? 'lost' : undefined
    const events = {
      changed: (next: MemberIdentity) => {
        directory.identity = next
      },
      evicted: (why: Eviction) => {
        this.eviction ??= why
      },
      // The answer matters only if a peer has moved or was restored, which is not simulated.
      hasData: () => true,
    }
    this.known = new checks.KnownMembers(identity, events, newDirectoryId)
    if (isBuiltOn(simulator.options, 'raft')) {
      this.firstElection = new checks.FirstElection(
        node as Raft,
        simulator.hostOf(this.self),
        this.known,
      )
      this.firstElection.schedule()
    }
    const saveStart = (state: StartState) => {
      directory.start = state
    }
    this.start =
      checks.UnanimousStart && new checks.UnanimousStart(this.known, directory.start, saveStart)
    this.links = simulator.hosts.map(() => ({
      peer: undefined,
      announced: undefined,
      dialMicros: simulator.nowMicros,
      backoff: new RedialBackoff(),
    }))
  }

  /** Whether a message of this peer is delivered. */
  accepts(peer: MemberProcess): boolean {
    const isLinked = this.isOnline && peer.isOnline && peer.linkTo(this.self).peer === this
    if (!isLinked || peer.start?.isWaiting) return false
    // A real peer reports that all have met before it sends its first message.
    this.start?.update(peer.start?.haveAllMet)
    return !this.start?.isWaiting
  }

  /** Whether a handshake with this process is possible now. */
  reaches(peer: MemberProcess): boolean {
    const { network } = this.parts.simulator
    const isCut =
      !network.connected(this.self, peer.self) || !network.connected(peer.self, this.self)
    return this.isResponsive && peer.isResponsive && !isCut
  }

  /** Dials the members of its table when that is due, and announces its identity if that has changed. */
  connect(processOf: (node: NodeId) => MemberProcess | undefined): void {
    for (const { node } of this.known.identity.table.entries) {
      if (node === this.self || !this.isResponsive) continue
      const link = this.linkTo(node)
      const peer = processOf(node)
      if (link.peer === undefined) this.dialIfDue(link, peer)
      else if (link.peer !== peer) this.close(link)
      else if (link.announced !== this.known.identity && this.reaches(peer))
        this.announce(link, peer)
    }
    if (this.isResponsive) this.start?.update()
  }

  private dialIfDue(link: Link, peer: MemberProcess | undefined): void {
    const { nowMicros } = this.parts.simulator
    if (nowMicros < link.dialMicros) return
    if (!peer || !this.reaches(peer) || !this.handshake(peer)) return this.close(link)
    link.peer = peer
    link.announced = this.known.identity
    link.backoff.reset()
    this.directory.met.add(peer.self)
    peer.directory.met.add(this.self)
    // A node that is dialled skips its own backoff.
    peer.linkTo(this.self).dialMicros = nowMicros
  }

  /** Exchanges `hello`, `welcome` and `proof`, and returns whether both ends accept. */
  private handshake(peer: MemberProcess): boolean {
    const { known, self } = this
    if (peer.firstElection?.isForbiddenBy(known.identity.initialCluster.cluster))
      peer.eviction ??= 'address taken'
    const isUnknown = peer.known.standingOf(self) === 'unknown'
    const welcome = isUnknown ? peer.known.identityWithoutIds : peer.known.identity
    const refusal =
      known.checkPeer(peer.self, welcome, true) ?? peer.known.checkPeer(self, known.identity, false)
    return refusal === undefined
  }

  private announce(link: Link, peer: MemberProcess): void {
    link.announced = this.known.identity
    if (peer.known.checkPeer(this.self, link.announced, false) === undefined) return
    this.close(link)
    peer.close(peer.linkTo(this.self))
  }

  private close(link: Link): void {
    const { simulator, random } = this.parts
    link.peer = undefined
    link.dialMicros = simulator.nowMicros + micros(link.backoff.nextPauseMs(random.next()))
  }

  private linkTo(node: NodeId): Link {
    return this.links[node] as Link
  }

  private get isOnline(): boolean {
    const { simulator, absent } = this.parts
    const isRunning = this.eviction === undefined && simulator.hostOf(this.self).node === this.node
    return isRunning && !absent.has(this.self)
  }

  private get isResponsive(): boolean {
    return this.isOnline && !this.parts.simulator.hostOf(this.self).paused
  }
}
