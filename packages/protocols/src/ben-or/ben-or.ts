/**
 * Ben-Or's randomized consensus: protocol A of Michael Ben-Or, "Another Advantage of Free Choice:
 * Completely Asynchronous Agreement Protocols" (PODC 1983).
 *
 * Model: asynchronous, with no bound on delays and no clock. Every message between correct nodes eventually
 * arrives. Up to t of n > 2t nodes crash permanently. Each node begins with 0 or 1. Agreement and validity
 * always hold, and all decide with probability 1. That is the best possible: no deterministic protocol
 * decides in every run of this model (Fischer, Lynch and Paterson 1985).
 *
 * A round has two phases, and ends with a choice:
 *   step 1   send your value to all nodes                                     (1, r, x)
 *   step 2   of n − t reports: if more than n/2 say v, propose v; else ?     (2, r, v, D) or (2, r, ?)
 *   step 3   of n − t proposals: (a) if one is of v, make v your value
 *                                (b) if more than t are of v, decide v
 *                                (c) if none is of a value, toss a coin for your value
 *
 * No two values are both reported by more than half, so all proposals of a round are equal. If a node
 * sees more than t of them, everybody sees at least one, since all wait for n − t.
 */

import {
  bytes,
  type Infer,
  list,
  machine,
  map,
  type NodeId,
  natural,
  nodeSet,
  oneOf,
  option,
  type RequestId,
  requestId,
  struct,
  union,
  Writer,
} from '@quorate/protocol-api'

/** The value that is agreed on. */
const Bit = oneOf('0', '1')
export type Bit = Infer<typeof Bit>
export const bits: readonly Bit[] = ['0', '1']

const BenOrMessage = union({
  /** (1, r, x): in round r, the sender's value is x. */
  report: { round: natural, value: Bit },
  /**
   * (2, r, v, D): the sender has seen that more than half of all nodes reported v in round r.
   * Without a value, (2, r, ?): it has not seen that of any value.
   */
  proposal: { round: natural, value: option(Bit) },
})
export type BenOrMessage = Infer<typeof BenOrMessage>

const BenOrCommand = union({
  /** Begin with this value: the text 0 or 1. */
  propose: { value: bytes },
})
export type BenOrCommand = Infer<typeof BenOrCommand>

/** The messages received in one phase of one round: their senders, and the count for each value. */
const Tally = struct({ senders: nodeSet, zeros: natural, ones: natural })
export type Tally = Infer<typeof Tally>

const state = {
  /** r; 0 until the node is asked to propose. */
  round: natural,
  /** `stopped`: the node has decided, and the others can decide without further messages from it. */
  phase: oneOf('waiting', 'report', 'proposal', 'stopped'),
  /** x: what the node reports. */
  value: Bit,
  /** The node's proposal in this round; undefined for ? and before its proposal. */
  proposed: option(Bit),
  decided: option(Bit),
  /** The round at the end of which it decided; 0 before. */
  decidedRound: natural,
  /** The messages of this round, and those of later rounds that have come early. */
  arrived: map(natural, struct({ reports: Tally, proposals: Tally })),
  /** Clients that wait for the decision. */
  requests: list(requestId),
}

const parameters = {
  commonCoin: {
    what: '0: each node tosses its own coin (Ben-Or); 1: all nodes share a common coin (Rabin)',
    unit: 'of 0 and 1',
    initial: 0,
    minimum: 0,
    maximum: 1,
  },
  coinSeed: {
    what: 'seed of the common coin, which stands for the coins dealt in advance',
    unit: 'seed',
    initial: 1,
    minimum: 0,
    maximum: Number.MAX_SAFE_INTEGER,
    valuesToTry: [],
  },
} as const

export class BenOr extends machine({
  state,
  message: BenOrMessage,
  // Crashes are permanent, so nothing is written to disk.
  record: union({}),
  command: BenOrCommand,
  timers: [],
  parameters,
}) {
  // ── Thresholds: the only difference between the paper's two protocols. ──

  /** t: how many nodes may be faulty. */
  get faulty(): number {
    return Math.floor((this.host.nodes.length - 1) / 2)
  }

  /** n − t messages: the other t nodes may have crashed, and waiting for them might never end. */
  isEnough(tally: Tally): boolean {
    return tally.senders.size >= this.host.nodes.length - this.faulty
  }

  /** Whether a value has enough reports that no other value can have as many (step 2). */
  mayPropose(reports: number): boolean {
    return 2 * reports > this.host.nodes.length
  }

  /** Whether this many proposals of a value mean that some node may decide it (step 3a). */
  mustAdopt(proposals: number): boolean {
    return proposals > 0
  }

  /** Whether a value has enough proposals that every other node sees at least one (step 3b). */
  mayDecide(proposals: number): boolean {
    return proposals > this.faulty
  }

  // ── Event handlers. ──

  propose(command: BenOrCommand, request: RequestId): void {
    const value = bitIn(command.value)
    if (value === undefined) {
      const outcome = { kind: 'refused', reason: 'neither 0 nor 1', leader: undefined } as const
      this.host.reply(request, outcome)
      return
    }
    if (this.decided !== undefined) {
      this.answer(request, this.decided)
      return
    }
    if (!this.isWaiting(request)) this.requests.push({ ...request })
    if (this.round > 0) return
    this.value = value
    this.beginRound(1)
    this.advance()
  }

  private isWaiting({ client, sequence }: RequestId): boolean {
    return this.requests.some((known) => known.client === client && known.sequence === sequence)
  }

  receive(from: NodeId, message: BenOrMessage): void {
    if (this.phase === 'stopped' || message.round < this.round) return
    this.note(from, message)
    this.advance()
  }

  /** Messages of later rounds are buffered until their round begins, because nothing is retransmitted. */
  note(from: NodeId, message: BenOrMessage): void {
    const { reports, proposals } = this.arrivedIn(message.round)
    count(message.kind === 'report' ? reports : proposals, from, message.value)
  }

  arrivedIn(round: number): { readonly reports: Tally; readonly proposals: Tally } {
    let arrived = this.arrived.get(round)
    if (arrived === undefined) {
      const tally = (): Tally => ({ senders: new Set(), zeros: 0, ones: 0 })
      arrived = { reports: tally(), proposals: tally() }
      this.arrived.set(round, arrived)
    }
    return arrived
  }

  // ── The steps of a round. ──

  /** Advances as far as the received messages allow, which may include those of later phases. */
  advance(): void {
    for (;;) {
      switch (this.phase) {
        case 'waiting':
        case 'stopped':
          return
        case 'report': {
          const { reports } = this.arrivedIn(this.round)
          if (!this.isEnough(reports)) return
          this.endReports(reports)
          break
        }
        case 'proposal': {
          const { proposals } = this.arrivedIn(this.round)
          if (!this.isEnough(proposals)) return
          this.endRound(proposals)
          break
        }
      }
    }
  }

  /** Step 1. */
  beginRound(round: number): void {
    this.arrived.delete(this.round)
    this.round = round
    this.phase = 'report'
    this.proposed = undefined
    this.sendToAll({ kind: 'report', round, value: this.value })
  }

  /** Step 2. */
  endReports(reports: Tally): void {
    this.phase = 'proposal'
    this.proposed = bits.find((bit) => this.mayPropose(countOf(reports, bit)))
    this.sendToAll({ kind: 'proposal', round: this.round, value: this.proposed })
  }

  /** Step 3, and on to the next round. */
  endRound(proposals: Tally): void {
    if (this.decided !== undefined) {
      this.stop()
      return
    }
    const seen = bits.find((bit) => this.mustAdopt(countOf(proposals, bit)))
    this.value = seen ?? this.tossCoin()
    const decidable = bits.find((bit) => this.mayDecide(countOf(proposals, bit)))
    if (decidable !== undefined) this.decide(decidable)
    this.beginRound(this.round + 1)
  }

  tossCoin(): Bit {
    if (this.parameters.commonCoin === 1) return this.commonCoin()
    return this.host.random() < 0.5 ? '0' : '1'
  }

  /**
   * The common coin of this round (Michael O. Rabin, "Randomized Byzantine
   * Generals", FOCS 1983). There a dealer has handed out the coins beforehand, as secrets that nodes
   * open together when they need them. Here a hash replaces the dealer, and no node looks ahead.
   */
  commonCoin(): Bit {
    const writer = new Writer()
    writer.natural(this.parameters.coinSeed)
    writer.natural(this.round)
    const digest = this.host.hash(writer.finish())
    return (digest[0] as number) % 2 === 0 ? '0' : '1'
  }

  decide(value: Bit): void {
    this.decided = value
    this.decidedRound = this.round
    this.host.output({ kind: 'decided', value: bytesOf(value) })
    for (const request of this.requests) this.answer(request, value)
    this.requests = []
  }

  /**
   * In the round after a decision everybody has the decided value, so all decide in it at the latest.
   * A node that has gone through this round is no longer needed.
   */
  stop(): void {
    this.phase = 'stopped'
    this.arrived.clear()
  }

  /** Sends to every node, including this one. */
  sendToAll(message: BenOrMessage): void {
    this.broadcast(message)
    this.note(this.host.self, message)
  }

  private answer(request: RequestId, value: Bit): void {
    this.host.reply(request, { kind: 'done', result: bytesOf(value) })
  }

  // ── No timers, and no durable state. ──

  start(): void {}

  timeout(_timer: never): void {}

  apply(_record: never): void {}
}

/**
 * Counts a node's first message in this phase. Duplicates and equivocation do not add votes.
 * @param value undefined for a proposal without a value, which counts only towards the total
 */
function count(tally: Tally, from: NodeId, value: Bit | undefined): void {
  if (tally.senders.has(from)) return
  tally.senders.add(from)
  if (value === '0') tally.zeros += 1
  if (value === '1') tally.ones += 1
}

/** How many nodes sent this value. */
export function countOf(tally: Tally, value: Bit): number {
  return value === '0' ? tally.zeros : tally.ones
}

/** A bit as clients write it: one byte, the digit. */
export function bytesOf(bit: Bit): Uint8Array {
  return Uint8Array.of(bit === '0' ? 0x30 : 0x31)
}

/** The bit that a client wrote; undefined for anything else. */
export function bitIn(value: Uint8Array): Bit | undefined {
  if (value.length !== 1) return undefined
  return bits.find((bit) => bytesOf(bit)[0] === value[0])
}
