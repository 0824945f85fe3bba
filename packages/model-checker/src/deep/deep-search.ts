import { Random } from '@quorate/primitives/random'
import { goalNamed } from '@quorate/properties/specification/goals'
import type { AnyNode } from '@quorate/protocol-api'
import { type Evidence, witnesses } from '@quorate/protocol-api/contract/evidence'
import type { Protocol } from '@quorate/protocol-api/contract/protocol'
import { examined } from '@quorate/protocol-api/contract/verdict'
import {
  type CounterexampleReplay,
  replayViolation,
} from '../counterexample/counterexample-replay.ts'
import { ImpossibleStep } from '../counterexample/replay.ts'
import { livenessPropertiesOf } from '../liveness/progress.ts'
import { UnsoundProtocol } from '../node/unsound-protocol.ts'
import { tallied } from '../search/combined-result.ts'
import type { ExplorationResult, ExploredViolation, SearchProgress } from '../search/exploration.ts'
import { evidenceIn } from '../setup/evidence.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { unreducedSetupOf } from '../setup/unreduced-setup.ts'
import type { Step } from '../world/step.ts'
import { Archive } from './archive.ts'
import { withoutHearing } from './deep-worlds.ts'
import { hasEquivocation } from './equivocation.ts'
import { Healing } from './healing.ts'
import { LastCrash } from './last-crash.ts'
import { Rounds } from './rounds.ts'
import { maxSlots, type Run } from './run.ts'
import { Runner } from './runner.ts'
import { pathOf, shrunk } from './shrinking.ts'
import { type Strategy, strategyOf } from './strategies.ts'

/** The settings of a deep search of one world. */
export interface DeepSearchOptions {
  /** The random seed, a natural number. The same seed gives the same search on every machine. */
  readonly seed: number
  /**
   * The number of steps after which the search stops. A step whose result comes from the cache counts as one step. A
   * step that runs the protocol's code counts as about ten steps.
   */
  readonly steps: number
  /**
   * Selects the search strategy: which features of a state the search uses to recognise rare states, and how it chooses
   * the events of each round. A round is one event, such as a timeout, followed by the message deliveries that result
   * from that event. Consecutive numbers give different strategies (default: 0).
   */
  readonly strategy?: number
  /**
   * Also checks liveness. Starting from states that it has saved along the way, the search heals the network and
   * requires the nodes to make progress.
   */
  readonly liveness?: boolean
}

/** The result of a deep search. Its verdict is never `held`. */
export interface DeepSearchResult extends ExplorationResult {
  /** The situations that the search has reached. */
  readonly evidence: readonly Evidence[]
  /** The number of states in which the search healed the network and required progress. */
  readonly healedStates: number
  /** A stall was excused while all nodes of one of these sets were down, as with a fixed leader. */
  readonly neededNodes: readonly (readonly number[])[]
  /** Whether the violation is a liveness violation. */
  readonly isStall: boolean
  /**
   * Whether the search has stopped finding anything new. In the second half of its steps, it found no new transition of a
   * node, no new feature, no new history, and no new state for the invariants to check. If no timer can fire, one such
   * discovery in a thousand steps is allowed.
   */
  readonly isSaturated: boolean
}

/** For a world that is too large for a quick exhaustive search: about a second, and always the same runs. */
export const sampleSettings: DeepSearchOptions = { seed: 1, steps: 400_000 }

/** A search ends early after this many steps, and as many as it took before, without anything new. */
const fruitlessSteps = 30_000
/**
 * Without timeouts, a search is saturated if it needs more steps than this for each discovery, because even a tiny
 * protocol has a few rare transitions. With timeouts, a rare discovery may be a later round, so there must be none.
 */
const stepsPerDiscovery = 1_000
/** The work of drawing a round, in steps. */
const stepsPerRound = 3
/** The share of the steps that go to liveness. */
const livenessShare = 0.2
/** A further share for the runs of a chain that end without a next block. */
const idleShare = 0.3
/** A further share for the runs that end with a crash. */
const lastCrashShare = 0.1

/**
 * A randomized search for violations that lie too deep for an exhaustive search. It extends runs round by round. It
 * groups similar states, and keeps an archive of the runs that have reached a rarely seen group. It then extends the
 * archived runs further. When it finds a violation, it shrinks the run and confirms it by a replay in the model
 * checker. It does not check the properties that apply only to quiescent states.
 */
export class DeepSearch<N extends AnyNode> {
  readonly #options: ExploreOptions<N>
  readonly #settings: DeepSearchOptions
  readonly #random: Random
  readonly #runner: Runner<N>
  readonly #strategy: Strategy<N>
  readonly #archive: Archive
  readonly #rounds: Rounds<N>
  readonly #healings: Healing<N>[] = []
  /** Undefined unless a crash at the end of a run may change a verdict. */
  readonly #lastCrash: LastCrash<N> | undefined
  /** The work on such runs so far, in steps. */
  #lastCrashSteps = 0
  /** The slots that have moved since the archive last saw the run. */
  #moved: number[] = []
  /** The current run at the moment when it triggered a liveness property. Null if it began after that. */
  #triggered: Run | null | undefined = undefined
  #runs = 0
  /** The number of distinct steps and states, and when it last grew. */
  #lastGrowth = { seen: 0, steps: 0 }
  /** The discoveries in the first half of the steps. */
  #earlyDiscoveries = 0
  #hasEquivocation = false
  #violation: ExploredViolation | undefined = undefined
  #isStall = false

  /** @throws RangeError for invalid options */
  constructor(given: ExploreOptions<N>, settings: DeepSearchOptions) {
    const options = withoutHearing(given)
    const { protocol } = options
    const setup = unreducedSetupOf(options, true)
    if (setup.nodes.length > maxSlots)
      throw new RangeError(`the deep search takes at most ${maxSlots} nodes and twins`)
    this.#options = options
    this.#settings = settings
    this.#random = new Random(settings.seed)
    this.#runner = new Runner(setup)
    this.#strategy = strategyOf(this.#runner, protocol, settings.strategy ?? 0, this.#random)
    this.#archive = new Archive(this.#strategy.features, this.#strategy.preference, this.#random)
    this.#rounds = new Rounds(this.#runner, this.#random, this.#strategy.structure, (run, slot) => {
      if (!this.#moved.includes(slot)) this.#moved.push(slot)
      if (this.#strategy.observesMoves) this.#observe(run)
      this.#noteTrigger(run)
      if (this.#isLastCrashDue) this.#lastCrash?.noteMove(run)
    })
    if (this.#runner.broken) this.#violation = { ...this.#runner.broken, path: [] }
    else if (settings.liveness && protocol) this.#beginHealing(protocol)
    this.#lastCrash = this.#healings.some((healing) => healing.mayDependOnLastCrash)
      ? new LastCrash(this.#runner, new Random(settings.seed).split('last crash'))
      : undefined
  }

  /**
   * A protocol that makes no progress even from the initial state may not aim at it, such as one without a view
   * change. That is only a violation if it declares a goal, or is a chain that has made a block and does not wait for a clock
   * that stands still.
   */
  #beginHealing(protocol: Protocol<N>): void {
    const { initial } = this.#runner
    // In lockstep, only declared goals are demanded. The standard properties assume a network that can be healed.
    const all = livenessPropertiesOf(protocol as never).filter(
      (name) => this.#runner.setup.timing !== 'lockstep' || goalNamed(protocol, name),
    )
    const chosen = all.filter((name) => this.#options.properties?.includes(name))
    let isExcused = false
    for (const property of chosen.length > 0 ? chosen : all) {
      const healing = new Healing(this.#runner, protocol, property)
      if (isExcused && !healing.isDeclared) continue
      if (!healing.seemsStalled(initial)) {
        this.#healings.push(healing)
        continue
      }
      const { hasDecided, hasReadClock, clock } = this.#runner.setup.world
      const makesBlocks =
        protocol.shape === 'chain' && hasDecided && !(hasReadClock && clock === 'still')
      if (healing.isDeclared || makesBlocks || this.#healings.length > 0)
        this.#reportStall(healing, initial)
      else if (property === 'termination') {
        healing.needsDecision = true
        // The initial state has just been excused, so it is no evidence.
        healing.states = 0
        this.#healings.push(healing)
      }
      if (this.#violation) return
      isExcused = true
    }
  }

  /** Takes about this many more steps. Returns whether work remains. */
  advance(steps: number): boolean {
    const limit = Math.min(this.#runner.steps + steps, this.#settings.steps)
    const { properties, setup } = this.#runner
    const { states = Number.POSITIVE_INFINITY } = setup.bounds
    const isOver = () =>
      this.#violation !== undefined || properties.states >= states || this.#findsNothingNew()
    while (!isOver() && this.#runner.steps < limit) {
      this.#runOnce()
      if (2 * this.#runner.steps <= this.#settings.steps) this.#earlyDiscoveries = this.#discoveries
    }
    return !isOver() && this.#runner.steps < this.#settings.steps
  }

  /** In a small world, the search soon stops finding new steps and states. */
  #findsNothingNew(): boolean {
    const { properties, setup, steps } = this.#runner
    const seen = setup.nodes.reduce((sum, node) => sum + node.runs, properties.states)
    if (seen > this.#lastGrowth.seen) this.#lastGrowth = { seen, steps }
    return steps > 2 * this.#lastGrowth.steps + fruitlessSteps
  }

  /** Transitions alone would not do: an invariant or a monitor may fail in a new combination of known transitions. */
  get #discoveries(): number {
    const { properties, setup } = this.#runner
    const ofRuns = properties.evaluations + (setup.histories?.count ?? 0) + this.#archive.features
    return setup.nodes.reduce((sum, node) => sum + node.runs, ofRuns)
  }

  get #isSaturated(): boolean {
    const { steps } = this.#settings
    const hasEnded = this.#runner.steps >= steps || this.#findsNothingNew()
    const hasTimeouts = this.#runner.setup.budgets.timeouts.some(({ limit }) => limit > 0)
    const allowed = hasTimeouts ? 0 : steps / 2 / stepsPerDiscovery
    return hasEnded && this.#discoveries - this.#earlyDiscoveries <= allowed
  }

  progress(): SearchProgress {
    const { properties, steps, depth } = this.#runner
    return {
      uniqueStates: properties.states,
      waiting: Math.max(0, this.#settings.steps - steps),
      depth,
    }
  }

  result(): DeepSearchResult {
    const { setup, properties, moves, depth, steps } = this.#runner
    const { nodes, world } = setup
    const evidence = evidenceIn(setup)
    const { shape = 'chain' } = this.#options.protocol ?? {}
    const shown = {
      log: ' that lead to a commit',
      none: ' that lead to a reply',
      decision: '',
      chain: '',
    }[shape]
    const healed = this.#healings.map(({ property, states, isDeclared }) => [
      property,
      examined(states, 'healed state', `healed states${isDeclared ? '' : shown}`),
    ])
    const tally = {
      uniqueStates: properties.states,
      generatedStates: moves,
      depth,
      atLimit: 0,
      exhausted: false,
      nodeStates: nodes.reduce((sum, node) => sum + node.states, 0),
      envelopes: world.envelopes.count,
      runs: nodes.reduce((sum, node) => sum + node.runs, 0),
      ...evidence,
      examined: { ...evidence.examined, ...Object.fromEntries(healed) },
      exampleDepths: properties.exampleDepths,
      violation: this.#violation,
    }
    const sample = { seed: this.#settings.seed, walks: this.#runs, steps }
    return {
      ...tallied(this.#options, [tally], { kind: 'sampled', ...sample }),
      messageKinds: world.envelopes.kinds(),
      commandKinds: [...world.commandKinds],
      evidence: this.#evidence(),
      healedStates: this.#healings[0]?.states ?? 0,
      neededNodes: this.#healings.flatMap(({ neededNodes }) => neededNodes),
      isStall: this.#isStall,
      isSaturated: this.#isSaturated,
    }
  }

  /** The witnesses that the world allows. */
  #evidence(): Evidence[] {
    const { setup, hasDecidedAfterTimeout, hasDecidedAfterRestart, hasCompletedChange } =
      this.#runner
    const { timeouts, crashes, restarts } = setup.budgets
    const shape = this.#options.protocol?.shape
    const decides = shape === 'decision' || shape === 'log'
    const all = [
      [
        witnesses.decisionAfterTimeout,
        hasDecidedAfterTimeout,
        decides && timeouts.some(({ limit }) => limit > 0),
      ],
      [
        witnesses.decisionAfterRestart,
        hasDecidedAfterRestart,
        decides && crashes.limit > 0 && restarts.limit > 0,
      ],
      [witnesses.completedChange, hasCompletedChange, Boolean(setup.bounds.membershipChanges)],
      [witnesses.conflictingMessages, this.#hasEquivocation, setup.byzantine.nodes.length > 0],
    ] as const
    return all
      .filter(([, , isPossible]) => isPossible)
      .map(([name, reached]) => ({ name, reached }))
  }

  #runOnce(): void {
    const random = this.#random
    const runner = this.#runner
    const { fresh, styles } = this.#strategy
    const resumed = random.next() < fresh.share ? undefined : this.#archive.pick()
    if (resumed) this.#heal(resumed)
    if (this.#violation) return
    const run = resumed ?? runner.initial.copy()
    const style = random.pick(styles)
    const rounds = resumed ? 1 + random.below(style.maxRounds) : fresh.rounds
    this.#triggered = this.#healings.some((healing) => healing.isTriggered(run)) ? null : undefined
    this.#runs += 1
    this.#moved = []
    runner.countSteps(stepsPerRound * rounds)
    runner.withholds = this.#drawWithholding()
    this.#rounds.continue(run, rounds, style, (one) => this.#observe(one))
    runner.withholds = 'nothing'
    if (!this.#hasEquivocation && runner.setup.byzantine.nodes.length > 0 && this.#runs % 8 === 0)
      this.#hasEquivocation = hasEquivocation(runner, run)
    if (runner.broken) this.#reportBroken(run, runner.broken.property)
    else if (this.#triggered) this.#heal(this.#triggered)
    // The archive tells states apart by their fields, so it misses those in which only a timer was lost.
    else if (this.#healings.length > 0 && !runner.hasTimers(run)) this.#heal(run)
    else this.#healIfIdle(run)
    if (this.#lastCrash && !this.#violation && this.#isLastCrashDue)
      this.#healAfterCrash(this.#lastCrash, run)
  }

  #drawWithholding(): Runner<N>['withholds'] {
    const random = this.#random
    // A log goes on after its first entry, and that needs the other nodes to commit it.
    const isLog = this.#options.protocol?.shape === 'log'
    // A twin that has decided no longer takes part in later views.
    if (this.#strategy.structure.views)
      return isLog && random.bernoulli(0.15) ? 'nothing' : 'twins too'
    if (!random.bernoulli(isLog ? 0.5 : 0.9)) return 'nothing'
    return random.bernoulli(0.3) ? 'the same decision' : 'twins too'
  }

  get #isLastCrashDue(): boolean {
    return this.#lastCrashSteps <= lastCrashShare * this.#runner.steps
  }

  #healAfterCrash(lastCrash: LastCrash<N>, whole: Run): void {
    const runner = this.#runner
    const before = runner.steps
    const run = lastCrash.variantOf(whole)
    // Finding the messages in flight walks through the run.
    runner.countSteps(1 + (whole.depth >> 2))
    if (run && runner.broken) this.#reportBroken(run, runner.broken.property)
    else if (run) {
      const stalled = this.#healings.find(
        (healing) => healing.mayDependOnLastCrash && healing.seemsStalledAsExtra(run),
      )
      if (stalled) this.#reportStall(stalled, run)
    }
    this.#lastCrashSteps += runner.steps - before
  }

  /** Right after the first decision, the fewest nodes know of it, so the others are most likely to be left behind. */
  #noteTrigger(run: Run): void {
    if (this.#triggered !== undefined || run.isOver) return
    if (this.#healings.some((healing) => healing.isTriggered(run))) this.#triggered = run.copy()
  }

  #observe(run: Run): void {
    if (this.#moved.length === 0 || run.isOver || this.#runner.haveAllDecided(run)) return
    this.#runner.countSteps(this.#archive.observe(run, this.#moved) >> 2)
    this.#moved = []
  }

  #heal(run: Run): void {
    for (const healing of this.#healings) {
      const maxSteps = (livenessShare * this.#runner.steps) / this.#healings.length
      // A chain that has stopped growing does not converge either, so the first property must be tested first.
      if (healing.steps > maxSteps && !healing.isDeclared) return
      if (healing.steps <= maxSteps && healing.seemsStalled(run))
        return this.#reportStall(healing, run)
    }
  }

  /** Few states of a chain are deadlocks, so those that look like one get a share of their own. */
  #healIfIdle(run: Run): void {
    const [growth] = this.#healings
    if (!growth || growth.extraSteps > idleShare * this.#runner.steps) return
    if (growth.seemsDeadlocked(run)) this.#reportStall(growth, run)
  }

  #reportBroken(run: Run, property: string): void {
    const runner = this.#runner
    const shortest = shrunk(runner, run, () => runner.broken?.property === property)
    if (this.#report(property, shortest, run)) return
    throw new UnsoundProtocol(
      `a run that violates ${property} does not replay: a step must depend only on the node's declared state and its event`,
    )
  }

  #reportStall(healing: Healing<N>, run: Run): void {
    if (!healing.isStalled(run)) return
    const runner = this.#runner
    const { property } = healing
    // Without its first decision, the same stall may be that of a fixed leader, which is excused.
    const mustTrigger = healing.isTriggered(run)
    const shortest = shrunk(
      runner,
      run,
      (one) =>
        !runner.broken && (!mustTrigger || healing.isTriggered(one)) && healing.seemsStalled(one),
    )
    runner.broken = undefined
    // The replay delivers the messages in flight in an order of its own, which may break a tie differently.
    this.#isStall =
      this.#report(property, shortest, run) ||
      this.#report(property, healing.drained(shortest), run) ||
      this.#report(property, run, run)
  }

  /** Returns whether the replay confirms the violation. */
  #report(property: string, shortest: Run, found: Run): boolean {
    const path = pathOf(this.#runner, shortest)
    const broken = this.#replayed(property, path)
    if (!broken) return false
    const foundAfter = pathOf(this.#runner, found).length
    this.#violation = { property, message: broken.message, nodes: broken.nodes, path, foundAfter }
    return true
  }

  #replayed(property: string, steps: readonly Step[]): CounterexampleReplay['broken'] {
    try {
      return replayViolation(this.#options as unknown as ExploreOptions, { property, steps }).broken
    } catch (error) {
      if (error instanceof ImpossibleStep) return undefined
      throw error
    }
  }
}
