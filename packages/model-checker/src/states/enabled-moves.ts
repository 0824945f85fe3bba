import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { kindOf, type LocalEvent } from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { withRoom } from '../tables/with-room.ts'
import type { ActorStates } from '../world/actor-states.ts'
import type { Histories } from '../world/history.ts'
import { emptyInbox } from '../world/inboxes.ts'
import { layoutOf, type StateLayout } from '../world/state-layout.ts'
import type { BoundedEvents } from './bounded-events.ts'
import type { Guards } from './guards.ts'
import { Lockstep } from './lockstep.ts'
import {
  allFlagsWord,
  allRanksWord,
  countWord,
  endWord,
  eventWord,
  flagsWord,
  guardShift,
  headerWords,
  isConditional,
  isUnknown,
  isVisible,
  type MoveLists,
  moveWords,
  rankWord,
  stepWord,
  throws,
} from './move-lists.ts'
import type { SleepSet } from './sleep-set.ts'
import { type StepTable, visibleWord } from './step-table.ts'

/** The words of a selected move: its rank, its slot, and its offset in the lists. */
export const selectedWords = 3

/** Selects the moves that a search takes in a global state, in the order of their ranks. */
export class EnabledMoves<N extends AnyNode> {
  selected: Int32Array = new Int32Array(64 * selectedWords)
  /** The number of words of `selected` in use. */
  end = 0
  /** The number of enabled moves that the sleep set has left out. */
  skipped = 0
  /** The flags of those moves. */
  skippedFlags = 0
  readonly #setup: SearchSetup<N>
  readonly #steps: StepTable<N>
  readonly #lists: MoveLists<N>
  readonly #guards: Guards<N>
  readonly #ownEvents: BoundedEvents<N>
  readonly #lockstep: Lockstep<N> | undefined
  /** Whether some move depends on the local states of other nodes. */
  readonly #needsLocals: boolean
  readonly #locals: Int32Array
  readonly #layout: StateLayout

  constructor(
    setup: SearchSetup<N>,
    steps: StepTable<N>,
    lists: MoveLists<N>,
    guards: Guards<N>,
    ownEvents: BoundedEvents<N>,
  ) {
    this.#setup = setup
    this.#steps = steps
    this.#lists = lists
    this.#guards = guards
    this.#ownEvents = ownEvents
    this.#lockstep = setup.timing === 'lockstep' ? new Lockstep(setup.nodes) : undefined
    this.#needsLocals =
      this.#lockstep !== undefined ||
      setup.lossWithSender?.isExplored === true ||
      setup.nodes.some((_, slot) => ownEvents.restrictsCrashOf(slot))
    this.#locals = new Int32Array(setup.nodes.length)
    this.#layout = layoutOf(setup)
  }

  /**
   * Selects moves of the slots from `first` up to but excluding `stop`.
   * @param vector the state, with room for the words that `Guards` expects after it
   */
  select(vector: Int32Array, first: number, stop: number, sleepSet: SleepSet): void {
    if (this.#needsLocals) this.#readLocals(vector)
    const lists = this.#lists
    const { awakeSlots, awakeRanks } = sleepSet
    const awakeFlags = sleepSet.awakeFlags | isConditional | isUnknown | throws
    // After a visible move, another visible move sleeps only if the two commute in the history.
    const historyFlags = sleepSet.outcome < 0 ? 0 : isVisible
    let skipped = 0
    let skippedFlags = 0
    this.end = 0
    for (let slot = first; slot < stop; slot += 1) {
      const list = lists.of(slot, vector[slot] as number)
      const { words } = lists
      const ranks = awakeRanks | -((awakeSlots >> slot) & 1)
      const allFlags = words[list + allFlagsWord] as number
      const awake =
        (ranks & (words[list + allRanksWord] as number)) | (allFlags & (awakeFlags | historyFlags))
      // A list without awake moves and without guards is skipped as a whole.
      if ((awake | (allFlags >> guardShift)) === 0) {
        skipped += words[list + countWord] as number
        skippedFlags |= allFlags
        continue
      }
      const listEnd = words[list + endWord] as number
      for (let move = list + headerWords; move < listEnd; move += moveWords) {
        const flags = words[move + flagsWord] as number
        const guard = flags >> guardShift
        if (guard > 0 && !this.#guards.holds(guard, vector)) continue
        const rank = words[move + rankWord] as number
        const isAsleep =
          (((ranks >> rank) & 1) | (flags & awakeFlags)) === 0 &&
          ((flags & historyFlags) === 0 || this.#commutesInHistory(move, vector, sleepSet))
        if (isAsleep) {
          skipped += 1
          skippedFlags |= flags
        } else if ((flags & isConditional) === 0 || this.#isAllowed(slot, move)) {
          this.#insert(rank, slot, move)
        }
      }
    }
    this.skipped = skipped
    this.skippedFlags = skippedFlags
  }

  /** The bits of the ranks of the selected moves from this offset on. */
  ranksFrom(offset: number): number {
    const { selected, end } = this
    let ranks = 0
    for (let at = offset; at < end; at += selectedWords) ranks |= 1 << (selected[at] as number)
    return ranks
  }

  /** Whether a visible move and the visible move before it are known to give the same history in either order. */
  #commutesInHistory(move: number, vector: Int32Array, last: SleepSet): boolean {
    const histories = this.#setup.histories as Histories<unknown>
    const step = this.#lists.words[move + stepWord] as number
    const outcome = this.#steps.words[step + visibleWord] as number
    const after = histories.known(vector[this.#layout.historyWord] as number, outcome)
    return (
      after >= 0 && after === histories.known(histories.known(last.history, outcome), last.outcome)
    )
  }

  /** An insertion sort, since few moves are selected. Moves of equal rank keep their order. */
  #insert(rank: number, slot: number, move: number): void {
    let at = this.end
    this.end = at + selectedWords
    if (at === this.selected.length) this.selected = withRoom(this.selected, this.end)
    const { selected } = this
    for (; at > 0 && (selected[at - selectedWords] as number) > rank; at -= selectedWords) {
      selected[at] = selected[at - 3] as number
      selected[at + 1] = selected[at - 2] as number
      selected[at + 2] = selected[at - 1] as number
    }
    selected[at] = rank
    selected[at + 1] = slot
    selected[at + 2] = move
  }

  #readLocals(vector: Int32Array): void {
    const { nodes, actors } = this.#setup
    let isQuiet = true
    for (let slot = 0; slot < nodes.length; slot += 1) {
      const states = actors[slot] as ActorStates
      const local = states.localOf(vector[slot] as number)
      this.#locals[slot] = local
      vector[this.#layout.length + slot] = (nodes[slot] as ExploredNode<N>).isUp(local) ? 1 : 0
      isQuiet &&= states.inboxOf(vector[slot] as number) === emptyInbox
    }
    this.#lockstep?.selectState(this.#locals, isQuiet)
  }

  #isAllowed(slot: number, move: number): boolean {
    const event = this.#lists.words[move + eventWord] as LocalEvent
    return kindOf(event) === 'crash'
      ? this.#ownEvents.mayCrash(slot, this.#locals)
      : (this.#lockstep as Lockstep<N>).allows(slot, event)
  }
}
