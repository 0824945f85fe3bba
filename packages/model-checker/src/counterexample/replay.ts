import { maxOf } from '@quorate/primitives/long-lists'
import type { Micros, NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { situationOf } from '../liveness/fair-run.ts'
import type { ExploredNode } from '../node/explored-node.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { type SearchSetup, searchSetupOf } from '../setup/search-setup.ts'
import { SeenSignatures } from '../states/forgery.ts'
import { Recipients } from '../states/recipients.ts'
import { StateSpace } from '../states/state-space.ts'
import { envelopeView } from '../states/step-view.ts'
import type { Visitor } from '../states/visitor.ts'
import type { ActorStates } from '../world/actor-states.ts'
import type { HistoryVariable } from '../world/history.ts'
import { describeStep, type Step, type StepEffects } from '../world/step.ts'
import { ExtraRequestCheck } from './extra-request-check.ts'
import { decodePayload } from './step-payload.ts'

/** A replayed step, its effects, and the state after it. */
export interface ReplayedStep<N extends AnyNode> extends StepEffects {
  readonly step: Step
  /** The error that the protocol threw, if any. If the protocol threw, `nodes` shows the state before the step. */
  readonly thrown: string | undefined
  /** The nodes that are up, by id. They are read-only. */
  readonly nodes: ReadonlyMap<NodeId, N>
  /** The latest time on any node's clock after the step. Absent in a world whose clocks stand still. */
  readonly timeMicros?: Micros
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
  /** A snapshot of the state machine of each node that is up at the end. */
  readonly applications: ReadonlyMap<NodeId, Uint8Array>
  /** The final value of the history variable, or undefined if the options declare no history variable. */
  readonly history: unknown
}

/** Whether a step delivers a message to a node that is down. That node never gets the message. */
export function reachesDownNode({ step, nodes }: ReplayedStep<AnyNode>): boolean {
  return step.kind === 'deliver' && !nodes.has(step.to)
}

/** Like `describeStep`, which cannot know that the receiver of a message is down. */
export function describeReplayedStep(replayed: ReplayedStep<AnyNode>): string {
  const { step } = replayed
  return step.kind === 'deliver' && reachesDownNode(replayed)
    ? `node ${step.to} is down, so a message is ${describeStep({ ...step, kind: 'lose' })}`
    : describeStep(step)
}

/** A path has a step that is not enabled. */
export class ImpossibleStep extends RangeError {}

interface Transition extends StepEffects {
  readonly next: number
  readonly thrown: string | undefined
}

/**
 * Replays a path in a world built from the same options. The bounds must allow the path's steps. Invariants are not
 * checked.
 * @throws RangeError if a step is not enabled. It also throws if a step is ambiguous, because it matches two different
 * messages in flight that print the same.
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
  readonly setup: SearchSetup<N>
  readonly space: StateSpace<N>
  readonly state: number
} {
  const plain = searchSetupOf({
    ...options,
    ...(options.history && { history: withOwnViolations(options.history) }),
    symmetry: 'none',
    reduction: 'none',
  })
  // The deep search also takes the losses that an exhaustive search leaves out.
  const lossWithSender = plain.lossWithSender && { ...plain.lossWithSender, isExplored: true }
  const setup = { ...plain, lossWithSender }
  const space = new StateSpace(setup)
  let state = initialState(space)
  const opening = nodesIn(setup.nodes, space, state)
  const signatures = new SeenSignatures(setup)
  const extras = new ExtraRequestCheck(setup)
  const steps = path.map((step): ReplayedStep<N> => {
    signatures.addSent(space.inFlight(state))
    const { next, ...effects } =
      step.kind === 'lie'
        ? lieTransition(setup, space, state, step, signatures)
        : step.kind === 'propose' && step.encoded !== undefined
          ? extraTransition(setup, space, state, step, extras)
          : transitionOf(space, state, step)
    extras.note(step, effects)
    state = next
    const nodes = nodesIn(setup.nodes, space, state)
    const time = timeIn(setup, situationOf(setup, space, state).locals)
    return { step, ...effects, nodes, state, ...time }
  })
  const nodes = nodesIn(setup.nodes, space, state)
  const applications = new Map<NodeId, Uint8Array>()
  for (const [id] of nodes) {
    const node = setup.nodes[id] as ExploredNode<N>
    applications.set(id, node.applicationSnapshot(space.local(state, id)))
  }
  const history = setup.histories?.at(space.history(state))
  return { replay: { opening, steps, nodes, applications, history }, setup, space, state }
}

/**
 * A search merges histories that differ only in how a property is violated. A replay also computes the steps that its
 * path does not take, so with that rule it could report the violation of one of those.
 */
function withOwnViolations<H>(history: HistoryVariable<H>): HistoryVariable<H> {
  const { identity, always } = history
  const violationsOf = (value: H) => JSON.stringify(always.map((one) => one.broken(value)))
  const equal = (left: H, right: H) =>
    identity.equal(left, right) && violationsOf(left) === violationsOf(right)
  return {
    ...history,
    // A copy of an instance of a class does not have its methods.
    observes: (step) => history.observes(step),
    after: (value, step) => history.after(value, step),
    ...(history.isExcluded && { isExcluded: history.isExcluded.bind(history) }),
    identity: { hash: (value) => identity.hash(value), equal },
  }
}

/** The time of a state, as a part of a replayed step. */
export function timeIn<N extends AnyNode>(
  { world, nodes }: SearchSetup<N>,
  locals: readonly number[],
): Pick<ReplayedStep<N>, 'timeMicros'> {
  if (world.clock === 'still') return {}
  return {
    timeMicros: maxOf(
      nodes.map((node, slot) => node.stateOf(locals[slot] as number).clockMicros),
      0,
    ),
  }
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
  expand = (visitor: Visitor): unknown => space.expand(state, visitor),
): Transition {
  const wanted = JSON.stringify(step)
  const found: Transition[] = []
  const note = (next: number, thrown: string | undefined): void => {
    if (JSON.stringify(space.step()) === wanted) found.push({ next, thrown, ...space.effects() })
  }
  expand({
    reached: (next) => note(next, undefined),
    threw: (message) => note(state, message),
  })
  const [first, second] = found
  if (!first) throw new ImpossibleStep(`cannot happen: ${describeStep(step)}`)
  if (second && second.next !== first.next) {
    throw new RangeError(`two different messages look like this: ${describeStep(step)}`)
  }
  return first
}

function extraTransition<N extends AnyNode>(
  setup: SearchSetup<N>,
  space: StateSpace<N>,
  state: number,
  { encoded, ...step }: Extract<Step, { readonly kind: 'propose' }>,
  extras: ExtraRequestCheck<N>,
): Transition {
  const slot = step.copy === 'second' ? setup.twins.secondOf(step.node) : step.node
  const event = extras.eventOf(step.request, encoded as string)
  if (event === undefined || !setup.nodes[slot]?.isUp(space.local(state, slot)))
    throw new ImpossibleStep(`cannot happen: ${describeStep(step)}`)
  return transitionOf(space, state, step, (visitor) => space.request(state, visitor, slot, event))
}

function lieTransition<N extends AnyNode>(
  setup: SearchSetup<N>,
  space: StateSpace<N>,
  state: number,
  step: Extract<Step, { readonly kind: 'lie' }>,
  signatures: SeenSignatures<N>,
): Transition {
  const { world, twins, bounds, nodeClass } = setup
  const refuse = (why: string) => new ImpossibleStep(`cannot happen, ${why}: ${describeStep(step)}`)
  if (!bounds.lies || !twins.isTwin(step.node) || !world.nodes.includes(step.to))
    throw refuse('since the world has no such lies')
  const message = decodePayload(nodeClass.schema.message, step.encoded)
  if (message === undefined) throw refuse('since it is no message of the protocol')
  const envelope = world.envelopes.intern(step.node, step.to, message)
  if (signatures.isForged(envelope)) throw refuse('since it forges a signature')
  const sent = [envelopeView(setup, envelope)]
  return {
    next: withEnvelope(setup, space, state, envelope),
    thrown: undefined,
    sent,
    outputs: [],
    replies: [],
  }
}

/** The same state with one more envelope in flight. */
function withEnvelope<N extends AnyNode>(
  setup: SearchSetup<N>,
  space: StateSpace<N>,
  state: number,
  envelope: number,
): number {
  const slot = new Recipients(setup).of(envelope)
  const vector = space.vector(state)
  vector[slot] = (setup.actors[slot] as ActorStates).withEnvelope(vector[slot] as number, envelope)
  return space.intern(vector)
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
    const node = one.inspected(space.local(state, slot))
    if (node) nodes.set(one.self, node)
  }
  return nodes
}
