import { parameterValues } from '@quorate/protocol-api'
import { epochAt, genesisState, processSlots } from '../beacon-state.ts'
import { ForkChoice } from '../fork-choice.ts'
import { Attestation, Block, type BlockContent, Checkpoint, type Root } from '../gasper.messages.ts'
import { gasperParameters } from '../gasper.parameters.ts'
import { genesis } from '../gasper.ts'

/** The validators from `first` up to, but excluding, `end`. */
export function range(first: number, end: number): number[] {
  return Array.from({ length: end - first }, (_, index) => first + index)
}

/**
 * A store with 12 validators and 4 slots per epoch, so the boost is 1.2 votes. Blocks have names instead of
 * hashes, and any validator may attest in any slot: the store checks neither signatures nor duties.
 */
export class ScriptedStore extends ForkChoice {
  constructor(parameters: { readonly [name: string]: number } = {}) {
    super(
      undefined as never,
      parameterValues(gasperParameters, { validators: 12, slotsPerEpoch: 4, ...parameters }),
    )
    this.initializeStore(
      Block({ ...genesis, id: 'genesis' }),
      genesisState('genesis', this.parameters.validators),
    )
  }

  /** Sets the clock to a number of slots since genesis. */
  at(slots: number): this {
    this.onTick(slots * this.slotMicros)
    return this
  }

  /** Offers a block now. */
  offer(id: Root, parent: Root, slot: number, content: Partial<BlockContent> = {}): boolean {
    const height = (this.blocks.get(parent)?.block.height ?? 0) + 1
    const isAccepted = this.onBlock(
      Block({ ...genesis, proposer: 11, ...content, id, parent, slot, height }),
    )
    this.head = this.getHead()
    return isAccepted
  }

  /** Adds a block too late for the boost, and moves the clock forward to that if necessary. */
  add(id: Root, parent: Root, slot: number, content: Partial<BlockContent> = {}): this {
    if (!this.at(slot + 0.5).offer(id, parent, slot, content))
      throw new Error(`block ${id} was refused`)
    return this
  }

  /** The attestation of correct validators whose head is this block. */
  vote(head: Root, slot: number, validators: readonly number[]): Attestation {
    const state = processSlots(this.entryOf(head).state, slot, this.parameters)
    const target = Checkpoint({ epoch: epochAt(slot, this.parameters), root: state.currentTarget })
    return Attestation({
      slot,
      head,
      source: state.currentJustified,
      target,
      validators,
      signature: genesis.signature,
    })
  }

  /** Counts such an attestation, once its slot is over. */
  cast(head: Root, slot: number, validators: readonly number[]): boolean {
    return this.at(slot + 1).onAttestation(this.vote(head, slot, validators), false)
  }

  /**
   * Adds two blocks of an epoch: its checkpoint `name`, and `name+`, which carries these validators' votes for it.
   * @returns the second block
   */
  addEpoch(name: Root, parent: Root, epoch: number, voters: readonly number[]): Root {
    const slot = this.startSlotOf(epoch)
    this.add(name, parent, slot)
    this.add(`${name}+`, name, slot + 1, { attestations: [this.vote(name, slot, voters)] })
    return `${name}+`
  }

  /** The head's state when an epoch begins. */
  stateAt(epoch: number) {
    return processSlots(this.entryOf(this.head).state, this.startSlotOf(epoch), this.parameters)
  }
}
