import {
  mayGrowOnDemand,
  type PropertyName,
  standardPropertiesOf,
} from '../../checkers/standard-properties.ts'
import type { AnyNode, Goal, NodeId, Protocol } from '../../model/index.ts'
import { maxOf } from '../../model/long-lists.ts'
import { none } from '../node/local-state.ts'
import type { StepOutcome } from '../node/step-outcome.ts'
import type { Setting } from '../setup/setting.ts'
import type { ContinuedStep } from './fair-run.ts'
import type { Progress } from './stalls.ts'

/** The names of a protocol's liveness properties: its own goal, or else the standard ones. */
export function livenessPropertiesOf(protocol: Protocol): string[] {
  if (protocol.eventually) return [protocol.eventually.property]
  return standardPropertiesOf(protocol).flatMap(({ kind, name }) =>
    kind === 'liveness' ? name : [],
  )
}

type Results = Pick<StepOutcome, 'outputs' | 'replies'>

const chainRunSteps = 400
const minNewBlocks = 4

const decides = ({ outputs }: Results) => outputs.some(({ kind }) => kind === 'decided')

const heightOf = ({ outputs }: Results) =>
  maxOf(
    outputs.map((one) => (one.kind === 'adopted' ? one.height : 0)),
    0,
  )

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
  // The states of a chain grow with every block, so its fair runs must be shorter.
  const base = { isState: () => false, ...(shape === 'chain' && { maxSteps: chainRunSteps }) }
  const clientsOf = shape === 'chain' ? answeredClients : committedClients
  const served = new Set([undefined, ...past.flatMap(clientsOf)])
  const isWaiting = setting.commands.some(
    (one) =>
      'kind' in one &&
      one.kind !== 'read' &&
      one.kind !== 'other' &&
      !served.has(one.request?.client),
  )
  const serves = (step: ContinuedStep) => clientsOf(step.outcome).some((one) => !served.has(one))
  const isOnDemand = shape === 'chain' && mayGrowOnDemand(protocol)
  if (!isWaiting && (isOnDemand || property === 'progress')) return undefined
  switch (property as PropertyName<'liveness'>) {
    case 'termination': {
      if (setting.commands.length === 0 || past.some(decides)) return undefined
      const missed = `no correct node has decided, and in ${run} none does`
      return { ...base, watch: () => (step) => decides(step.outcome), missed }
    }
    case 'progress': {
      const what =
        shape === 'chain'
          ? `receipt, and ${run} gives none`
          : `write, and ${run} commits nothing more`
      return { ...base, watch: () => serves, missed: `a client waits for its ${what}` }
    }
    case 'chain growth': {
      const height = maxOf(past.map(heightOf), 0)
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
