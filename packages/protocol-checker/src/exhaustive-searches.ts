import type { Job } from '@quorate/jobs/job'
import { type ExplorationResult, ImpossibleOpening } from '@quorate/model-checker'
import {
  containsWorld,
  smallerWorlds,
  withRequestsAtAnyNode,
} from '@quorate/model-checker/setup/world-sizes'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Protocol } from '@quorate/protocol-api'
import type { CheckWorld } from '@quorate/protocol-api/contract/check-world'
import { ClusterSizes } from '@quorate/protocol-api/system-model/cluster-sizes'
import { isDerived } from '@quorate/protocol-api/system-model/derived-members'
import { worldsWithAllProposals } from '@quorate/protocols/define-protocol/default-worlds'
import type { SkippedWorld } from './check-report.ts'
import { type CheckedWorld, type CheckSubject, derivedWorld } from './check-subject.ts'
import type { SearchChoice } from './search-choice.ts'
import { type SearchedWorld, searchWorld, type Work } from './search-world.ts'
import { worldReport } from './world-report.ts'

/** A world of unknown size is explored up to this much work: a few seconds. */
const cappedWork: Work = { states: 500_000, runs: 40_000 }
/** All worlds together get this much at first: about a second. */
const briefWork: Work = { states: 100_000, runs: 10_000 }
/** Each attempt at a smaller world gets this much at first. */
const smallerWork: Work = { states: 60_000, runs: 6_000 }

/** The searches of a subject's own worlds. They end at the first violation. */
export class ExhaustiveSearches {
  readonly searched: SearchedWorld[] = []
  readonly skipped: SkippedWorld[] = []
  hasFailed = false
  readonly #subject: CheckSubject
  readonly #choice: SearchChoice
  readonly #job: Job
  /** The results of `exploreBriefly`. */
  readonly #brief = new Map<CheckedWorld, SearchedWorld>()

  constructor(subject: CheckSubject, choice: SearchChoice, job: Job) {
    this.#subject = subject
    this.#choice = choice
    this.#job = job
  }

  get #isOver(): boolean {
    return this.hasFailed || this.#job.signal.aborted
  }

  /**
   * Begins the search of every world. Only those that this settles count as searched.
   * @param hasBug whether a simulation has already found a violation
   */
  async exploreBriefly(hasBug: boolean): Promise<void> {
    const { worlds } = this.#subject
    const share = { states: briefWork.states / worlds.length, runs: briefWork.runs / worlds.length }
    for (const world of worlds) {
      if (this.#isOver) return
      // A simulation whose clients choose their commands cannot be shrunk step by step, so a world is worth more work.
      const work = hasBug && world.options.clients ? smallerWork : share
      // Whoever checks a planted bug wants its shortest counterexample, rather than a quick answer.
      const one = await this.#search(world, world.mayShowBug ? undefined : work)
      if (!one) continue
      this.#brief.set(world, one)
      if (one.searched.result.complete || isViolated(one)) this.#add(one)
    }
  }

  /** @throws UsageError if the protocol follows the opening of none of the worlds to be explored in full */
  async explore(): Promise<void> {
    const { worlds, protocol } = this.#subject
    const tooLarge: CheckedWorld[] = []
    this.searched.length = 0
    for (const given of worlds) {
      const world = worldFor(this.#choice, given)
      const brief = this.#brief.get(given)
      const data = world.data as CheckWorld
      const isTooLarge =
        world.capped && tooLarge.some((one) => containsWorld(data, one.data as CheckWorld))
      const isSettled =
        brief && (isDecided(brief) || (isTooLarge && !brief.searched.result.complete))
      const one = isSettled
        ? brief
        : await this.#search(world, world.capped ? cappedWork : undefined)
      if (!one) continue
      const { result, interrupted } = one.searched
      const isSample = world.capped && !result.complete && !result.violation && !hasLimit(world)
      this.#add(isSample && !interrupted ? { ...one, world: asSample(world) } : one)
      const mayBeReduced = world.capped && !isTooLarge && !hasLimit(world) && !this.#isOver
      const isReduced = mayBeReduced && (await this.#exploreWithSurvivingMessages(one))
      if (isSample && !isReduced) tooLarge.push(world)
      if (this.#isOver) return
    }
    const [first] = this.skipped
    if (first && this.searched.every(({ world }) => world.sampled))
      throw new UsageError(`${first.name}: ${first.because}`)
    if (!protocol) return
    const hasDecided = this.searched.some(({ searched }) => searched.result.hasDecided)
    if (!hasDecided && !this.searched.some(isProof)) await this.#exploreWithAllProposals(protocol)
    if (tooLarge[0] && !this.searched.some(isProof))
      await this.#exploreSmaller(protocol, tooLarge[0])
    // A world that its author has capped says where its requests go.
    if (isDerived(protocol, 'worlds') || !protocol.worlds?.some(({ capped }) => capped))
      await this.#exploreAtAnyNode()
  }

  /** A derived world sends its requests to fixed nodes, to stay small. Where the work allows it, any node gets them. */
  async #exploreAtAnyNode(): Promise<void> {
    const isCapped = ({ world }: SearchedWorld) => world.capped || world.number === undefined
    const narrow = this.searched
      .filter((one) => isCapped(one) && one.searched.result.complete && !hasLimit(one.world))
      .sort((left, right) => right.searched.result.uniqueStates - left.searched.result.uniqueStates)
    for (const { world, searched } of narrow) {
      const data = world.data as CheckWorld
      const wide = withRequestsAtAnyNode(data)
      if (this.#isOver) return
      if (!wide || !mayFit(data, searched.result)) continue
      const isCovered = this.searched.some(
        (one) => isDecided(one) && containsWorld(one.world.data as CheckWorld, wide),
      )
      const isAsGood = (one: SearchedWorld) =>
        isDecided({ world, searched }) ? isDecided(one) : one.searched.result.complete
      if (!isCovered) await this.#addIf(isAsGood, wide, cappedWork)
    }
  }

  /**
   * The messages that a crash loses may be all that keeps a world from a proof. Then the rest of it is still proved.
   * Returns whether such a world was added.
   */
  async #exploreWithSurvivingMessages(one: SearchedWorld): Promise<boolean> {
    const { faults, complete } = one.searched.result
    if (isDecided(one) || !faults?.includes('lostWithSender')) return false
    const data = one.world.data as CheckWorld
    const name = `${data.name}, messages survive their sender`
    const world = { ...data, name, messagesSurviveSender: true }
    const isBetter = (other: SearchedWorld) =>
      complete ? isDecided(other) : other.searched.result.complete
    return this.#addIf(isBetter, world, cappedWork)
  }

  /** In many textbooks, no node decides before every node has an input. */
  async #exploreWithAllProposals(protocol: Protocol): Promise<void> {
    const derived = this.searched.flatMap(({ world }) =>
      world.capped && !hasLimit(world) ? (world.data as CheckWorld) : [],
    )
    for (const world of worldsWithAllProposals(protocol, derived))
      if (this.#isOver || !(await this.#addIf(isProof, world, cappedWork))) return
  }

  /** Looks for a world that is small enough to be explored in full, and in which something still happens. */
  async #exploreSmaller(
    protocol: Protocol,
    { data, givenParameters }: CheckedWorld,
  ): Promise<void> {
    const { parameters: _, ...world } = data as CheckWorld
    const tooLarge = { ...world, ...(givenParameters && { parameters: givenParameters }) }
    const sizes = new ClusterSizes(protocol, this.#subject.deep?.inputs.nodes)
    for (const work of [smallerWork, cappedWork])
      for (const smaller of smallerWorlds(protocol, sizes, tooLarge))
        if (this.#isOver || (await this.#addIf(isProof, smaller, work))) return
  }

  /** Searches a world that the subject does not list. Returns whether the result was useful, or a violation. */
  async #addIf(
    isUseful: (one: SearchedWorld) => boolean,
    data: CheckWorld,
    maxWork: Work,
  ): Promise<boolean> {
    const world = derivedWorld(this.#subject, data)
    const one = world && (await this.#search(world, maxWork, false))
    if (!one || !(isUseful(one) || isViolated(one))) return false
    this.#add(one)
    return true
  }

  #add(one: SearchedWorld): void {
    this.searched.push(one)
    this.hasFailed ||= isViolated(one)
  }

  /** A crash that loses messages may only have made the counterexample shorter. Then it should not get the blame. */
  async #withoutNeedlessLoss(one: SearchedWorld): Promise<SearchedWorld> {
    const { world } = one
    const { steps = [] } = worldReport(world, one.searched).counterexample ?? {}
    const hasLoss = steps.some((step) => step.kind === 'lose' && step.withSender)
    if (!hasLoss || this.#choice.name !== 'breadth-first') return one
    const calmer = { ...world, options: { ...world.options, messagesSurviveSender: true } }
    const { name } = this.#subject
    const searched = await searchWorld(name, calmer, this.#choice, this.#job, cappedWork)
    return isViolated({ world, searched }) ? { world, searched } : one
  }

  /** Undefined if the protocol does not follow the world's opening. */
  async #search(
    world: CheckedWorld,
    maxWork: Work | undefined,
    isListed = true,
  ): Promise<SearchedWorld | undefined> {
    if (this.skipped.some(({ name }) => name === world.name)) return undefined
    try {
      const { name } = this.#subject
      const searched = await searchWorld(name, world, this.#choice, this.#job, maxWork)
      return await this.#withoutNeedlessLoss({ world, searched })
    } catch (error) {
      if (!(error instanceof UsageError && error.cause instanceof ImpossibleOpening)) throw error
      if (isListed) this.skipped.push({ name: world.name, because: error.message })
      return undefined
    }
  }
}

/** Whether a world is likely to stay within `cappedWork` once each of its requests has a choice of nodes. */
function mayFit(
  { nodes, commands = [], clients = [] }: CheckWorld,
  { uniqueStates }: ExplorationResult,
): boolean {
  const fixed = [...commands, ...clients].filter(({ node }) => typeof node === 'number')
  return uniqueStates * nodes ** fixed.length <= cappedWork.states
}

const isViolated = ({ world, searched }: SearchedWorld) =>
  worldReport(world, searched).verdict === 'violated'

/** Whether all states were seen, and no goal was left open for lack of work. */
const isDecided = ({ searched: { result, liveness } }: SearchedWorld) =>
  result.complete && liveness.every(({ verdict }) => verdict !== 'inconclusive')

const isProof = ({ world, searched }: SearchedWorld) =>
  worldReport(world, searched).verdict === 'held' &&
  (searched.result.hasDecided || world.options.protocol?.shape === 'none')

export function hasLimit({ options: { bounds } }: CheckedWorld): boolean {
  return bounds?.states !== undefined || bounds?.depth !== undefined
}

function asSample({
  goal: _goal,
  goals: _goals,
  asked: _asked,
  ...world
}: CheckedWorld): CheckedWorld {
  return { ...world, sampled: true }
}

function worldFor({ isDefault, reduction }: SearchChoice, given: CheckedWorld): CheckedWorld {
  // Whoever names a search wants its full answer.
  const world = isDefault ? given : { ...given, capped: false }
  return reduction === 'none' || world.sampled ? world : withoutStateProperties(world)
}

/**
 * Partial-order reduction skips some states, so properties of states are dropped. Properties of outputs
 * and replies remain.
 */
function withoutStateProperties({ expectedStates: _, ...world }: CheckedWorld): CheckedWorld {
  const { history } = world.options
  const kept = history && { history: { ...history, settled: [] } }
  return {
    ...world,
    options: { ...world.options, ...kept, invariants: [], settled: [], sometimes: [] },
  }
}
