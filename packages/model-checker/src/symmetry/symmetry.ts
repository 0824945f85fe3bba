import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { Renaming } from '@quorate/protocol-api/contract/schema/rename'
import type { ActorStates } from '../world/actor-states.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'
import { Permutation, type PermutationGroup, type SymmetricWorld } from './permutation.ts'
import { renamingsOf } from './renamings.ts'
import { SymmetryCheck } from './symmetry-check.ts'

/**
 * The interchangeable nodes for symmetry reduction: all, or those listed. States that differ only by a
 * permutation of them count as one.
 */
export type SymmetryOption = 'none' | 'nodes' | readonly NodeId[]

/** With more nodes there are too many permutations to try all of them on every state. */
const maxInterchangeable = 6
/** The permutations of that many nodes. */
const maxPermutations = 720

/**
 * Symmetry reduction. The group consists of the node permutations that fix the roles, the world's commands,
 * its twins and its initial state. The images of a state under the group are its orbit, and the least one is
 * the orbit's representative. The representative never changes, because the ids in a vector are never
 * reassigned.
 *
 * The permutations must also preserve transitions: whatever is reachable from one state of an orbit is
 * reachable from every other, up to renumbering. This is not assumed: `SymmetryCheck` compares every step.
 */
export class Symmetry<N extends AnyNode> implements PermutationGroup<N> {
  /** All permutations except the identity. */
  permutations: readonly Permutation<N>[]
  readonly #check: SymmetryCheck<N>
  /** Why the nodes turned out not to be interchangeable. If this is set, no result is valid. */
  #refusal: UnsoundReduction | undefined = undefined
  readonly #actors: readonly ActorStates[]
  /** The local states of the state being replaced, and its least image. */
  readonly #locals: Int32Array
  readonly #image: Int32Array

  /** @throws RangeError for nodes that do not exist, or too many */
  constructor(parts: SymmetricWorld<N>, option: Exclude<SymmetryOption, 'none'>) {
    const count = parts.world.nodes.length
    const nodes = option === 'nodes' ? parts.world.nodes : option
    const { roles } = parts.world
    checkNodes(nodes, count)
    checkGroupSize(nodes, roles)
    if (parts.byzantine.anyHearsAtOnce) {
      throw new UnsoundReduction(
        'symmetry: cannot be combined with Byzantine nodes that receive at once',
      )
    }
    this.#actors = parts.actors
    this.#locals = new Int32Array(parts.actors.length)
    this.#image = new Int32Array(parts.layout.length)
    const found: Permutation<N>[] = []
    for (const renaming of renamingsOf(nodes, count, roles)) {
      const slots = parts.twins.renamedSlots(renaming)
      const commands = renamedCommands(parts, renaming)
      if (!slots || !commands || renaming.every((image, node) => image === node)) continue
      if (!parts.byzantine.keptBy(renaming)) continue
      found.push(new Permutation(parts, renaming, slots, commands))
    }
    this.permutations = found
    this.#check = new SymmetryCheck(parts, this)
  }

  /** The order of the group, including the identity. */
  get group(): number {
    return this.permutations.length + 1
  }

  /** Drops the permutations that change the initial state, and checks the steps that led to that state. */
  begin(vector: Int32Array): void {
    this.permutations = this.permutations.filter((permutation) =>
      permutation.imageOf(vector).every((word, i) => word === vector[i]),
    )
    this.#check.begin()
  }

  /** @throws the error, now and on every later call */
  refuse(error: UnsoundReduction): never {
    this.#refusal = error
    throw error
  }

  /** Replaces a state by the representative of its orbit. Returns whether that changed it. */
  canonise(vector: Int32Array): boolean {
    if (this.#refusal) throw this.#refusal
    const locals = this.#locals
    for (let slot = 0; slot < locals.length; slot += 1)
      locals[slot] = (this.#actors[slot] as ActorStates).localOf(vector[slot] as number)
    let least: Permutation<N> | undefined
    for (let i = 0; i < this.permutations.length; i += 1) {
      const permutation = this.permutations[i] as Permutation<N>
      if (this.#isLess(permutation, least, vector)) least = permutation
    }
    if (!least) return false
    const image = this.#image
    for (let word = 0; word < vector.length; word += 1)
      image[word] = least.wordOfImage(vector, word)
    vector.set(image)
    return true
  }

  /**
   * Compares two images of a state. Their local states come first, because those nearly always decide, and the images
   * of the inboxes are then not needed.
   * @param other undefined for the identity
   */
  #isLess(one: Permutation<N>, other: Permutation<N> | undefined, vector: Int32Array): boolean {
    const locals = this.#locals
    let order = 0
    for (let slot = 0; order === 0 && slot < locals.length; slot += 1) {
      const least = other ? other.localOfImage(locals, slot) : (locals[slot] as number)
      order = one.localOfImage(locals, slot) - least
    }
    for (let word = 0; order === 0 && word < vector.length; word += 1) {
      const least = other ? other.wordOfImage(vector, word) : (vector[word] as number)
      order = one.wordOfImage(vector, word) - least
    }
    return order < 0
  }
}

function checkNodes(nodes: readonly NodeId[], count: number): void {
  for (const node of nodes) {
    if (!(Number.isSafeInteger(node) && node >= 0 && node < count)) {
      throw new RangeError(`symmetry: node ${node}: must be 0 to ${count - 1}`)
    }
  }
  if (new Set(nodes).size < nodes.length) throw new RangeError('symmetry: a node is named twice')
}

function checkGroupSize(nodes: readonly NodeId[], roles: readonly string[] | undefined): void {
  // The k-th node of a role multiplies the number of permutations by k.
  const permutations = nodes.reduce(
    (product, node, i) =>
      product * nodes.slice(0, i + 1).filter((other) => roles?.[other] === roles?.[node]).length,
    1,
  )
  if (permutations <= maxPermutations) return
  throw new RangeError(
    roles
      ? `symmetry: the roles allow ${permutations} permutations of the nodes: at most ${maxPermutations}`
      : `symmetry: ${nodes.length} interchangeable nodes: at most ${maxInterchangeable}`,
  )
}

/**
 * Maps each command to its image: the command with renumbered contents, submitted to the renumbered node.
 * Equal commands are matched in order. Undefined if some image is not in the list.
 */
function renamedCommands<N extends AnyNode>(
  { commands, commandType }: SymmetricWorld<N>,
  renaming: Renaming,
): number[] | undefined {
  const images: number[] = []
  for (const { command, node, copy = 'first' } of commands) {
    const wanted = commandType.rename(command, renaming)
    const to = node === undefined ? undefined : renaming[node]
    const image = commands.findIndex(
      (other, index) =>
        !images.includes(index) &&
        other.node === to &&
        (other.copy ?? 'first') === copy &&
        commandType.equal(other.command, wanted),
    )
    if (image < 0) return undefined
    images.push(image)
  }
  return images
}
