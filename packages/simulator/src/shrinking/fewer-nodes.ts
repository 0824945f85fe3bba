import type { NodeId } from '@quorate/protocol-api'
import { byzantineOf } from '../experiments/plan/derived-settings.ts'
import type { Plan } from '../experiments/plan/plan.ts'
import { formatListedCommand } from '../experiments/scenario/command-spec.ts'
import {
  formatScriptedRequest,
  isSubmission,
  type ScriptedRequest,
} from '../experiments/scenario/request-spec.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import type { Fault, FaultAction } from '../simulation/faults/fault.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import { formatRegions } from '../simulation/network/regions.ts'
import type { Step } from '../simulation/steps/step.ts'
import { formatStep } from '../simulation/steps/step-spec.ts'
import { withoutEmptySettings } from './explicit-scenario.ts'

/**
 * The scenario of a plan without some of its nodes. The others are renumbered, in their order. What
 * concerned only removed nodes is removed too.
 */
export function withoutNodes(plan: Plan, gone: ReadonlySet<NodeId>): Scenario {
  const left = Array.from({ length: plan.nodes }, (_, node) => node).filter(
    (node) => !gone.has(node),
  )
  const numbers = new Map(left.map((node, number) => [node, number]))
  const renumbered = (nodes: readonly NodeId[]) => nodes.flatMap((node) => numbers.get(node) ?? [])
  const faults = plan.faults.flatMap((fault) => {
    const action = among(fault.action, renumbered)
    return action ? [formatFault({ ...fault, action })] : []
  })
  const byzantine = byzantineOf(plan).flatMap((spec) => {
    const [, node, strategy] = /^(\d+)=(.+)$/.exec(spec) ?? []
    const number = numbers.get(Number(node))
    return number === undefined ? [] : [`${number}=${strategy}`]
  })
  const steps = plan.steps?.flatMap((step) => {
    const left = stepAmong(step, numbers)
    return left ? [formatStep(left)] : []
  })
  // Another node may serve a command just as well.
  const commands = plan.commands?.map((one) =>
    formatListedCommand({ ...one, to: numbers.get(one.to) ?? one.to % left.length }),
  )
  const requests = plan.requests?.some(isSubmission) && submissionsAmong(plan.requests, renumbered)
  const { hashPower, stakes } = plan.scenario
  return withoutEmptySettings(
    {
      ...plan.scenario,
      nodes: left.length,
      ...regionsWith(plan, (node) => !gone.has(node)),
      faults,
      byzantine,
      ...(steps && { steps }),
      ...(commands && { commands }),
      ...(requests && { requests }),
      ...(hashPower ? { hashPower: left.map((node) => hashPower[node] as number) } : {}),
      ...(stakes ? { stakes: left.map((node) => stakes[node] as number) } : {}),
    },
    plan,
  )
}

/** A transaction stays with its node, because the node's side of a partition decides what becomes of it. */
function submissionsAmong(
  requests: readonly ScriptedRequest[],
  renumbered: (nodes: readonly NodeId[]) => NodeId[],
): string[] {
  return requests.map((request) => {
    if (request.target?.kind !== 'nodes') return formatScriptedRequest(request)
    // Any node may do just as well as one that is removed.
    const [node = 0] = renumbered(request.target.nodes)
    return formatScriptedRequest({ ...request, target: { kind: 'nodes', nodes: [node] } })
  })
}

/** The scenario's `regions` for the nodes that are kept. A region that loses all its nodes keeps its clients. */
export function regionsWith(
  { scenario, network }: Plan,
  isKept: (node: NodeId) => boolean,
): Pick<Scenario, 'regions'> {
  if (network.placement.kind !== 'listed') return {}
  const kept = network.placement.regionOfNode.filter((_, node) => isKept(node))
  const counts = network.regions.map((region, index) => ({
    region,
    nodes: kept.filter((other) => other === index).length,
  }))
  if (typeof scenario.regions === 'string') return { regions: formatRegions(counts) }
  return { regions: Object.fromEntries(counts.map(({ region, nodes }) => [region, nodes])) }
}

/** Restricts a fault to the remaining nodes. Returns undefined if it affects none of them. */
function among(
  action: FaultAction,
  renumbered: (nodes: readonly NodeId[]) => NodeId[],
): FaultAction | undefined {
  if ('sides' in action) return action
  if ('groups' in action) {
    const groups = action.groups.map(renumbered).filter((group) => group.length > 0)
    return groups.length < 2 ? undefined : { ...action, groups }
  }
  if ('from' in action) {
    const from = renumbered(action.from)
    const to = renumbered(action.to)
    return from.length === 0 || to.length === 0 ? undefined : { ...action, from, to }
  }
  if ('message' in action) {
    const { message } = action
    const [from] = renumbered([message.from])
    const [to] = renumbered([message.to])
    if (from === undefined || to === undefined) return undefined
    return { ...action, message: { ...message, from, to } }
  }
  if (!('target' in action) || action.target.kind !== 'nodes') return action
  const nodes = renumbered(action.target.nodes)
  if (nodes.length === 0) return undefined
  const target = { kind: 'nodes', nodes } as const
  if (!('receivers' in action)) return { ...action, target }
  const receivers = renumbered(action.receivers)
  return receivers.length === 0 ? undefined : { ...action, target, receivers }
}

/** A step, with its nodes renumbered; undefined if one of them was removed. */
function stepAmong(step: Step, numbers: ReadonlyMap<NodeId, number>): Step | undefined {
  if (nodesOf(step).some((node) => !numbers.has(node))) return undefined
  const number = (node: NodeId) => numbers.get(node) as number
  switch (step.kind) {
    case 'timeout':
    case 'draw':
      return { ...step, node: number(step.node) }
    case 'deliver':
      return { ...step, from: number(step.from), to: number(step.to) }
    case 'ask':
      return { ...step, to: number(step.to) }
    case 'answer':
      return { ...step, from: number(step.from) }
  }
}

/**
 * The nodes of a plan, ordered by how often its faults and steps name them. The least named come first, since
 * they are the likeliest to be irrelevant.
 */
export function leastNamed(plan: Plan): NodeId[] {
  const named = new Array<number>(plan.nodes).fill(0)
  const count = (nodes: readonly NodeId[]) => {
    for (const node of nodes) named[node] = (named[node] as number) + 1
  }
  for (const node of plan.byzantine.keys()) count([node])
  for (const fault of plan.faults) count(targetsOf(fault))
  for (const step of plan.steps ?? []) count(nodesOf(step))
  return named
    .map((_, node) => node)
    .sort((left, right) => (named[left] as number) - (named[right] as number) || right - left)
}

function nodesOf(step: Step): readonly NodeId[] {
  switch (step.kind) {
    case 'timeout':
    case 'draw':
      return [step.node]
    case 'deliver':
      return [step.from, step.to]
    case 'ask':
      return [step.to]
    case 'answer':
      return [step.from]
  }
}

function targetsOf({ action }: Fault): readonly NodeId[] {
  if ('message' in action) return [action.message.from, action.message.to]
  if (!('target' in action)) return []
  return action.target.kind === 'nodes' ? action.target.nodes : []
}
