import { channelFaultsOf } from '../contract/channels.ts'
import { type CheckWorld, type NodeId, type Protocol, stakeShare } from '../contract/index.ts'
import { parameterValues } from '../contract/parameters.ts'
import {
  assumptions,
  brokenByCrash,
  brokenByDrift,
  brokenByDuplicate,
  brokenByFaultyNodes,
  brokenByJump,
  brokenByRestart,
  faultyStakeBound,
  stakeAssumption,
} from './assumptions.ts'
import { hasDelayBound } from './delay-bound.ts'
import { crashModelsOf } from './node-faults.ts'

/** What happens in one run of a world, including its opening. */
export interface WorldEvents {
  readonly crashed: readonly NodeId[]
  readonly restarted: readonly NodeId[]
  /** Whether a channel loses a message. A message that is lost with its sender does not count. */
  readonly hasLoss: boolean
  readonly hasDuplicate: boolean
  readonly hasTimeout: boolean
}

/** The assumptions of a protocol that one run of a world breaks. */
export function brokenInWorld(
  protocol: Protocol,
  world: CheckWorld,
  events: WorldEvents,
): string[] {
  const { nodes, timing, driftPpm = [], jumpMicros = [] } = world
  const { crashed, restarted, hasLoss, hasDuplicate, hasTimeout } = events
  const broken = [
    brokenByCrash(protocol, nodes, crashed) ?? brokenByFaultyIn(protocol, world, crashed),
    restarted.length > 0 && brokenByRestart(protocol, nodes, restarted),
    hasLoss && !channelFaultsOf(protocol).lose && assumptions.noLoss,
    hasDuplicate && brokenByDuplicate(protocol),
    // Until a timer fires, no node can tell how long a message has taken.
    hasDelayBound(protocol) && timing !== 'lockstep' && hasTimeout && assumptions.neverLate,
    ...driftPpm.map((ppm) => brokenByDrift(protocol, ppm)),
    ...jumpMicros.map((micros) => brokenByJump(protocol, micros)),
  ]
  return [...new Set(broken.filter((one) => typeof one === 'string'))]
}

function brokenByFaultyIn(
  protocol: Protocol,
  { nodes, twins = [], attackers = [], stakes, parameters }: CheckWorld,
  crashed: readonly NodeId[],
): string | undefined {
  const { family, node } = protocol
  // A world has no hash power.
  if (family === 'proof-of-work') return undefined
  const byzantine = [...twins, ...attackers].map((one) => one.node)
  if (family === 'proof-of-stake')
    return stakeShare(stakes ?? Array(nodes).fill(1), byzantine) >= faultyStakeBound(protocol)
      ? stakeAssumption(protocol)
      : undefined
  // A silent node does nothing that a crashed node does not do.
  const misbehaves = twins.length > 0 || attackers.some(({ attack }) => attack !== 'silent')
  if (family !== 'byzantine' && misbehaves) return assumptions.noByzantineNode
  const models = crashModelsOf(protocol, nodes)
  const faulty = new Set([...byzantine, ...crashed.filter((one) => models[one] === 'stop')])
  const values = parameterValues(node.schema.parameters, parameters)
  return brokenByFaultyNodes(protocol, nodes, [...faulty], values)
}
