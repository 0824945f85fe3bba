import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, type LocalEvent } from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { PackedVectors } from '../tables/packed-vectors.ts'
import type { ActorStates } from '../world/actor-states.ts'
import type { GlobalClock } from '../world/global-clock.ts'
import type { Histories } from '../world/history.ts'
import { duplication, removal, withdrawal } from '../world/inboxes.ts'
import { layoutOf } from '../world/state-layout.ts'
import type { Guards } from './guards.ts'
import {
  actorWord,
  crashes,
  duplicates,
  eventWord,
  firstInternalRank,
  flagsWord,
  guardShift,
  isConditional,
  isVisible,
  loses,
  losesWithSender,
  type MoveLists,
  rankWord,
  requestRank,
  stepWord,
} from './move-lists.ts'
import { awakeSlotBits, emptySleepSet, type SleepSet } from './sleep-set.ts'
import {
  envelopesWord,
  nextWord,
  outcomeWord,
  type StepTable,
  sentWord,
  visibleWord,
} from './step-table.ts'

/** Builds the state after a move: a packed copy of the state before it, in which a few elements are replaced. */
export class Successors<N extends AnyNode> {
  /** The sleep set that a breadth-first search gives the last successor. */
  readonly sleepSet: SleepSet = { ...emptySleepSet }
  readonly #setup: SearchSetup<N>
  readonly #vectors: PackedVectors
  readonly #steps: StepTable<N>
  readonly #lists: MoveLists<N>
  readonly #guards: Guards<N>
  readonly #historyWord: number
  /**
   * A state with an excluded history is not expanded, so the other path to a successor may not exist if the skipped
   * move is visible.
   */
  readonly #alwaysAwakeFlags: number
  /** All bits are set if a move may change other nodes than its own, or if there are more slots than bits. */
  readonly #alwaysAwakeSlots: number
  readonly #scratch: Int32Array

  constructor(
    setup: SearchSetup<N>,
    vectors: PackedVectors,
    steps: StepTable<N>,
    lists: MoveLists<N>,
    guards: Guards<N>,
  ) {
    this.#setup = setup
    this.#vectors = vectors
    this.#steps = steps
    this.#lists = lists
    this.#guards = guards
    this.#historyWord = layoutOf(setup).historyWord
    this.#alwaysAwakeFlags = setup.histories?.mayExclude ? isVisible : 0
    this.#alwaysAwakeSlots =
      setup.globalClock || setup.symmetry || setup.nodes.length > awakeSlotBits ? -1 : 0
    this.#scratch = new Int32Array(vectors.elements)
  }

  /**
   * Appends the successor to the vectors.
   * @param vector the vector of `state`, unpacked
   */
  append(state: number, vector: Int32Array, slot: number, move: number): void {
    const vectors = this.#vectors
    const { words } = this.#lists
    const flags = words[move + flagsWord] as number
    const step = words[move + stepWord] as number
    if ((words[move + actorWord] as number) < 0)
      words[move + actorWord] = this.#actorAfter(slot, vector[slot] as number, move)
    vectors.pushCopy(state)
    vectors.setLast(slot, words[move + actorWord] as number)
    const isSending = step >= 0 && (this.#steps.words[step + sentWord] as number) > 0
    const awakeRanks = isSending ? this.#send(step) : 0
    let awakeSlots = 1 << slot
    const { sleepSet } = this
    sleepSet.outcome = -1
    if (flags & isVisible) this.#recordInHistory(vector, slot, move)
    if (flags >> guardShift > 0) awakeSlots |= this.#useGuard(vector, move)
    const { globalClock, symmetry } = this.#setup
    if (globalClock && step >= 0) this.#advanceClocks(globalClock, vector, slot)
    if (symmetry) this.#replaceByRepresentative()
    sleepSet.awakeRanks = awakeRanks
    sleepSet.awakeSlots = flags & isConditional ? -1 : awakeSlots | this.#alwaysAwakeSlots
    // After a crash, the messages that the node has sent may be lost.
    const enabledFlags = flags & crashes ? losesWithSender : 0
    // A visible move may change what a client is allowed to send.
    const isRequest = words[move + rankWord] === requestRank
    sleepSet.awakeFlags = enabledFlags | (isRequest ? isVisible : 0) | this.#alwaysAwakeFlags
  }

  /** The actor state after a move, before any message that the node sends to itself. */
  #actorAfter(slot: number, actor: number, move: number): number {
    const { actors, inboxes, world } = this.#setup
    const states = actors[slot] as ActorStates
    const { words } = this.#lists
    const flags = words[move + flagsWord] as number
    const step = words[move + stepWord] as number
    const local = step < 0 ? states.localOf(actor) : (this.#steps.words[step + nextWord] as number)
    const inbox = states.inboxOf(actor)
    const isOwnEvent = step >= 0 && (words[move + rankWord] as number) >= firstInternalRank
    if (isOwnEvent) return states.intern(local, inbox)
    if (flags & loses) world.faults.add('loss')
    if (flags & duplicates) world.faults.add('duplication')
    if (flags & losesWithSender) world.faults.add('lostWithSender')
    const change = flags & duplicates ? duplication : flags & losesWithSender ? withdrawal : removal
    const envelope = argumentOf(words[move + eventWord] as LocalEvent)
    return states.intern(local, inboxes.after(inbox, change, envelope))
  }

  /** Puts the envelopes of a step into their inboxes. Returns the bits of the ranks of the moves that concern them. */
  #send(step: number): number {
    const vectors = this.#vectors
    const { actors, world } = this.#setup
    const { words } = this.#steps
    const stop = this.#steps.after(step)
    let changed = 0
    for (let at = step + envelopesWord; at < stop; at += 2) {
      const to = words[at] as number
      const before = vectors.get(vectors.length - 1, to)
      const after = (actors[to] as ActorStates).withEnvelope(before, words[at + 1] as number)
      if (after === before) continue
      vectors.setLast(to, after)
      changed |= 1 << world.links.of(words[at + 1] as number)
    }
    return changed
  }

  #recordInHistory(vector: Int32Array, slot: number, move: number): void {
    const histories = this.#setup.histories as Histories<unknown>
    const { words } = this.#lists
    const { words: steps, outcomes } = this.#steps
    const step = words[move + stepWord] as number
    const before = vector[this.#historyWord] as number
    this.sleepSet.outcome = steps[step + visibleWord] as number
    this.sleepSet.history = before
    let after = histories.known(before, this.sleepSet.outcome)
    if (after < 0) {
      const { self } = this.#setup.nodes[slot] as ExploredNode<N>
      const isDelivery = (words[move + rankWord] as number) < firstInternalRank
      const envelope = isDelivery ? argumentOf(words[move + eventWord] as LocalEvent) : -1
      const outcome = outcomes[steps[step + outcomeWord] as number] as StepOutcome
      after = histories.after(before, self, envelope, outcome)
    }
    this.#vectors.setLast(this.#historyWord, after)
  }

  /** Uses up the bound or the command of a move. Returns one bit for each slot whose moves could disable it. */
  #useGuard(vector: Int32Array, move: number): number {
    const { words } = this.#lists
    const flags = words[move + flagsWord] as number
    // The sender could restart.
    if (flags & losesWithSender)
      return 1 << this.#setup.world.envelopes.from(argumentOf(words[move + eventWord] as number))
    const guard = flags >> guardShift
    const word = this.#guards.wordOf(guard)
    this.#vectors.setLast(word, (vector[word] as number) + this.#guards.incrementOf(guard))
    return 0
  }

  #advanceClocks(globalClock: GlobalClock, before: Int32Array, moved: number): void {
    const { nodes, actors } = this.#setup
    const vectors = this.#vectors
    const last = vectors.length - 1
    const locals = this.#scratch
    for (let slot = 0; slot < actors.length; slot += 1)
      locals[slot] = (actors[slot] as ActorStates).localOf(vectors.get(last, slot))
    const localBefore = (actors[moved] as ActorStates).localOf(before[moved] as number)
    if (!globalClock.advance(nodes, locals, moved, localBefore)) return
    for (const [slot, states] of actors.entries()) {
      const inbox = states.inboxOf(vectors.get(last, slot))
      vectors.setLast(slot, states.intern(locals[slot] as number, inbox))
    }
  }

  #replaceByRepresentative(): void {
    const vectors = this.#vectors
    vectors.read(vectors.length - 1, this.#scratch)
    if (!this.#setup.symmetry?.canonise(this.#scratch)) return
    vectors.length -= 1
    vectors.push(this.#scratch)
  }
}
