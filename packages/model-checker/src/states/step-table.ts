import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, kindOf, type LocalEvent } from '../node/local-event.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { PairTable } from '../tables/pair-table.ts'
import { withRoom } from '../tables/with-room.ts'
import { isTransition } from './is-transition.ts'
import { Recipients } from './recipients.ts'

/** Stands for the next state if the protocol threw. */
export const threw = -1

/** The words of an outcome, counted from its first. The envelopes come last. */
export const outcomeWord = 0
export const nextWord = 1
export const visibleWord = 2
export const sentWord = 3
export const envelopesWord = 4

/**
 * The known steps of the nodes, packed into integers because the search reads them constantly. At a step's offset is
 * the number of its outcomes that are transitions, followed for each of them by:
 * - its index in `outcomes`
 * - the node's next local state, or `threw`
 * - its `number` if it is visible (may change a history), else −1
 * - the number of envelopes sent, and then for each the slot that receives it and its id
 */
export class StepTable<N extends AnyNode> {
  words: Int32Array = new Int32Array(1024)
  readonly outcomes: StepOutcome[] = []
  #end = 0
  readonly #setup: SearchSetup<N>
  readonly #recipients: Recipients
  /** By slot: maps a local state and an event to the offset of the step. */
  readonly #offsets: readonly PairTable[]

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    this.#recipients = new Recipients(setup)
    this.#offsets = setup.nodes.map(() => new PairTable())
  }

  /** The offset of a step; negative if it has not been run. */
  known(slot: number, local: number, event: LocalEvent): number {
    return (this.#offsets[slot] as PairTable).get(local, event)
  }

  /** The offset of a step, which is run if it is not known. */
  find(slot: number, local: number, event: LocalEvent): number {
    const known = this.known(slot, local, event)
    return known >= 0 ? known : this.#run(slot, local, event)
  }

  /** The offset of the outcome that follows the one at this offset. */
  after(outcome: number): number {
    return outcome + envelopesWord + 2 * (this.words[outcome + sentWord] as number)
  }

  #run(slot: number, local: number, event: LocalEvent): number {
    const { nodes, histories, network, world, byzantine } = this.#setup
    const node = nodes[slot] as ExploredNode<N>
    const envelope = kindOf(event) === 'deliver' ? argumentOf(event) : -1
    // On a set network the message stays in flight, so the search delivers it again.
    if (network === 'set' && envelope >= 0) world.faults.add('duplication')
    // Properties do not apply to Byzantine nodes, so an error that one throws is not a violation.
    const counts = (one: StepOutcome) =>
      (one.thrown === undefined || !byzantine.includes(node.self)) &&
      isTransition(this.#setup, node.self, local, event, one)
    const outcomes = node.step(local, event).filter(counts)
    const offset = this.#end
    this.#write(outcomes.length)
    for (const outcome of outcomes) {
      const isComplete = outcome.thrown === undefined
      this.#write(this.outcomes.push(outcome) - 1)
      this.#write(isComplete ? outcome.next : threw)
      this.#write(
        isComplete && histories?.leavesTrace(node.self, envelope, outcome) ? outcome.number : -1,
      )
      this.#write(outcome.sent.length)
      for (const sent of outcome.sent) {
        this.#write(this.#recipients.of(sent))
        this.#write(sent)
      }
    }
    return (this.#offsets[slot] as PairTable).add(local, event, offset)
  }

  #write(word: number): void {
    this.words = withRoom(this.words, this.#end + 1)
    this.words[this.#end] = word
    this.#end += 1
  }
}
