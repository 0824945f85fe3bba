import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import type { ExploredNode } from '../node/explored-node.ts'
import type { Links } from '../node/links.ts'
import {
  argumentOf,
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  propose,
} from '../node/local-event.ts'
import type { ExploredCommand, SharedWorld } from '../node/shared-world.ts'
import type { ByzantineNodes } from '../world/byzantine-nodes.ts'
import type { Histories } from '../world/history.ts'
import type { StateLayout } from '../world/state-layout.ts'
import type { Twins } from '../world/twins.ts'
import type { UnsoundReduction } from '../world/unsound-reduction.ts'

/** The parts of a setup that permutations act on. */
export interface SymmetricWorld<N extends AnyNode> {
  readonly world: SharedWorld
  readonly nodeClass: AnyNodeClass<N>
  readonly commandType: Type<unknown>
  readonly messageType: Type<unknown>
  readonly nodes: readonly ExploredNode<N>[]
  readonly twins: Twins
  readonly byzantine: ByzantineNodes<N>
  readonly commands: readonly ExploredCommand[]
  readonly histories: Histories<unknown> | undefined
  readonly layout: StateLayout
}

/** A permutation of the nodes, applied to all parts of a state. The image of each part is computed once. */
export class Permutation<N extends AnyNode> {
  /** Maps each node id to its new id. */
  readonly renaming: Renaming
  /** Maps each slot to its image, including the slots of twins' second copies. */
  readonly slots: readonly number[]
  /** The inverse of `slots`. */
  readonly sources: readonly number[]
  /** By command, the command that it becomes. */
  readonly commands: readonly number[]
  readonly #parts: SymmetricWorld<N>
  readonly #locals: (number | undefined)[][]
  readonly #envelopes: (number | undefined)[] = []
  readonly #histories: (number | undefined)[] = []

  constructor(
    parts: SymmetricWorld<N>,
    renaming: Renaming,
    slots: readonly number[],
    commands: readonly number[],
  ) {
    this.#parts = parts
    this.renaming = renaming
    this.slots = slots
    this.sources = slots.map((_, image) => slots.indexOf(image))
    this.commands = commands
    this.#locals = slots.map(() => [])
  }

  /** The image of the state `local` of the node in `slot`, as an id in the table of the node in `slots[slot]`. */
  local(slot: number, local: number): number {
    const known = this.#locals[slot] as (number | undefined)[]
    let image = known[local]
    if (image === undefined) {
      const { nodes } = this.#parts
      const node = nodes[this.slots[slot] as number] as ExploredNode<N>
      image = node.renamed(nodes[slot] as ExploredNode<N>, local, this.renaming)
      known[local] = image
    }
    return image
  }

  envelope(envelope: number): number {
    let image = this.#envelopes[envelope]
    if (image === undefined) {
      image = this.#parts.world.envelopes.renamed(envelope, this.renaming)
      this.#envelopes[envelope] = image
    }
    return image
  }

  history(history: number): number {
    let image = this.#histories[history]
    if (image === undefined) {
      image = (this.#parts.histories as Histories<unknown>).renamed(history, this.renaming)
      this.#histories[history] = image
    }
    return image
  }

  event(event: LocalEvent): LocalEvent {
    switch (kindOf(event)) {
      case 'deliver':
        return localEvent(deliver, this.envelope(argumentOf(event)))
      case 'propose':
        return localEvent(propose, this.commands[argumentOf(event)] as number)
      default:
        return event
    }
  }

  /** Writes the image of the state at `start` of `words` to the beginning of `target`. */
  writeImage(words: Int32Array, start: number, length: number, target: Int32Array): void {
    this.#writeLocals(words, start, target)
    this.writeRest(words, start, length, target)
  }

  #writeLocals(words: Int32Array, start: number, target: Int32Array): void {
    const { sources } = this
    for (let image = 0; image < sources.length; image += 1) {
      const slot = sources[image] as number
      target[image] = this.local(slot, words[start + slot] as number)
    }
  }

  /** Writes the image, except for the local states. */
  writeRest(words: Int32Array, start: number, length: number, target: Int32Array): void {
    const { layout, histories, commands, world } = this.#parts
    for (let i = layout.budgetWords; i < layout.commandWord; i += 1) {
      target[i] = words[start + i] as number
    }
    if (commands.length > 0) {
      target[layout.commandWord] = this.#commandBits(words[start + layout.commandWord] as number)
    }
    if (histories) {
      target[layout.historyWord] = this.history(words[start + layout.historyWord] as number)
    }
    for (let i = layout.envelopeWords; i < length; i += 1) {
      const image = this.envelope(words[start + i] as number)
      insert(target, layout.envelopeWords, i, image, world.links)
    }
  }

  #commandBits(bits: number): number {
    let image = 0
    for (let command = 0; command < this.commands.length; command += 1) {
      if ((bits & (1 << command)) !== 0) image |= 1 << (this.commands[command] as number)
    }
    return image
  }
}

/** Inserts an envelope at the end of its link, in the range from `first` up to but excluding `end`. */
function insert(
  words: Int32Array,
  first: number,
  end: number,
  envelope: number,
  links: Links,
): void {
  const link = links.of(envelope)
  let at = end
  for (; at > first && links.of(words[at - 1] as number) > link; at -= 1) {
    words[at] = words[at - 1] as number
  }
  words[at] = envelope
}

/** The candidate permutations of a world, and how to fail if one turns out not to be a symmetry. */
export interface PermutationGroup<N extends AnyNode> {
  /** All permutations except the identity. */
  readonly permutations: readonly Permutation<N>[]
  /** @throws the error, now and on every later call */
  refuse(error: UnsoundReduction): never
}
