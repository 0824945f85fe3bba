import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { ExploredNode } from '../node/explored-node.ts'
import { argumentOf, kindOf, type LocalEvent } from '../node/local-event.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { Budget } from '../world/bounds.ts'

export const unbounded: Budget = { limit: Number.POSITIVE_INFINITY, word: undefined }
const never: Budget = { limit: 0, word: undefined }

/** The internal events of nodes (those without a message or a client) that the bounds allow. */
export class BoundedEvents<N extends AnyNode> {
  /** False in a world that has only messages and commands. */
  readonly exist: boolean
  readonly #setup: SearchSetup<N>
  /** By slot and local state. */
  readonly #events: (readonly LocalEvent[])[][]
  /** Interns the lists. There are few, so they stay in the CPU cache. */
  readonly #lists = new Map<string, LocalEvent[]>()

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    const { timeouts, crashes, blocks } = setup.budgets
    // An opening may leave a node down, which can then restart.
    this.exist =
      typeof setup.opening !== 'string' ||
      setup.world.disk !== 'instant' ||
      [...timeouts, crashes, blocks].some(({ limit }) => limit > 0)
    this.#events = setup.nodes.map(() => [])
  }

  /** The events of the node in a slot, in one of its local states. */
  of(slot: number, local: number): readonly LocalEvent[] {
    const known = this.#events[slot] as (readonly LocalEvent[])[]
    while (known.length <= local) known.push(this.#possible(slot, known.length))
    return known[local] as readonly LocalEvent[]
  }

  budgetOf(slot: number, event: LocalEvent): Budget {
    const { nodes, budgets, byzantine, roleFaults } = this.#setup
    switch (kindOf(event)) {
      case 'timeout':
        return budgets.timeouts[argumentOf(event)] as Budget
      case 'crash':
        return byzantine.includes((nodes[slot] as ExploredNode<N>).self) ? never : budgets.crashes
      case 'restart':
        return roleFaults?.mayRestart(slot) === false ? never : budgets.restarts
      case 'mine':
        return budgets.blocks
      default:
        return unbounded
    }
  }

  /** False if `mayCrash` is always true for this slot. */
  restrictsCrashOf(slot: number): boolean {
    const { roleFaults, toleratedCrashes, budgets } = this.#setup
    const isRestricted =
      roleFaults?.mayRestart(slot) === false || toleratedCrashes?.restrictsCrashes
    return budgets.crashes.limit > 0 && isRestricted === true
  }

  /** Whether the protocol's declaration lets this node crash, beside those that are down in this state. */
  mayCrash(slot: number, locals: ArrayLike<number>): boolean {
    const { roleFaults, toleratedCrashes } = this.#setup
    return (
      roleFaults?.mayCrash(slot, locals) !== false &&
      toleratedCrashes?.mayCrash(slot, locals) !== false
    )
  }

  #possible(slot: number, local: number): LocalEvent[] {
    const node = this.#setup.nodes[slot] as ExploredNode<N>
    const events = node.ownEvents(local).filter((event) => this.budgetOf(slot, event).limit > 0)
    const name = events.join()
    if (!this.#lists.has(name)) this.#lists.set(name, events)
    return this.#lists.get(name) as LocalEvent[]
  }
}
