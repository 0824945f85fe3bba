import { decisionChecker } from '@quorate/properties/specification/decision-monitors'
import type { NodeId } from '@quorate/protocol-api'
import { Dls, type DlsMessage, type Lock } from '@quorate/protocols/dls/dls'
import { type Step, stepOf } from '@quorate/protocols/dls/phase'
import { Cluster } from '../../kit/cluster.ts'
import { bytesOf, type Value, valueIn } from '../../kit/values.ts'

const startingValues: readonly Value[] = ['A', 'A', 'B', 'B']

/** The book says "ballot" for what the paper and the code call a phase, since Paxos has phases of another kind. */
export interface ShownLock {
  readonly value: Value
  readonly ballot: number
}

/** What one node sends to the coordinator in a round, or what it is sent. */
export interface ShownMessage {
  readonly values: readonly Value[]
  /** For a lock that other nodes show, the ballot in which it was taken. */
  readonly ballot?: number
  isLate: boolean
}

const shownLock = ({ value, phase }: Lock): ShownLock => ({ value: valueIn(value), ballot: phase })
const shownValues = (values: readonly Uint8Array[]) => values.map(valueIn).sort()

/** The reader cannot delay the messages that keep the rounds in step, or those that announce a decision. */
const isAlwaysTimely = ({ kind }: DlsMessage) => ['claim', 'tick', 'decide'].includes(kind)

/** Four nodes of DLS, which advance one round at a time. */
export class DlsBallots {
  readonly cluster = new Cluster<Dls, DlsMessage>({
    nodeClass: Dls,
    nodes: startingValues.length,
    checkers: [decisionChecker('agreement')],
  })
  /** The rounds of this ballot that have begun, with each node's message. */
  rounds: { [step in Step]?: Map<NodeId, ShownMessage> } = {}
  /** The round whose messages are on their way. Undefined once the ballot is over. */
  step: Step | undefined
  /** Whether GST has come. */
  isTimely = false
  hasJustStabilised = false
  #locksBeforeRelease: ShownLock[][] = []

  constructor() {
    for (const [id, value] of startingValues.entries()) {
      const command = { kind: 'propose', value: bytesOf(value) }
      this.cluster.propose(id, command, { client: id, sequence: 1 })
    }
    // In ballot 1, the nodes only learn of each other's values.
    this.#showRound()
    this.finishBallot()
    this.advance()
  }

  get coordinator(): Dls {
    return this.cluster.node(this.cluster.node(0).coordinator)
  }

  get proposal(): Value | undefined {
    const { proposal } = this.coordinator
    return proposal && valueIn(proposal)
  }

  /** The messages that the reader can make late now, by node. */
  get pending(): ReadonlyMap<NodeId, ShownMessage> {
    return (this.step && !this.isTimely && this.rounds[this.step]) || new Map()
  }

  get ownList(): Value[] {
    const { lists, host } = this.coordinator
    return shownValues(lists.get(host.self)?.values ?? [])
  }

  get deciders(): NodeId[] {
    return this.cluster.nodes.filter((id) => this.decisionOf(id))
  }

  get haveAllDecided(): boolean {
    return this.deciders.length === this.cluster.nodes.length
  }

  decisionOf(id: NodeId): Value | undefined {
    const { decision } = this.cluster.node(id)
    return decision && valueIn(decision)
  }

  locksOf(id: NodeId): ShownLock[] {
    return this.cluster.node(id).locks.map(shownLock)
  }

  /** The value whose lock the node has released in this ballot. */
  releasedBy(id: NodeId): Value | undefined {
    const kept = this.locksOf(id).map(({ value }) => value)
    return this.#locksBeforeRelease[id]?.find(({ value }) => !kept.includes(value))?.value
  }

  stabilise(): void {
    for (const message of this.pending.values()) message.isLate = false
    this.isTimely = true
    this.hasJustStabilised = true
  }

  /** Ends the round, or begins the next ballot if this one is over. */
  advance(): void {
    const { cluster, step } = this
    if (step === undefined) {
      this.rounds = {}
      this.#locksBeforeRelease = []
      this.#beginRound()
      return
    }
    const isOutbound = step === 'lock' || step === 'release'
    cluster.deliverAll(
      ({ from, to, message }) =>
        isAlwaysTimely(message) || !this.rounds[step]?.get(isOutbound ? to : from)?.isLate,
    )
    if (step === 'acknowledge')
      this.#locksBeforeRelease = cluster.nodes.map((id) => this.locksOf(id))
    if (step === 'release' || this.haveAllDecided) this.step = undefined
    else this.#beginRound()
  }

  finishBallot(): void {
    this.hasJustStabilised = false
    do this.advance()
    while (this.step !== undefined)
  }

  #beginRound(): void {
    const { cluster } = this
    const late = cluster.drop()
    for (const id of cluster.nodes) cluster.timeout(id, 'round')
    cluster.deliverAll(({ message }) => isAlwaysTimely(message))
    for (const sent of late) cluster.hand(sent)
    this.#showRound()
  }

  #showRound(): void {
    const messages = new Map<NodeId, ShownMessage>()
    const show = (id: NodeId, values: readonly Uint8Array[], lock?: Lock) =>
      messages.set(id, {
        values: shownValues(values),
        isLate: false,
        ...(lock && { ballot: lock.phase }),
      })
    for (const { from, to, message } of this.cluster.inFlight) {
      if (message.kind === 'list') show(from, message.list.values)
      if (message.kind === 'lock') show(to, [message.lock.value])
      if (message.kind === 'acknowledge') show(from, [message.value])
      // Of the locks that a node is shown, the picture has room only for the newest.
      for (const lock of message.kind === 'release' ? message.locks : [])
        if (lock.phase > (messages.get(to)?.ballot ?? 0)) show(to, [lock.value], lock)
    }
    this.step = stepOf(this.coordinator.round)
    this.rounds[this.step] = messages
  }
}
