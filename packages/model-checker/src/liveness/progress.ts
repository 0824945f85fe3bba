import { maxOf } from '@quorate/primitives/long-lists'
import { goalNamed, goalsOf } from '@quorate/properties/specification/goals'
import {
  mayGrowOnDemand,
  type PropertyName,
  promisesResults,
  standardPropertiesOf,
} from '@quorate/properties/standard-properties'
import type { AnyNode, NodeId, Protocol } from '@quorate/protocol-api'
import { isBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import { refusalReasonOf } from '@quorate/protocol-api/contract/chain-state'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { initialStateOf } from '../states/initial-state.ts'
import { ClientProgress } from './client-progress.ts'
import type { ContinuedStep } from './fair-run.ts'
import { GoalConditions, goalTest, type VisibleState } from './goal-conditions.ts'
import { livenessBoundMicros, type Progress } from './stalls.ts'

/** The names of the liveness properties that the model checker knows: the standard ones, and then the goals. */
export function livenessPropertiesOf(protocol: Protocol): string[] {
  const { eventually } = protocol
  const standard =
    eventually && isBuiltIn(eventually)
      ? [eventually.property]
      : standardPropertiesOf(protocol).flatMap(({ kind, name, simulatedOnly }) =>
          kind === 'liveness' && !simulatedOnly ? name : [],
        )
  return [...new Set([...standard, ...goalsOf(protocol).map(({ property }) => property)])]
}

/** Whether the protocol states this property itself, and so promises it whichever nodes fail. */
export function isDeclaredGoal<N extends AnyNode>(
  protocol: Protocol<N>,
  property: string,
): boolean {
  return protocol.eventually?.property === property || goalNamed(protocol, property) !== undefined
}

/** Whether this property is the progress that a sequential model demands. */
export function isClientProgress<N extends AnyNode>(
  protocol: Protocol<N>,
  property: string,
  { clients }: SearchSetup<N>,
): boolean {
  return property === 'progress' && clients !== undefined && promisesResults(protocol as never)
}

type Results = Pick<StepOutcome, 'outputs' | 'replies'>

/** A step of a correct node, in the run so far. */
type PastStep = Results & { readonly node: NodeId }

const chainRunSteps = 400
const minNewBlocks = 4
/** A lottery has no winner for this many block intervals with a probability of 2 in a billion. */
const minStallIntervals = 20
/** With a global clock, the run by deadlines is a real one, so few others are needed. */
const timedRandomRuns = 6

const decides = ({ outputs }: Results) => outputs.some(({ kind }) => kind === 'decided')

const heightIn = ({ outputs }: Results, kind: 'adopted' | 'finalised') =>
  maxOf(
    outputs.map((one) => (one.kind === kind ? one.height : 0)),
    0,
  )

const heightOf = (results: Results) => heightIn(results, 'adopted')

const answeredClients = ({ replies }: Results) =>
  replies.flatMap(({ request, outcome }) =>
    outcome.kind === 'done' || refusalReasonOf(outcome) !== undefined ? request.client : [],
  )

const committedClients = ({ outputs }: Results) =>
  outputs.flatMap((one) => (one.kind === 'committed' && one.request ? one.request.client : []))

function fairRunWords<N extends AnyNode>({ byzantine }: SearchSetup<N>): string {
  return `a fair run from there${byzantine.nodes.length > 0 ? ', in which the Byzantine nodes are silent,' : ''}`
}

/** What a run must achieve once a goal is demanded. */
export function progressTowards<N extends AnyNode>(
  conditions: GoalConditions<N>,
  setup: SearchSetup<N>,
): Progress {
  const isState = (state: VisibleState) => conditions.at(state).eventually
  const run = fairRunWords(setup)
  const missed = `the goal has not been reached, and ${run} does not reach it`
  const progress = { isState, watch: () => () => false, missed, minMicros: livenessBoundMicros }
  if (!conditions.staysTrue) return progress
  const missedIn = (states: readonly VisibleState[]) =>
    states.some(isState)
      ? `the goal must stay true, but in ${run} it becomes false again and again`
      : `the goal must become true and stay true, but in ${run} it ends up false for good`
  return { ...progress, staysTrue: true, missedIn }
}

/** Tells what a run must achieve from its current state. Undefined if there is nothing left to achieve. */
export type Demand = (state: VisibleState, past: () => readonly PastStep[]) => Progress | undefined

export function demandOf<N extends AnyNode>(
  protocol: Protocol<N>,
  property: string,
  setup: SearchSetup<N>,
): Demand {
  const goal = goalNamed(protocol, property)
  const { eventually } = protocol
  if (goal) {
    const conditions = new GoalConditions(setup, goal)
    const progress = progressTowards(conditions, setup)
    return (state) => (conditions.at(state).whenever ? progress : undefined)
  }
  if (eventually?.property === property) {
    const missed = `the goal has not been reached, and ${fairRunWords(setup)} does not reach it`
    const progress = { isState: goalTest(setup, eventually), watch: () => () => false, missed }
    return () => progress
  }
  if (isClientProgress(protocol, property, setup)) {
    const clients = new ClientProgress(protocol, setup)
    return (state) => clients.from(state)
  }
  return (state, past) => standardProgress(protocol, property, setup, state, past())
}

/** For all but termination the least will do, such as one more committed request. */
function standardProgress<N extends AnyNode>(
  protocol: Protocol<N>,
  property: string,
  setup: SearchSetup<N>,
  state: VisibleState,
  past: readonly PastStep[],
): Progress | undefined {
  if (property === 'termination') return termination(setup, state, past)
  const { shape } = protocol
  const run = fairRunWords(setup)
  const base = { isState: () => false, ...(shape === 'chain' && chainRunLimits(setup)) }
  const clientsOf = shape === 'log' ? committedClients : answeredClients
  const served = new Set([undefined, ...past.flatMap(clientsOf)])
  const waiting = setup.commands
    .flatMap((one) => ('kind' in one && !served.has(one.request?.client) ? [one.kind] : []))
    .filter((kind) => kind !== 'read' && kind !== 'other')
  const serves = (step: ContinuedStep) => clientsOf(step.outcome).some((one) => !served.has(one))
  const isOnDemand = shape === 'chain' && mayGrowOnDemand(protocol)
  if (waiting.length === 0 && (isOnDemand || property === 'progress')) return undefined
  const height = maxOf(past.map(heightOf), 0)
  switch (property as Exclude<PropertyName<'liveness'>, 'termination' | 'replicas catch up'>) {
    case 'progress': {
      if (shape !== 'chain') {
        const missed = `a client waits for its write, and ${run} ${shape === 'log' ? 'commits nothing more' : 'answers no request'}`
        return { ...base, watch: () => serves, missed }
      }
      const kind = waiting.includes('included') ? 'adopted' : 'finalised'
      const missed = `a client waits for its receipt, and ${run} gives none`
      return { ...base, watch: () => receiptTest(height, kind, serves), missed }
    }
    case 'chain growth': {
      const missed = `the chain has height ${height}, and ${run} stops adding blocks`
      return { ...base, watch: () => growthTest(height, isOnDemand ? serves : () => false), missed }
    }
    case 'convergence': {
      // Its last block may be under way already, and no other need follow.
      if (isOnDemand && past.some(heightOf)) return undefined
      const missed = `${run} never brings all nodes onto one chain`
      return { ...base, watch: () => commonBlockTest(setup), missed }
    }
  }
}

/** Every correct node that is up must decide. */
function termination<N extends AnyNode>(
  setup: SearchSetup<N>,
  { locals }: VisibleState,
  past: readonly PastStep[],
): Progress | undefined {
  const { world, byzantine, nodes, bounds, commands, roleFaults } = setup
  const stayingDown = roleFaults?.stayingDown(locals) ?? []
  const deciders = [...openingDeciders(setup), ...past.filter(decides).map(({ node }) => node)]
  const waiting = world.nodes.filter(
    (node) =>
      !byzantine.includes(node) &&
      !deciders.includes(node) &&
      !stayingDown.includes(node) &&
      (bounds.restarts !== 0 || nodes[node]?.isUp(locals[node] as number)),
  )
  if (waiting.length === 0 || (commands.length === 0 && deciders.length === 0)) return undefined
  const run = fairRunWords(setup)
  const missed =
    deciders.length === 0
      ? `no correct node has decided, and in ${run} not all of them do`
      : `node ${deciders[0]} has decided, but in ${run} not all of the others do`
  const watch = () => {
    const left = new Set(waiting)
    return ({ slot, outcome }: ContinuedStep) =>
      decides(outcome) && left.delete(slot) && left.size === 0
  }
  return { isState: () => false, watch, missed }
}

/** The correct nodes that decide before the first step of a run. */
function openingDeciders<N extends AnyNode>(setup: SearchSetup<N>): readonly NodeId[] {
  const first = initialStateOf(setup)
  return 'thrown' in first ? [] : first.deciders.filter((node) => !setup.byzantine.includes(node))
}

/** The states of a chain grow with every block, so its fair runs must be shorter. */
function chainRunLimits<N extends AnyNode>({ world, globalClock }: SearchSetup<N>) {
  const minMicros = minStallIntervals * world.blockIntervalMicros
  return {
    maxSteps: chainRunSteps,
    ...(globalClock && { minMicros, maxRandomRuns: timedRandomRuns }),
  }
}

/** A receipt is overdue only once several new blocks are adopted, or final. A short run may not get that far. */
function receiptTest(
  height: number,
  kind: 'adopted' | 'finalised',
  serves: (step: ContinuedStep) => boolean,
) {
  let [steps, blocks] = [0, 0]
  return (step: ContinuedStep) => {
    blocks = Math.max(blocks, heightIn(step.outcome, kind) - height)
    return serves(step) || (++steps >= chainRunSteps / 2 && blocks < minNewBlocks)
  }
}

/** One more block may have been under way, so it takes several, unless blocks need too many steps for that. */
function growthTest(height: number, isDone: (step: ContinuedStep) => boolean) {
  let [steps, blocks] = [0, 0]
  return (step: ContinuedStep) => {
    blocks = Math.max(blocks, heightOf(step.outcome) - height)
    return isDone(step) || blocks >= (++steps < chainRunSteps / 2 ? minNewBlocks : 1)
  }
}

/** Watches a fair run until every correct node that is up has adopted the same block in it. */
function commonBlockTest<N extends AnyNode>({ world, byzantine, nodes }: SearchSetup<N>) {
  const adopters = new Map<string, Set<number>>()
  return ({ slot, outcome, locals }: ContinuedStep) =>
    outcome.outputs
      .flatMap((one) => (one.kind === 'adopted' ? one.connected : []))
      .some((block) => {
        const slots = (adopters.get(block) ?? new Set<number>()).add(slot)
        adopters.set(block, slots)
        return world.nodes.every(
          (id) => slots.has(id) || byzantine.includes(id) || !nodes[id]?.isUp(locals[id] as number),
        )
      })
}
