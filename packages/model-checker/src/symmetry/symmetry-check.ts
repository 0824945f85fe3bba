import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, kindOf, type LocalEvent } from '../node/local-event.ts'
import type { LocalState } from '../node/local-state.ts'
import { asFields } from '../node/node-states.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import { describeStep, type Step } from '../world/step.ts'
import { UnsoundReduction } from '../world/unsound-reduction.ts'
import type { Permutation, PermutationGroup, SymmetricWorld } from './permutation.ts'

/** No envelope. */
const absent = -1

/** The origin of a step's outcome. */
interface Origin {
  readonly slot: number
  readonly local: number
  readonly event: LocalEvent
  /** Its index among the outcomes of the step. */
  readonly index: number
}

/**
 * Checks that the permutations are automorphisms of the state graph: s → t if and only if π(s) → π(t).
 *
 * Each step is run once and cached. When it is first run, all its images are run too and compared with it.
 * That also covers the images among themselves. Let x = π(s) be an image of s, and σ a permutation of the
 * group. Then σ(x) is the image of s under σπ, which is also in the group. So σ(x) was compared with s, as x
 * was.
 *
 * By induction on the length of a run, the orbit of every reachable state contains an explored state. And
 * since the group fixes the initial state, every state of that orbit is reachable.
 */
export class SymmetryCheck<N extends AnyNode> {
  readonly #parts: SymmetricWorld<N>
  readonly #group: PermutationGroup<N>
  /** The steps that were taken before the group was known. */
  #early: (() => void)[] | undefined = []
  #checking = false
  readonly #origins: Origin[] = []

  constructor(parts: SymmetricWorld<N>, group: PermutationGroup<N>) {
    this.#parts = parts
    this.#group = group
    for (const [slot, node] of parts.nodes.entries()) {
      node.onNewStep = (local, event, outcomes) => this.#stepTaken(slot, local, event, outcomes)
    }
    const { histories } = parts
    if (!histories) return
    histories.onNewTransition = (history, outcome, next) => {
      this.#whenKnown(() => this.#compareHistories(history, outcome, next))
    }
  }

  /** Called once the group is known. Checks the steps that led to the initial state. */
  begin(): void {
    const early = this.#early ?? []
    this.#early = undefined
    for (const check of early) check()
  }

  #whenKnown(check: () => void): void {
    if (this.#early) this.#early.push(check)
    else check()
  }

  #stepTaken(slot: number, local: number, event: LocalEvent, outcomes: readonly StepOutcome[]) {
    if (this.#parts.histories) {
      for (const [index, { number }] of outcomes.entries()) {
        this.#origins[number] = { slot, local, event, index }
      }
    }
    this.#whenKnown(() => this.#compareSteps(slot, local, event, outcomes))
  }

  #compareSteps(
    slot: number,
    local: number,
    event: LocalEvent,
    outcomes: readonly StepOutcome[],
  ): void {
    // A step that is run for a comparison is an image itself, and needs no check.
    if (this.#checking) return
    this.#checking = true
    for (const permutation of this.#group.permutations) {
      const to = permutation.slots[slot] as number
      const node = this.#parts.nodes[to] as ExploredNode<N>
      const images = node.step(permutation.local(slot, local), permutation.event(event))
      const difference = this.#difference(permutation, slot, event, outcomes, images)
      if (difference) this.#refuse(permutation, slot, event, difference)
    }
    this.#checking = false
  }

  /** Describes how the outcomes of a step differ from those of its image; undefined if they do not. */
  #difference(
    permutation: Permutation<N>,
    slot: number,
    event: LocalEvent,
    outcomes: readonly StepOutcome[],
    images: readonly StepOutcome[],
  ): string | undefined {
    if (images.length !== outcomes.length) return 'in their number of outcomes'
    for (const [i, outcome] of outcomes.entries()) {
      const image = images[i] as StepOutcome
      if ((outcome.thrown === undefined) !== (image.thrown === undefined)) return 'in what throws'
      const sent = outcome.sent.map((one) => permutation.envelope(one))
      if (!sameEnvelopes(this.#parts.world.links.sort(sent), image.sent)) return 'in what is sent'
      const next = permutation.local(slot, outcome.next)
      if (next !== image.next) {
        const node = this.#parts.nodes[permutation.slots[slot] as number] as ExploredNode<N>
        return `in ${this.#differing(node, next, image.next).join(', ')}`
      }
      const envelope = kindOf(event) === 'deliver' ? argumentOf(event) : absent
      if (
        this.#observed(slot, envelope, outcome) !==
        this.#observed(
          permutation.slots[slot] as number,
          envelope === absent ? absent : permutation.envelope(envelope),
          image,
        )
      ) {
        return 'in what the history records'
      }
    }
    return undefined
  }

  #observed(slot: number, envelope: number, outcome: StepOutcome): boolean {
    const { histories, nodes } = this.#parts
    return histories?.leavesTrace((nodes[slot] as ExploredNode<N>).self, envelope, outcome) ?? false
  }

  /** The names of the fields in which two states of a node differ: the protocol's, and the host's. */
  #differing(node: ExploredNode<N>, left: number, right: number): string[] {
    const one = node.parts(left)
    const two = node.parts(right)
    if (!one.fields || !two.fields) return ['being up']
    const hosted = (Object.keys(one.state) as (keyof LocalState)[]).filter(
      (name) =>
        name !== 'fields' && JSON.stringify(one.state[name]) !== JSON.stringify(two.state[name]),
    )
    const { nodeClass } = this.#parts
    return [...nodeClass.state.differing(asFields(one.fields), asFields(two.fields)), ...hosted]
  }

  /** If a step leads from history h to history k, its image must lead from the image of h to the image of k. */
  #compareHistories(history: number, outcome: StepOutcome, next: number): void {
    if (this.#checking) return
    this.#checking = true
    const { slot, local, event, index } = this.#origins[outcome.number] as Origin
    const { nodes, histories } = this.#parts
    for (const permutation of this.#group.permutations) {
      const node = nodes[permutation.slots[slot] as number] as ExploredNode<N>
      const imageEvent = permutation.event(event)
      const images = node.step(permutation.local(slot, local), imageEvent)
      const envelope = kindOf(event) === 'deliver' ? argumentOf(imageEvent) : absent
      const image = images[index] as StepOutcome
      const found = histories?.after(permutation.history(history), node.self, envelope, image)
      if (found !== permutation.history(next)) {
        this.#refuse(permutation, slot, event, 'in the history')
      }
    }
    this.#checking = false
  }

  #refuse(permutation: Permutation<N>, slot: number, event: LocalEvent, difference: string): never {
    const moved = permutation.renaming.flatMap((image, node) => (image === node ? [] : [node]))
    const one = this.#describe(slot, event)
    const other = this.#describe(permutation.slots[slot] as number, permutation.event(event))
    const message = `symmetry: nodes ${moved.join(', ')} are not interchangeable: "${one}" and "${other}", which are the same up to node ids, differ ${difference}`
    return this.#group.refuse(new UnsoundReduction(message))
  }

  #describe(slot: number, event: LocalEvent): string {
    return describeStep(this.#stepOf((this.#parts.nodes[slot] as ExploredNode<N>).self, event))
  }

  #stepOf(node: NodeId, event: LocalEvent): Step {
    const { world, commandType, messageType } = this.#parts
    const argument = argumentOf(event)
    const kind = kindOf(event)
    switch (kind) {
      case 'deliver': {
        const { envelopes } = world
        const message = messageType.view(envelopes.message(argument))
        return { kind, from: envelopes.from(argument), to: node, message }
      }
      case 'timeout':
        return { kind, node, timer: world.timers[argument] as string }
      case 'propose': {
        const command = commandType.view(world.commands[argument]?.command)
        return { kind, node, place: argument, command }
      }
      case 'crash':
        return { kind, node, survivors: argument }
      case 'mine':
      case 'sync':
      case 'restart':
        return { kind, node }
    }
  }
}

function sameEnvelopes(images: readonly number[], found: readonly number[]): boolean {
  return images.length === found.length && images.every((envelope, i) => envelope === found[i])
}
