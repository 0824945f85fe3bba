import { maxOf } from '../../base/long-lists.ts'
import {
  mayGrowOnDemand,
  type PropertyName,
  standardPropertiesOf,
} from '../../checkers/standard-properties.ts'
import type { AnyNode, Goal, NodeId, Protocol } from '../../model/index.ts'
import { none } from '../node/local-state.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { Setting } from '../setup/setting.ts'
import type { ContinuedStep } from './fair-run.ts'
import type { Progress } from './stalls.ts'

/** The names of a protocol's liveness properties: its own goal, or else the standard ones. */
export function livenessPropertiesOf(protocol: Protocol): string[] {
  if (protocol.eventually) return [protocol.eventually.property]
  return standardPropertiesOf(protocol).flatMap(({ kind, name, simulatedOnly }) =>
    kind === 'liveness' && !simulatedOnly ? name : [],
  )
}

type Results = Pick<StepOutcome, 'outputs' | 'replies'>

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
  replies.flatMap(({ request, outcome }) => (outcome.kind === 'done' ? request.client : []))

const committedClients = ({ outputs }: Results) =>
  outputs.flatMap((one) => (one.kind === 'committed' && one.request ? one.request.client : []))

/**
 * What a run must achieve. Without a declared goal, the least will do, such as one more decision. Undefined if there
 * is nothing left to achieve.
 * @param past the steps of the correct nodes so far
 */
export function progressOf<N extends AnyNode>(
  protocol: Protocol<N>,
  property: string,
  setting: Setting<N>,
  past: readonly Results[],
): Progress | undefined {
  const { eventually, shape } = protocol
  const run = `a fair run from there${setting.byzantine.nodes.length > 0 ? ', in which the Byzantine nodes are silent,' : ''}`
  if (eventually)
    return {
      isState: goalTest(setting, eventually),
      watch: () => () => false,
      missed: `the goal has not been reached, and ${run} does not reach it`,
    }
  const base = { isState: () => false, ...(shape === 'chain' && chainRunLimits(setting)) }
  const clientsOf = shape === 'chain' ? answeredClients : committedClients
  const served = new Set([undefined, ...past.flatMap(clientsOf)])
  const waiting = setting.commands
    .flatMap((one) => ('kind' in one && !served.has(one.request?.client) ? [one.kind] : []))
    .filter((kind) => kind !== 'read' && kind !== 'other')
  const serves = (step: ContinuedStep) => clientsOf(step.outcome).some((one) => !served.has(one))
  const isOnDemand = shape === 'chain' && mayGrowOnDemand(protocol)
  if (waiting.length === 0 && (isOnDemand || property === 'progress')) return undefined
  const height = maxOf(past.map(heightOf), 0)
  switch (property as Exclude<PropertyName<'liveness'>, 'replicas catch up'>) {
    case 'termination': {
      if (setting.commands.length === 0 || past.some(decides)) return undefined
      const missed = `no correct node has decided, and in ${run} none does`
      return { ...base, watch: () => (step) => decides(step.outcome), missed }
    }
    case 'progress': {
      if (shape !== 'chain') {
        const missed = `a client waits for its write, and ${run} commits nothing more`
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
      return { ...base, watch: () => commonBlockTest(setting), missed }
    }
  }
}

/** The states of a chain grow with every block, so its fair runs must be shorter. */
function chainRunLimits<N extends AnyNode>({ world, globalClock }: Setting<N>) {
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
function commonBlockTest<N extends AnyNode>({ world, byzantine, nodes }: Setting<N>) {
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

/** Whether the correct nodes that are up have reached a goal. */
export function goalTest<N extends AnyNode>(
  { world, byzantine, nodes }: Setting<N>,
  goal: Goal<N>,
): Progress['isState'] {
  return (fields) => {
    const live = new Map<NodeId, N>()
    for (const self of world.nodes) {
      if (byzantine.includes(self) || fields(self) === none) continue
      live.set(self, nodes[self]?.fieldsAt(fields(self)) as N)
    }
    return goal.reached(live)
  }
}
