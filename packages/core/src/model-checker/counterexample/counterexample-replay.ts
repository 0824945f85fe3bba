import type { Goal } from '../../model/goal.ts'
import type { NodeId } from '../../model/identity.ts'
import type { AnyNode } from '../../model/machine.ts'
import { variantNamed } from '../../protocols/catalogue.ts'
import { FairContinuation } from '../liveness/fair-continuation.ts'
import { referenceModels } from '../models/reference-models.ts'
import { none } from '../node/local-state.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { worldOptions } from '../setup/world-options.ts'
import { worldFrom } from '../setup/world-shape.ts'
import type { Counterexample } from './counterexample.ts'
import { type ReplayedStep, takeSteps } from './replay.ts'

/** If a continuation has not reached the goal after this many steps, it counts as never reaching it. */
const maxSteps = 10_000

interface Conflict {
  readonly nodes: readonly NodeId[]
  readonly message: string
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
}

/** The protocol and world to model-check, as plain data. */
export type ExploredSubject = Pick<Counterexample, 'protocol' | 'world'>

/**
 * Builds the options for checking a protocol, a planted bug or a reference model in a world.
 * @throws RangeError for an unknown protocol, or a world that does not fit the protocol
 */
export function optionsOfSubject({ protocol: name, world }: ExploredSubject): ExploreOptions {
  const model = referenceModels.find((known) => known.name === name)
  if (model) return model.options(world as { readonly [name: string]: number })
  const { protocol, node } = variantNamed(name)
  return worldOptions(protocol, worldFrom(world), node)
}

/**
 * Replays the steps of a counterexample, and checks whether its property is violated at the end.
 * @throws RangeError if a step is not enabled, or the world does not exist
 */
export function replayCounterexample(found: Counterexample): CounterexampleReplay {
  const options = optionsOfSubject(found)
  const taken = takeSteps(options, found.steps)
  const { opening, steps } = taken.replay
  return { options, opening, steps, broken: brokenBy(options, found, taken) }
}

type TakenSteps = ReturnType<typeof takeSteps<AnyNode>>

function brokenBy(
  options: ExploreOptions,
  found: Counterexample,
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
  const goal = protocol?.eventually
  return goal?.property === property ? unreached(goal, options, found, taken) : undefined
}

/** Reports a violation if the goal holds neither at the end, nor on the cycle, nor in a fair continuation. */
function unreached(
  goal: Goal,
  options: ExploreOptions,
  { lasso }: Counterexample,
  { replay: { steps, nodes }, setting, space, state }: TakenSteps,
): Conflict | undefined {
  const round = steps.slice(lasso ?? steps.length).map((step) => step.nodes)
  if ([...round, nodes].some((live) => goal.reached(withoutByzantineNodes(options, live))))
    return undefined
  if (lasso !== undefined && !isCyclic(steps, lasso)) return undefined
  const isGoal = (fields: (slot: number) => number): boolean => {
    const live = new Map<NodeId, AnyNode>()
    for (const [slot, node] of setting.nodes.entries()) {
      if (slot === node.self && fields(slot) !== none) live.set(slot, node.fieldsAt(fields(slot)))
    }
    return goal.reached(withoutByzantineNodes(options, live))
  }
  const { kind } = new FairContinuation(setting, space, isGoal, maxSteps).from(state)
  if (kind === 'reached') return undefined
  return {
    nodes: [],
    message: 'the goal has not been reached, and a fair run from there does not reach it',
  }
}

function thrownBy({ step, thrown }: ReplayedStep<AnyNode>): Conflict {
  const node = 'node' in step ? step.node : step.to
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
