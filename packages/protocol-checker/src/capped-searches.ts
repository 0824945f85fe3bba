import { lossWithSenderIn } from '@quorate/model-checker/setup/loss-with-sender'
import {
  containsWorld,
  isSameSize,
  withRequestsAtAnyNode,
  withSurvivingMessages,
} from '@quorate/model-checker/setup/world-sizes'
import type { CheckWorld, Protocol } from '@quorate/protocol-api'
import { isDerived } from '@quorate/protocol-api/system-model/derived-members'
import { type CheckedWorld, type CheckSubject, derivedWorld, hasLimit } from './check-subject.ts'
import { smallWork, totalBudget, type Work } from './search-work.ts'
import type { SearchedWorld } from './search-world.ts'
import { WorldDerivation } from './world-derivation.ts'
import { isDecided, isProof, isViolated, mayHaveCompetition } from './world-outcomes.ts'
import type { WorldSearches } from './world-searches.ts'

/**
 * Spends the budget on a protocol's capped worlds, and on further worlds that it derives from them. A first pass
 * finishes the worlds that are small, so that no large world can leave the check without a proof. A second pass gives
 * the rest of the budget to the large worlds, beginning with those that prove the most.
 */
export class CappedSearches {
  readonly #subject: CheckSubject
  readonly #protocol: Protocol
  readonly #searches: WorldSearches

  constructor(subject: CheckSubject, protocol: Protocol, searches: WorldSearches) {
    this.#subject = subject
    this.#protocol = protocol
    this.#searches = searches
  }

  /**
   * Continues after the first pass over the listed worlds.
   * @param hasRandomSearches whether the deep search and the simulations look for bugs in the large worlds too
   */
  async exploreFurther(hasRandomSearches: boolean): Promise<void> {
    const { worlds, deep } = this.#subject
    const listed = worlds.filter((world) => world.capped && !world.sampled && !hasLimit(world))
    const derivation = new WorldDerivation(this.#protocol, listed, deep?.inputs.nodes)
    const exploreDerived = async (work: Work) => {
      const finish = (world: CheckWorld) => this.#finishDerived(world, work)
      if (!this.#hasOwnCappedWorlds || !this.#hasProof) await derivation.withTwoRequests(finish)
      if (!this.#hasProof) await derivation.withAnyRequests(finish)
    }
    await exploreDerived(smallWork)
    await this.#exploreAtAnyNode(smallWork, () => true)
    // A world that is too large for a proof may still have a short counterexample.
    for (const world of listed) if (!this.#containsUnfinished(world)) await this.#sample(world)
    await exploreDerived(totalBudget)
    for (const world of listed)
      if (!this.#hasProof || this.#mayProveMore(world)) await this.finish(world, totalBudget)
    await this.#exploreAtAnyNode(totalBudget, (world) => this.#mayProveMore(world))
    if (!hasRandomSearches) for (const world of listed) await this.#sample(world)
  }

  /**
   * Searches a world for as long as it may still finish within this much work. If the messages that a crash loses keep
   * it from a proof, the rest of the world may still be proved. Returns the outcome that proves more.
   */
  async finish(world: CheckedWorld, work: Work): Promise<SearchedWorld | undefined> {
    if (this.#searches.isOver) return undefined
    const one = await this.#searches.search(world, { work, onlyToFinish: true })
    if (!one) return undefined
    const isListed = world.number !== undefined
    if (isListed || isProof(one) || isViolated(one)) this.#searches.report(one)
    if (isDecided(one) || !lossWithSenderIn(world.options)?.isExplored) return one
    const calmer = await this.#finishDerived(withSurvivingMessages(dataOf(world)), work)
    return calmer?.searched.result.complete ? calmer : one
  }

  get #hasProof(): boolean {
    return this.#searches.reported.some(isProof)
  }

  /** A world that its author has capped says what its requests are, and where they go. */
  get #hasOwnCappedWorlds(): boolean {
    const { worlds = [] } = this.#protocol
    return !isDerived(this.#protocol, 'worlds') && worlds.some(({ capped }) => capped)
  }

  /** Like `finish`, but a world that is known already, or is a part of a decided one, gets no search of its own. */
  async #finishDerived(data: CheckWorld, work: Work): Promise<SearchedWorld | undefined> {
    const world = this.#searches.isOver ? undefined : derivedWorld(this.#subject, data)
    if (!world) return undefined
    const { begun } = this.#searches
    const same = begun.find(
      (one) => one.world.capped && isSameSize(dataOf(one.world), dataOf(world)),
    )
    if (same) return this.finish(same.world, work)
    const larger = begun.find(
      (one) => isDecided(one) && containsWorld(dataOf(one.world), dataOf(world)),
    )
    return larger ?? this.finish(world, work)
  }

  async #sample(world: CheckedWorld): Promise<void> {
    if (this.#searches.isOver) return
    const one = await this.#searches.search(world, { work: smallWork, onlyToFinish: false })
    if (one) this.#searches.report(one)
  }

  #containsUnfinished(world: CheckedWorld): boolean {
    const search = this.#searches.of(world)
    return search !== undefined && this.#searches.budget.containsUnfinished(search)
  }

  /** Beside another proof, a large world is worth its work only if its search has shown that its requests compete. */
  #mayProveMore(world: CheckedWorld): boolean {
    const search = this.#searches.of(world)
    return search !== undefined && mayHaveCompetition(this.#protocol, search)
  }

  /** A derived world sends its requests to fixed nodes, to stay small. Where the work allows it, any node gets them. */
  async #exploreAtAnyNode(work: Work, isWanted: (world: CheckedWorld) => boolean): Promise<void> {
    if (this.#hasOwnCappedWorlds) return
    const statesOf = ({ searched }: SearchedWorld) => searched.result.uniqueStates
    const narrow = this.#searches.reported
      .filter(({ world, searched }) => world.capped && !hasLimit(world) && searched.result.complete)
      .sort((left, right) => statesOf(right) - statesOf(left))
    for (const one of narrow) {
      const data = dataOf(one.world)
      const wide = withRequestsAtAnyNode(data)
      const mayFit =
        statesOf(one) * placementsOf(data) <= this.#searches.budget.allowance(work).states
      if (wide && mayFit && isWanted(one.world)) await this.#finishDerived(wide, work)
    }
  }
}

const dataOf = ({ data }: CheckedWorld) => data as CheckWorld

/** The number of ways to choose a node for each request that has a fixed node. */
function placementsOf({ nodes, commands = [], clients = [] }: CheckWorld): number {
  return nodes ** [...commands, ...clients].filter(({ node }) => typeof node === 'number').length
}
