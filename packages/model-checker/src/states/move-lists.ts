import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { deliver, kindOf, type LocalEvent, localEvent, propose } from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { withRoom } from '../tables/with-room.ts'
import type { ActorStates } from '../world/actor-states.ts'
import type { BoundedEvents } from './bounded-events.ts'
import type { Guards } from './guards.ts'
import { nextWord, type StepTable, threw, visibleWord } from './step-table.ts'

/** The words at the beginning of a list. They summarize its moves, so that a search can skip all of them at once. */
export const endWord = 0
export const countWord = 1
/** One bit for the rank of each move, as in a `SleepSet`. */
export const allRanksWord = 2
export const allFlagsWord = 3
export const headerWords = 4

/** The words of a move. */
export const rankWord = 0
export const flagsWord = 1
/** The actor state after the move; negative until the move is first taken. */
export const actorWord = 2
/** The offset of the outcome in the `StepTable`; negative if no node takes a step. */
export const stepWord = 3
/** For a fault of a link, this is the delivery of its envelope. */
export const eventWord = 4
export const moveWords = 5

/** The flags of a move. Its guard is in the bits above them. */
export const isVisible = 1
/** A delivery or a sync that completes. A state without such a move is quiescent. */
export const makesProgress = 2
/** Whether the move is possible depends on the local states of other nodes, and no guard can express how. */
export const isConditional = 4
/** The step has not been run, so the move stands for all its outcomes. */
export const isUnknown = 8
export const throws = 16
export const loses = 32
export const duplicates = 64
export const losesWithSender = 128
export const crashes = 256
export const guardShift = 9

/**
 * A state's moves are taken in the order of their ranks: deliveries with the oldest messages first, internal events,
 * commands, clients' requests, and faults of links. Of several shortest counterexamples, a search therefore finds the
 * one that is closest to an ordinary run. The kinds begin at different bits of a `SleepSet`.
 */
const ranksPerKind = 2 ** 27
export const firstInternalRank = ranksPerKind + 22
const firstCommandRank = 2 * ranksPerKind + 16
export const requestRank = 3 * ranksPerKind
const firstFaultRank = 4 * ranksPerKind
const firstLossWithSenderRank = 5 * ranksPerKind
/** The ids of ordered links are negative. */
const rankOfFirstEnvelope = 2 ** 24

/**
 * Lists the moves of each actor state once: all that may happen to a node or to its inbox, without the steps that change
 * nothing. At a list's offset is its header, followed by its moves.
 */
export class MoveLists<N extends AnyNode> {
  words: Int32Array = new Int32Array(1024)
  #end = 1
  readonly #setup: SearchSetup<N>
  readonly #steps: StepTable<N>
  readonly #guards: Guards<N>
  readonly #ownEvents: BoundedEvents<N>
  readonly #slots: number
  /** By actor state and slot: the offset of the list, or 0. */
  #offsets: Int32Array = new Int32Array(1024)

  constructor(
    setup: SearchSetup<N>,
    steps: StepTable<N>,
    guards: Guards<N>,
    ownEvents: BoundedEvents<N>,
  ) {
    this.#setup = setup
    this.#steps = steps
    this.#guards = guards
    this.#ownEvents = ownEvents
    this.#slots = setup.nodes.length
  }

  get bytes(): number {
    return this.#offsets.byteLength + this.words.byteLength
  }

  /** The number of words in use. */
  get length(): number {
    return this.#end
  }

  clear(): void {
    this.#end = 1
    this.#offsets.fill(0)
  }

  /** The offset of an actor state's list. */
  of(slot: number, actor: number): number {
    const index = actor * this.#slots + slot
    const known = index < this.#offsets.length ? (this.#offsets[index] as number) : 0
    return known > 0 ? known : this.#list(slot, actor)
  }

  /**
   * Runs the step of a move that is unknown, and returns the offset of a list of its outcomes. The actor state's moves
   * are listed again when they are next needed.
   */
  resolve(slot: number, actor: number, move: number): number {
    const event = this.words[move + eventWord] as LocalEvent
    const flags = (this.words[move + flagsWord] as number) & ~isUnknown
    const local = (this.#setup.actors[slot] as ActorStates).localOf(actor)
    this.#offsets[actor * this.#slots + slot] = 0
    const step = this.#steps.find(slot, local, event)
    return this.#scratchList(step, this.words[move + rankWord] as number, flags, event)
  }

  /** Like `resolve`, for a client's request. What a client may send depends on the history, so no list has it. */
  ofRequest(slot: number, local: number, event: LocalEvent): number {
    const step = this.#steps.find(slot, local, event)
    return this.#scratchList(step, requestRank, 0, event)
  }

  /** The next list overwrites this one. */
  #scratchList(step: number, rank: number, flags: number, event: LocalEvent): number {
    const offset = this.#begin()
    this.#addOutcomes(step, rank, flags, event)
    this.#summarize(offset)
    this.#end = offset
    return offset
  }

  #list(slot: number, actor: number): number {
    const actors = this.#setup.actors[slot] as ActorStates
    const local = actors.localOf(actor)
    const offset = this.#begin()
    const envelopes = actors.envelopesOf(actor)
    this.#addDeliveries(slot, local, envelopes)
    if (this.#ownEvents.exist) this.#addInternalEvents(slot, local)
    this.#addCommands(slot, local)
    this.#addLinkFaults(envelopes)
    this.#summarize(offset)
    const index = actor * this.#slots + slot
    this.#offsets = withRoom(this.#offsets, index + 1)
    this.#offsets[index] = offset
    return offset
  }

  #addDeliveries(slot: number, local: number, envelopes: Int32Array): void {
    const { nodes, ignored } = this.#setup
    const isUp = (nodes[slot] as ExploredNode<N>).isUp(local)
    if (!isUp && ignored === 'kept') return
    let previous = -1
    for (let i = 0; i < envelopes.length; i += 1) {
      const rank = this.#rankOf(envelopes[i] as number)
      if (rank === previous) continue
      previous = rank
      const event = localEvent(deliver, envelopes[i] as number)
      if (isUp) this.#addStep(slot, local, event, rank, 0)
      else this.#add(rank, makesProgress, -1, event)
    }
  }

  #addInternalEvents(slot: number, local: number): void {
    const ownEvents = this.#ownEvents
    for (const event of ownEvents.of(slot, local)) {
      const guard = this.#guards.ofBudget(ownEvents.budgetOf(slot, event))
      const kind = kindOf(event)
      const dependsOnOthers =
        (kind === 'timeout' && this.#setup.timing === 'lockstep') ||
        (kind === 'crash' && ownEvents.restrictsCrashOf(slot))
      const flags =
        (guard << guardShift) |
        (dependsOnOthers ? isConditional : 0) |
        (kind === 'crash' ? crashes : 0)
      this.#addStep(slot, local, event, firstInternalRank + slot, flags)
    }
  }

  #addCommands(slot: number, local: number): void {
    const { nodes, commands, twins, world } = this.#setup
    if (commands.length === 0 || !nodes[slot]?.isUp(local)) return
    for (const [command, { node, copy }] of commands.entries()) {
      const isAsked =
        node === undefined
          ? world.serves(twins.nodeAt(slot), command)
          : slot === (copy === 'second' ? twins.secondOf(node) : node)
      if (!isAsked) continue
      const rank = firstCommandRank + command * nodes.length + slot
      const flags = this.#guards.ofCommand(command) << guardShift
      this.#addStep(slot, local, localEvent(propose, command), rank, flags)
    }
  }

  /** A crash loses the newest message of a link. Repeating that loses any suffix of the link. */
  #addLinkFaults(envelopes: Int32Array): void {
    const { budgets, lossWithSender, world } = this.#setup
    const { losses, duplications } = budgets
    if (losses.limit === 0 && duplications.limit === 0 && !lossWithSender?.isExplored) return
    const guards = this.#guards
    for (let i = 0; i < envelopes.length; i += 1) {
      const envelope = envelopes[i] as number
      const rank = this.#rankOf(envelope)
      const event = localEvent(deliver, envelope)
      const isOldest = i === 0 || this.#rankOf(envelopes[i - 1] as number) !== rank
      const isNewest =
        i + 1 === envelopes.length || this.#rankOf(envelopes[i + 1] as number) !== rank
      if (isOldest && losses.limit > 0) {
        this.#add(firstFaultRank + rank, loses | (guards.ofBudget(losses) << guardShift), -1, event)
      }
      if (isOldest && duplications.limit > 0) {
        const guard = guards.ofBudget(duplications)
        this.#add(firstFaultRank + rank, duplicates | (guard << guardShift), -1, event)
      }
      if (isNewest && lossWithSender?.isExplored) {
        const guard = guards.ofSenderDown(world.envelopes.from(envelope))
        this.#add(
          firstLossWithSenderRank + rank,
          losesWithSender | (guard << guardShift),
          -1,
          event,
        )
      }
    }
  }

  /** Equal for the envelopes of one link. */
  #rankOf(envelope: number): number {
    return rankOfFirstEnvelope + this.#setup.world.links.of(envelope)
  }

  /** A step is not run before a search takes it, since the bounds may never allow it. */
  #addStep(slot: number, local: number, event: LocalEvent, rank: number, flags: number): void {
    const step = this.#steps.known(slot, local, event)
    if (step < 0) this.#add(rank, flags | isUnknown, -1, event)
    else this.#addOutcomes(step, rank, flags, event)
  }

  #addOutcomes(step: number, rank: number, flags: number, event: LocalEvent): void {
    const { words } = this.#steps
    let outcome = step + 1
    for (let left = words[step] as number; left > 0; left -= 1) {
      const progress = rank < firstInternalRank || kindOf(event) === 'sync' ? makesProgress : 0
      const visible = (words[outcome + visibleWord] as number) >= 0 ? isVisible : 0
      const own = words[outcome + nextWord] === threw ? throws : progress | visible
      this.#add(rank, flags | own, outcome, event)
      outcome = this.#steps.after(outcome)
    }
  }

  #begin(): number {
    this.#end += headerWords
    this.words = withRoom(this.words, this.#end)
    return this.#end - headerWords
  }

  #summarize(list: number): void {
    const { words } = this
    let ranks = 0
    let flags = 0
    for (let move = list + headerWords; move < this.#end; move += moveWords) {
      ranks |= 1 << (words[move + rankWord] as number)
      flags |= words[move + flagsWord] as number
    }
    words[list + endWord] = this.#end
    words[list + countWord] = (this.#end - list - headerWords) / moveWords
    words[list + allRanksWord] = ranks
    words[list + allFlagsWord] = flags
  }

  #add(rank: number, flags: number, step: number, event: LocalEvent): void {
    const at = this.#end
    this.#end += moveWords
    const words = withRoom(this.words, this.#end)
    words[at + rankWord] = rank
    words[at + flagsWord] = flags
    words[at + actorWord] = -1
    words[at + stepWord] = step
    words[at + eventWord] = event
    this.words = words
  }
}
