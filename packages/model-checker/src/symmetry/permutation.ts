import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import type { Type } from '@quorate/protocol-api/contract/schema/type'
import type { ExploredNode } from '../node/explored-node.ts'
import {
  argumentOf,
  deliver,
  kindOf,
  type LocalEvent,
  localEvent,
  propose,
} from '../node/local-event.ts'
import type { ExploredCommand, SharedWorld } from '../node/shared-world.ts'
import { PairTable } from '../tables/pair-table.ts'
import type { ActorStates } from '../world/actor-states.ts'
import type { ByzantineNodes } from '../world/byzantine-nodes.ts'
import type { Histories } from '../world/history.ts'
import type { Inboxes } from '../world/inboxes.ts'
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
  readonly inboxes: Inboxes
  readonly actors: readonly ActorStates[]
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
  readonly #actors = new PairTable()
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

  /** The same for an actor state. */
  actor(slot: number, actor: number): number {
    const known = this.#actors.get(slot, actor)
    if (known >= 0) return known
    const { actors, inboxes, world } = this.#parts
    const states = actors[slot] as ActorStates
    const envelopes: number[] = []
    for (const envelope of states.envelopesOf(actor)) envelopes.push(this.envelope(envelope))
    const image = (actors[this.slots[slot] as number] as ActorStates).intern(
      this.local(slot, states.localOf(actor)),
      inboxes.intern(world.links.sort(envelopes)),
    )
    return this.#actors.add(slot, actor, image)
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

  /** The image of the state with this vector. */
  imageOf(vector: Int32Array): Int32Array {
    return vector.map((_, word) => this.wordOfImage(vector, word))
  }

  /** The local state in a slot of the image of a state with these local states. */
  localOfImage(locals: Int32Array, slot: number): number {
    const source = this.sources[slot] as number
    return this.local(source, locals[source] as number)
  }

  wordOfImage(vector: Int32Array, word: number): number {
    const { budgetWords, commandWord, historyWord } = this.#parts.layout
    if (word < budgetWords) {
      const slot = this.sources[word] as number
      return this.actor(slot, vector[slot] as number)
    }
    const value = vector[word] as number
    if (word < commandWord) return value
    return word < historyWord ? this.#commandBits(value) : this.history(value)
  }

  #commandBits(bits: number): number {
    let image = 0
    for (let command = 0; command < this.commands.length; command += 1) {
      if ((bits & (1 << command)) !== 0) image |= 1 << (this.commands[command] as number)
    }
    return image
  }
}

/** The candidate permutations of a world, and how to fail if one turns out not to be a symmetry. */
export interface PermutationGroup<N extends AnyNode> {
  /** All permutations except the identity. */
  readonly permutations: readonly Permutation<N>[]
  /** @throws the error, now and on every later call */
  refuse(error: UnsoundReduction): never
}
