import type { LocalEvent } from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { LinkFault } from '../states/step-view.ts'

/** An event of the node in a slot. */
export interface Move {
  readonly slot: number
  readonly event: LocalEvent
  /** Which of the step's outcomes, if it draws random numbers. */
  readonly choice: number
  /** For the delivery of a lie: how it differs from a true message. */
  readonly lie: string | undefined
  /** Set if the event's message is not delivered, but lost or duplicated. */
  readonly fault?: LinkFault
}

/** A move that was made. Runs share the moves that they have in common. */
export interface MadeMove extends Move {
  readonly outcome: StepOutcome
  readonly before: MadeMove | undefined
}

/** An envelope with the slot that sent it, which tells the copies of a twin apart. */
export type Packet = number

const slotBits = 5
/** Sets of slots are the bits of an integer. */
export const maxSlots = 30

export const packetOf = (envelope: number, sender: number): Packet =>
  (envelope << slotBits) | sender
export const envelopeOf = (packet: Packet): number => packet >> slotBits
export const senderOf = (packet: Packet): number => packet & ((1 << slotBits) - 1)

/** Stands in `Run.pending` for a packet that has been delivered. */
export const delivered = -1

/** A path through the state space, and the state at its end. It is cheap to copy. */
export class Run {
  /** The local state in each slot. */
  locals: number[] = []
  /** The packets in flight that the run may still deliver, oldest first. */
  pending: Packet[] = []
  history = 0
  /** How much of each bound is used, by the word of its budget. */
  used: number[] = []
  lies = 0
  /** The membership changes and the repeats among its requests, if the world does not list them. */
  changes = 0
  repeats = 0
  /** A bit for each command that was submitted. */
  submitted = 0
  /** A bit for each correct node that has decided since it started. */
  deciders = 0
  /** A hash of the first value that a correct node decided or committed; 0 if there is none. */
  decision = 0
  /** The node that did so; −1 if there is none. */
  firstDecider = -1
  /** For a log: the index of that entry, and a bit for each correct node that has committed it. */
  decisionIndex = 0
  committers = 0
  /** The highest index at which a correct node has committed a request. */
  committed = 0
  /** The same for any entry. */
  highestIndex = 0
  /** A bit for each client whose request is done. */
  answered = 0
  /** A bit for each slot that the last partition within a view has let complete its phase. */
  informed = 0
  hasTimedOut = false
  /** A bit for each node that has crashed. */
  crashed = 0
  /** The number of timeouts, faults and requests. The search prefers cheap runs. */
  cost = 0
  depth = 0
  /** Set at a bound, or outside the state constraint. */
  isOver = false
  last: MadeMove | undefined = undefined

  copy(): Run {
    const copy = new Run()
    copy.locals = this.locals.slice()
    copy.pending = this.pending.filter((packet) => packet !== delivered)
    copy.history = this.history
    copy.used = this.used.slice()
    copy.lies = this.lies
    copy.changes = this.changes
    copy.repeats = this.repeats
    copy.submitted = this.submitted
    copy.deciders = this.deciders
    copy.decision = this.decision
    copy.firstDecider = this.firstDecider
    copy.decisionIndex = this.decisionIndex
    copy.committers = this.committers
    copy.committed = this.committed
    copy.highestIndex = this.highestIndex
    copy.answered = this.answered
    copy.informed = this.informed
    copy.hasTimedOut = this.hasTimedOut
    copy.crashed = this.crashed
    copy.cost = this.cost
    copy.depth = this.depth
    copy.isOver = this.isOver
    copy.last = this.last
    return copy
  }

  /** The moves from the initial state on. */
  moves(): MadeMove[] {
    const moves: MadeMove[] = []
    for (let move = this.last; move; move = move.before) moves.push(move)
    return moves.reverse()
  }
}
