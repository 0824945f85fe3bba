import type { NodeId } from '../../model/identity.ts'
import type { AnyNode } from '../../model/machine.ts'
import type { ExploredNode } from '../node/explored-node.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { type Setting, settingOf } from '../setup/setting.ts'
import { StateSpace } from '../states/state-space.ts'
import { describeStep, type Step, type StepEffects } from '../world/step.ts'

/** A replayed step, its effects, and the state after it. */
export interface ReplayedStep<N extends AnyNode> extends StepEffects {
  readonly step: Step
  /** The error that the protocol threw, if any. `nodes` then shows the state before the step. */
  readonly thrown: string | undefined
  /** The nodes that are up, by id. They are read-only. */
  readonly nodes: ReadonlyMap<NodeId, N>
  /** The id of the global state. Equal states have equal ids, and the initial state is 0. */
  readonly state: number
}

/** The result of replaying a path: every step, and the final state. */
export interface Replay<N extends AnyNode> {
  /** The nodes that are up before the first step. */
  readonly opening: ReadonlyMap<NodeId, N>
  /** The steps of the path, each with its effects. */
  readonly steps: readonly ReplayedStep<N>[]
  /** The nodes that are up at the end. */
  readonly nodes: ReadonlyMap<NodeId, N>
  /** Snapshots of their state machines at the end. */
  readonly applications: ReadonlyMap<NodeId, Uint8Array>
  /** The final value of the history variable, or undefined if there is none. */
  readonly history: unknown
}

interface Transition extends StepEffects {
  readonly next: number
  readonly thrown: string | undefined
}

/**
 * Replays a path in a world built from the same options. The bounds must allow its steps. Invariants are not
 * checked.
 * @throws RangeError if a step is not enabled, or matches two different messages in flight that print the
 *   same
 */
export function replay<N extends AnyNode>(
  options: ExploreOptions<N>,
  path: readonly Step[],
): Replay<N> {
  return takeSteps(options, path).replay
}

/** Like `replay`, but also returns the state space and the id of the last state. */
export function takeSteps<N extends AnyNode>(
  options: ExploreOptions<N>,
  path: readonly Step[],
): {
  readonly replay: Replay<N>
  readonly setting: Setting<N>
  readonly space: StateSpace<N>
  readonly state: number
} {
  const setting = settingOf({ ...options, symmetry: 'none', reduction: 'none' })
  const space = new StateSpace(setting)
  let state = initialState(space)
  const opening = nodesIn(setting.nodes, space, state)
  const steps = path.map((step): ReplayedStep<N> => {
    const { next, thrown, sent, outputs, replies } = transitionOf(space, state, step)
    state = next
    const nodes = nodesIn(setting.nodes, space, state)
    return { step, sent, outputs, replies, thrown, nodes, state }
  })
  const nodes = nodesIn(setting.nodes, space, state)
  const applications = new Map<NodeId, Uint8Array>()
  for (const [id] of nodes) {
    const node = setting.nodes[id] as ExploredNode<N>
    applications.set(id, node.applicationSnapshot(space.local(state, id)))
  }
  const history = setting.histories?.at(space.history(state))
  return { replay: { opening, steps, nodes, applications, history }, setting, space, state }
}

function initialState<N extends AnyNode>(space: StateSpace<N>): number {
  let first = 0
  let failed: string | undefined
  space.begin({
    reached: (next) => {
      first = next
    },
    threw: (message, node) => {
      failed = `node ${node} throws: ${message}`
    },
  })
  if (failed !== undefined) throw new RangeError(`there is no initial state: ${failed}`)
  return first
}

function transitionOf<N extends AnyNode>(
  space: StateSpace<N>,
  state: number,
  step: Step,
): Transition {
  const wanted = JSON.stringify(step)
  const found: Transition[] = []
  const note = (next: number, thrown: string | undefined): void => {
    if (JSON.stringify(space.step()) === wanted) found.push({ next, thrown, ...space.effects() })
  }
  space.expand(state, {
    reached: (next) => note(next, undefined),
    threw: (message) => note(state, message),
  })
  const [first, second] = found
  if (!first) throw new RangeError(`cannot happen: ${describeStep(step)}`)
  if (second && second.next !== first.next) {
    throw new RangeError(`two different messages look like this: ${describeStep(step)}`)
  }
  return first
}

/** The nodes that are up. A twin is represented by its first copy. */
function nodesIn<N extends AnyNode>(
  explored: readonly ExploredNode<N>[],
  space: StateSpace<N>,
  state: number,
): Map<NodeId, N> {
  const nodes = new Map<NodeId, N>()
  for (const [slot, one] of explored.entries()) {
    if (slot !== one.self) continue
    const node = one.node(space.local(state, slot))
    if (node) nodes.set(one.self, node)
  }
  return nodes
}
