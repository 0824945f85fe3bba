import { goalNamed } from '@quorate/properties/specification/goals'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { Protocol } from '@quorate/protocol-api/contract/protocol'
import { worldFrom } from '@quorate/protocol-api/worlds/world-shape'
import { variantNamed } from '@quorate/protocols/catalogue'
import {
  defaultMaxSteps,
  FairContinuation,
  type LoopingSteps,
} from '../liveness/fair-continuation.ts'
import { type Situation, situationOf, stayingDownForGoals } from '../liveness/fair-run.ts'
import { demandOf, livenessPropertiesOf } from '../liveness/progress.ts'
import { Stalls } from '../liveness/stalls.ts'
import { referenceModels } from '../models/reference-models.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { worldOptions } from '../setup/world-options.ts'
import { envelopeView, stepView } from '../states/step-view.ts'
import type { Step } from '../world/step.ts'
import type { Counterexample } from './counterexample.ts'
import { type ReplayedStep, takeSteps, timeIn } from './replay.ts'

interface Conflict {
  readonly nodes: readonly NodeId[]
  readonly message: string
}

/** How a run that never reaches its goal goes on beyond the bounds of its world. */
interface ContinuedRun {
  readonly steps: readonly ReplayedStep<AnyNode>[]
  /** The index at which these steps begin to repeat; undefined if the run comes to a halt. */
  readonly lasso: number | undefined
}

/** The result of replaying a counterexample. */
export interface CounterexampleReplay {
  readonly options: ExploreOptions
  /** The nodes that are up before the first step. */
  readonly opening: ReadonlyMap<NodeId, AnyNode>
  readonly steps: readonly ReplayedStep<AnyNode>[]
  /**
   * The nodes involved in the violation and a one-sentence message. Undefined if the property holds at the
   * end.
   */
  readonly broken: Conflict | undefined
  /** For a liveness violation whose steps have no cycle. */
  readonly continuation?: ContinuedRun
}

/** The protocol and world to model-check, as plain data. */
export type ExploredSubject = Pick<Counterexample, 'protocol' | 'world'>

/**
 * Builds the options for checking a protocol, a planted bug or a reference model in a world.
 * @throws RangeError for an unknown protocol, or a world that does not fit the protocol
 */
export function optionsOfSubject({ protocol: name, world }: ExploredSubject): ExploreOptions {
  const model = referenceModels.find((known) => known.name === name)
  // A user's protocol may have the name of a model, but only a protocol's world has a name.
  if (model && !('name' in world))
    return model.options(world as { readonly [name: string]: number })
  const { protocol, node } = variantNamed(name)
  return worldOptions(protocol, worldFrom(world), node)
}

/**
 * Replays the steps of a counterexample, and checks whether its property is violated at the end.
 * @throws RangeError if a step is not enabled, or the world does not exist
 */
export function replayCounterexample(found: Counterexample): CounterexampleReplay {
  return replayViolation(optionsOfSubject(found), found)
}

/** A path and the property that it is said to violate. */
type ClaimedViolation = Pick<Counterexample, 'property' | 'steps' | 'lasso'>

/** Like `replayCounterexample`, for any world. */
export function replayViolation(
  options: ExploreOptions,
  found: ClaimedViolation,
): CounterexampleReplay {
  const taken = takeSteps(options, found.steps)
  const { opening, steps } = taken.replay
  const { protocol } = options
  const isLiveness =
    protocol &&
    livenessPropertiesOf(protocol).includes(found.property) &&
    !protocol.invariants.some(({ property }) => property === found.property) &&
    steps.at(-1)?.thrown === undefined
  const verdict = isLiveness
    ? unreached(protocol, found, taken)
    : { broken: brokenBy(options, found, taken) }
  return { options, opening, steps, ...verdict }
}

/** The steps of a counterexample followed by those of its continuation, and the index at which they repeat. */
export function stepsWithLoop(
  found: Counterexample,
  { steps, continuation }: CounterexampleReplay,
): ContinuedRun {
  if (!continuation) return { steps, lasso: found.lasso }
  const { lasso } = continuation
  return {
    steps: [...steps, ...continuation.steps],
    lasso: lasso === undefined ? undefined : steps.length + lasso,
  }
}

type TakenSteps = ReturnType<typeof takeSteps<AnyNode>>

function brokenBy(
  options: ExploreOptions,
  found: ClaimedViolation,
  taken: TakenSteps,
): Conflict | undefined {
  const { property } = found
  const { steps, nodes, history } = taken.replay
  const last = steps.at(-1)
  if (last?.thrown !== undefined) return property === 'assertion' ? thrownBy(last) : undefined
  const honest = withoutByzantineNodes(options, nodes)
  const { protocol, settled = [] } = options
  const invariants = options.invariants ?? protocol?.invariants ?? []
  for (const invariant of [...invariants, ...settled]) {
    const broken = invariant.property === property ? invariant.broken(honest) : undefined
    if (broken) return broken
  }
  for (const invariant of options.history?.always ?? []) {
    const broken = invariant.property === property ? invariant.broken(history) : undefined
    if (broken) return broken
  }
  return undefined
}

/** A declared goal must be reached both if the tolerated nodes stay down, and if they restart. */
function unreached(
  protocol: Protocol,
  found: ClaimedViolation,
  taken: TakenSteps,
): Pick<CounterexampleReplay, 'broken' | 'continuation'> {
  const { setup, space, state } = taken
  const start = situationOf(setup, space, state)
  const isGoal = !setup.roleFaults && goalNamed(protocol, found.property) !== undefined
  const stayingDown = isGoal ? stayingDownForGoals(setup, start.locals) : []
  if (stayingDown.length > 0) {
    const withoutThem = unreachedFrom({ ...start, stayingDown }, protocol, found, taken)
    if (withoutThem.broken) return withoutThem
  }
  return unreachedFrom(start, protocol, found, taken)
}

/** Reports a violation if there is progress neither at the end, nor on the cycle, nor in a fair continuation. */
function unreachedFrom(
  start: Situation,
  protocol: Protocol,
  { property, lasso }: ClaimedViolation,
  taken: TakenSteps,
): Pick<CounterexampleReplay, 'broken' | 'continuation'> {
  const { replay, setup, space } = taken
  const { steps } = replay
  const past = steps
    .map(({ step, outputs, replies }) => ({ node: nodeOf(step), outputs, replies }))
    .filter(({ node }) => !setup.byzantine.includes(node))
  const progress = demandOf(protocol, property, setup)(start, () => past)
  if (!progress) return { broken: undefined }
  // `LivenessCheck` judges by the round-robin run alone, and its counterexamples may have a cycle.
  const isOfEventually = protocol.eventually?.property === property
  const { kind } =
    isOfEventually && (lasso !== undefined || !goalNamed(protocol, property))
      ? new FairContinuation(setup, progress.isState, defaultMaxSteps).from(start)
      : { kind: 'long' }
  const broken = { nodes: [], message: progress.missed }
  if (lasso !== undefined) {
    const isGoal = (step: ReplayedStep<AnyNode>) =>
      progress.isState(situationOf(setup, space, step.state))
    const isLoop = isCyclic(steps, lasso) && !steps.slice(lasso).some(isGoal)
    return { broken: isLoop && isOfEventually && kind !== 'reached' ? broken : undefined }
  }
  if (kind === 'reached') return { broken: undefined }
  if (kind !== 'long') {
    const loop = new FairContinuation(setup, progress.isState, defaultMaxSteps).stepsFrom(start)
    return { broken, continuation: continuedRun(setup, loop) }
  }
  const stall = new Stalls(setup).from(start, progress)
  if (!stall) return { broken: undefined }
  const { message } = stall
  return { broken: { nodes: [], message }, continuation: continuedRun(setup, stall) }
}

function continuedRun(setup: TakenSteps['setup'], { steps, lasso }: LoopingSteps): ContinuedRun {
  const liveNodes = (locals: readonly number[]) =>
    new Map(
      setup.world.nodes.flatMap((self) => {
        const node = setup.nodes[self]?.node(locals[self] as number)
        return node ? [[self, node] as const] : []
      }),
    )
  const replayed = steps.map(({ slot, event, outcome, locals }) => ({
    step: stepView(setup, slot, event, outcome.drawn),
    sent: outcome.sent.map((id) => envelopeView(setup, id)),
    outputs: outcome.outputs,
    replies: outcome.replies,
    thrown: outcome.thrown,
    ...(outcome.invoked && { invoked: { request: outcome.invoked, command: outcome.command } }),
    nodes: liveNodes(locals),
    // States beyond the bounds have no id.
    state: -1,
    ...timeIn(setup, locals),
  }))
  return { steps: replayed, lasso }
}

/** The node that takes a step. */
function nodeOf(step: Step): NodeId {
  return 'node' in step ? step.node : step.to
}

function thrownBy({ step, thrown }: ReplayedStep<AnyNode>): Conflict {
  const node = nodeOf(step)
  return { nodes: [node], message: `node ${node}: ${thrown}` }
}

/** The correct nodes. Properties do not apply to Byzantine ones. */
function withoutByzantineNodes(
  { twins = [], attackers = [] }: ExploreOptions,
  nodes: ReadonlyMap<NodeId, AnyNode>,
): ReadonlyMap<NodeId, AnyNode> {
  const honest = new Map(nodes)
  for (const { node } of [...twins, ...attackers]) honest.delete(node)
  return honest
}

/** Whether the steps from index `lasso` on form a cycle. */
function isCyclic(steps: readonly ReplayedStep<AnyNode>[], lasso: number): boolean {
  const before = lasso === 0 ? 0 : steps[lasso - 1]?.state
  return steps.at(-1)?.state === before
}
