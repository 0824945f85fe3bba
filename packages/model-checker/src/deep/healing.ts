import {
  faultyAfterCrash,
  goalNamed,
  recoversFromDisk,
} from '@quorate/properties/specification/goals'
import type { AnyNode, NodeId, Protocol } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import { minimalSets, type NeededNodes } from '@quorate/protocol-api/system-model/needed-nodes'
import { tolerates } from '@quorate/protocol-api/system-model/node-faults'
import { type Situation, stayingDownForGoals } from '../liveness/fair-run.ts'
import { type Demand, demandOf, isClientProgress, isDeclaredGoal } from '../liveness/progress.ts'
import { type Progress, quickEffort, Stalls } from '../liveness/stalls.ts'
import { crash, deliver, kindOf, type LocalEvent, localEvent } from '../node/local-event.ts'
import { envelopeOf, type Run, senderOf } from './run.ts'
import type { Runner } from './runner.ts'

/** A step of a fair run mostly runs the protocol's code. */
const stepsPerFairStep = 5

/** Heals the network at the end of runs, and demands progress. */
export class Healing<N extends AnyNode> {
  /** The number of states from which progress was demanded. */
  states = 0
  /** The work on states that have a share of their own, in the runner's steps. */
  extraSteps = 0
  /** Set if the protocol may never decide in this world. Termination then applies only after a first decision. */
  needsDecision = false
  /** The sets of stopped nodes that have excused a stall. */
  neededNodes: NeededNodes = []
  readonly property: string
  readonly isDeclared: boolean
  readonly #demand: Demand
  /** Whether the property is a goal, or the progress that a model demands. */
  readonly #isGoal: boolean
  readonly #isOfClients: boolean
  readonly #isConditional: boolean
  readonly #runner: Runner<N>
  readonly #protocol: Protocol<N>
  readonly #stalls: Stalls<N>

  constructor(runner: Runner<N>, protocol: Protocol<N>, property: string) {
    this.property = property
    this.#isOfClients = isClientProgress(protocol, property, runner.setup)
    this.isDeclared = this.#isOfClients || isDeclaredGoal(protocol, property)
    this.#demand = demandOf(protocol, property, runner.setup)
    const goal = goalNamed(protocol, property)
    this.#isGoal = goal !== undefined || this.#isOfClients
    this.#isConditional = goal?.whenever !== undefined
    this.#runner = runner
    this.#protocol = protocol
    this.#stalls = new Stalls(runner.setup)
  }

  /** The other work so far, in the runner's steps. */
  get steps(): number {
    return this.#stalls.steps * stepsPerFairStep - this.extraSteps
  }

  /** Whether something has happened that obliges the other nodes: a decision, or a state that satisfies `whenever`. */
  isTriggered(run: Run): boolean {
    if (this.#isConditional) return this.#demand(run, () => [])?.isState(run) === false
    return this.property === 'termination' && !this.isDeclared && run.deciders !== 0
  }

  /** Like `seemsStalled` for the growth of a chain, but cheap unless no node can make the next block by itself. */
  seemsDeadlocked(run: Run): boolean {
    if (this.property !== 'chain growth' || this.#hasNextBlock(run)) return false
    return this.seemsStalledAsExtra(run)
  }

  /**
   * Whether a crash at the end of a run may keep this property from being reached. On lossy channels, the standard
   * properties must outlast lost messages anyway, and nodes restart.
   */
  get mayDependOnLastCrash(): boolean {
    const { budgets, lossWithSender } = this.#runner.setup
    if (budgets.crashes.limit === 0 || this.#protocol.shape === 'chain') return false
    return this.#isGoal || (lossWithSender !== undefined && !channelFaultsOf(this.#protocol).lose)
  }

  /** Like `seemsStalled`, but the work counts as `extraSteps`. */
  seemsStalledAsExtra(run: Run): boolean {
    const before = this.steps
    const result = this.seemsStalled(run)
    this.extraSteps += this.steps - before
    return result
  }

  #hasNextBlock(run: Run): boolean {
    const runner = this.#runner
    const extendsChain = (slot: number, event: LocalEvent) =>
      (kindOf(event) === 'timeout' || kindOf(event) === 'mine') &&
      runner.outcomes(run, slot, event).some(({ outputs }) => outputs.length > 0)
    return run.locals.some(
      (local, slot) =>
        runner.isCorrect(slot) &&
        runner
          .node(slot)
          .ownEvents(local)
          .some((event) => extendsChain(slot, event)),
    )
  }

  /** Whether a few fair runs from the end of this one make no progress. */
  seemsStalled(run: Run): boolean {
    return this.#test(
      run,
      (start, progress) => !this.#stalls.mayProgress(start, progress, quickEffort),
    )
  }

  /** Numbers may grow in the loop only if the initial state makes progress. Else the protocol may just be slow. */
  isStalled(run: Run): boolean {
    if (this.#dependsOnStoppedNodes(run)) return false
    return this.#test(run, (start, progress) => {
      const stall = this.#stalls.from(start, progress)
      // A goal has a time bound instead.
      const hasStarted =
        run !== this.#runner.initial || this.property === 'convergence' || this.#isGoal
      return stall !== undefined && (stall.isExact || hasStarted)
    })
  }

  /** The run, followed by the delivery of the correct nodes' messages in the order in which they were sent. */
  drained(run: Run): Run {
    const runner = this.#runner
    const copy = run.copy()
    const deliverable = copy.pending.splice(0).filter((one) => runner.isCorrect(senderOf(one)))
    for (const envelope of deliverable.map(envelopeOf))
      if (!copy.isOver)
        runner.move(copy, runner.recipients.of(envelope), localEvent(deliver, envelope), 0)
    runner.broken = undefined
    return copy
  }

  /** Without a declared goal, a protocol need not outlast a node that it cannot even start without: a fixed leader. */
  #dependsOnStoppedNodes(run: Run): boolean {
    const runner = this.#runner
    // Roles say which nodes may stay down.
    if (runner.setup.roleFaults) return false
    // Even without a fixed leader, the decision of a node that is still up must reach the others, unless the
    // leader's crash has cut the broadcast of that decision short.
    const hasDecided =
      this.property === 'termination' &&
      run.deciders !== 0 &&
      !run.moves().some(({ fault }) => fault === 'lose with sender')
    if (this.isDeclared || hasDecided || runner.setup.bounds.restarts !== 0 || run.crashed === 0)
      return false
    const control = runner.initial.copy()
    const stopped = [...run.locals.keys()].filter((slot) => run.crashed & (1 << slot))
    for (const slot of stopped) runner.move(control, slot, localEvent(crash, 0), 0)
    runner.broken = undefined
    const isNeeded = this.seemsStalled(control)
    if (isNeeded) this.neededNodes = minimalSets([...this.neededNodes, stopped])
    return isNeeded
  }

  #promisesProgress(run: Run): boolean {
    const { world, byzantine, bounds, roleFaults } = this.#runner.setup
    const { length } = world.nodes
    if (roleFaults) {
      const crashed = world.nodes.filter((node) => this.#isOfClients && run.crashed & (1 << node))
      const forgetful = faultyAfterCrash(this.#protocol as never, length, crashed)
      return (
        roleFaults.promisesProgress(run.locals) &&
        tolerates(this.#protocol, length, [...byzantine.nodes, ...forgetful])
      )
    }
    // A protocol without a disk may never recover once more nodes have crashed than it tolerates.
    const recovers = this.#isGoal && recoversFromDisk(this.#protocol) && bounds.restarts !== 0
    const faulty = world.nodes.filter(
      (node) => byzantine.includes(node) || (!recovers && run.crashed & (1 << node)),
    )
    return tolerates(this.#protocol, length, faulty) && this.#leavesEnoughVoters(run, faulty)
  }

  /** Whether the current configurations and the requested ones tolerate the nodes that are faulty or stay down. */
  #leavesEnoughVoters(run: Run, faulty: readonly NodeId[]): boolean {
    const { setup, extraRequests } = this.#runner
    const absent = [...faulty, ...(this.#isGoal ? stayingDownForGoals(setup, run.locals) : [])]
    if (absent.length === 0 || !setup.toleratedCrashes) return true
    const requested = extraRequests.requestedVoters(run)
    return setup.toleratedCrashes.leavesEnoughVoters(absent, run.locals, requested)
  }

  #test(run: Run, isStalled: (start: Situation, progress: Progress) => boolean): boolean {
    const runner = this.#runner
    const { histories } = runner.setup
    if (histories?.isExcluded(run.history) || (this.needsDecision && run.deciders === 0))
      return false
    if (!this.#promisesProgress(run)) return false
    const progress = this.#demand(run, () =>
      run
        .moves()
        .flatMap(({ slot, outcome: { outputs, replies } }) =>
          runner.isCorrect(slot) ? { node: slot, outputs, replies } : [],
        ),
    )
    if (!progress) return false
    const { locals, history } = run
    const isOwnGoal = this.#isGoal && !this.#isOfClients
    const stayingDown = isOwnGoal ? stayingDownForGoals(runner.setup, locals) : undefined
    const before = this.steps
    const result = isStalled(
      { locals, inFlight: runner.inFlight(run), history, stayingDown },
      progress,
    )
    runner.countSteps(this.steps - before)
    this.states += 1
    return result
  }
}
