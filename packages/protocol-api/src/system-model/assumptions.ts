/** The assumptions of a system model, each as the rest of "the protocol assumes that". */

import { percentText, pluralize, timeSpan } from '@quorate/primitives/quantity'
import { channelFaultsOf } from '../contract/channels.ts'
import type { Micros, NodeId, ParameterValues, Protocol } from '../contract/index.ts'
import { assumptionBrokenBy, crashModelsOf, exceededRole, tolerates } from './node-faults.ts'
import { rolesOfNodes } from './role-assignment.ts'

export const assumptions = {
  noLoss: 'every message arrives',
  noDuplicate: 'no message arrives twice',
  inOrder: 'messages arrive in the order in which they were sent',
  neverLate: 'nodes and messages are never late',
  noByzantineNode: 'no node is Byzantine',
  honestHashPower: 'Byzantine nodes have less than half of the hash power',
} as const

/** The share of the stake that faulty nodes must stay below. */
export function faultyStakeBound({ resilience }: Protocol): number {
  return resilience.faultyStakeBelow ?? 1 / 3
}

export function stakeAssumption(protocol: Protocol): string {
  const share = percentText(faultyStakeBound(protocol), { maxDecimals: 1 })
  return `Byzantine nodes have less than ${share} of the stake`
}

/** The assumption that these faulty nodes break together, if any. */
export function brokenByFaultyNodes(
  protocol: Protocol,
  nodes: number,
  faulty: readonly NodeId[],
  parameters: ParameterValues,
): string | undefined {
  const declared =
    exceededRole(protocol, nodes, faulty) ?? assumptionBrokenBy(protocol, nodes, faulty, parameters)
  if (declared !== undefined || tolerates(protocol, nodes, faulty)) return declared
  const limit = protocol.resilience.maximumFaulty(nodes)
  const which = limit === 0 ? 'none' : `at most ${limit}`
  return `${which} of ${pluralize(nodes, 'node')} ${limit > 1 ? 'are' : 'is'} faulty`
}

/** The assumption that a crash of these nodes breaks, if any. */
export function brokenByCrash(
  protocol: Protocol,
  nodes: number,
  crashed: readonly NodeId[],
): string | undefined {
  const role = roleThat('never', protocol, nodes, crashed)
  return role && `nodes with the role ${role} do not crash`
}

/** The assumption that a restart of these nodes breaks, if any. */
export function brokenByRestart(
  protocol: Protocol,
  nodes: number,
  restarted: readonly NodeId[],
): string | undefined {
  if (!protocol.nodeRoles || restarted.length === 0 || nodes === 0)
    return protocol.crashes === 'recover' ? undefined : 'crashed nodes do not restart'
  const role = roleThat('stop', protocol, nodes, restarted)
  return role && `crashed nodes with the role ${role} do not restart`
}

/** The role of the first of these nodes that crashes in this way. */
function roleThat(
  crashes: 'stop' | 'never',
  protocol: Protocol,
  nodes: number,
  among: readonly NodeId[],
): string | undefined {
  if (among.length === 0 || nodes === 0) return undefined
  const models = crashModelsOf(protocol, nodes)
  return rolesOfNodes(protocol, nodes)?.[among.find((node) => models[node] === crashes) ?? -1]
}

export function brokenByDuplicate(protocol: Protocol): string | undefined {
  return channelFaultsOf(protocol).duplicate ? undefined : assumptions.noDuplicate
}

export function brokenByDrift({ clocks }: Protocol, ppm: number): string | undefined {
  const { largestDriftPpm } = clocks
  return Math.abs(ppm) > largestDriftPpm
    ? `clocks drift by ${largestDriftPpm} ppm at most`
    : undefined
}

export function brokenByJump({ clocks }: Protocol, jumpMicros: Micros): string | undefined {
  const { largestJumpMicros, maxOffsetMicros } = clocks
  if (Math.abs(jumpMicros) <= largestJumpMicros) return undefined
  if (maxOffsetMicros)
    return `clocks are within ${timeSpan(maxOffsetMicros)} of true time, and do not jump`
  return largestJumpMicros === 0
    ? 'clocks do not jump'
    : `clocks jump by ${timeSpan(largestJumpMicros)} at most`
}
