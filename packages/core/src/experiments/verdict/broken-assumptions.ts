import { percentText, pluralize, timeSpan } from '../../base/quantity.ts'
import { channelFaultsOf } from '../../model/channels.ts'
import type { Micros, NodeId } from '../../model/index.ts'
import type { Fault, FaultAction, MessageAction } from '../../simulator/faults/fault.ts'
import type { InjectedFault } from '../../simulator/faults/fault-driver.ts'
import { formatFault } from '../../simulator/faults/fault-spec.ts'
import { definitionOf } from '../../simulator/faults/fault-table.ts'
import { defaultDelayBound } from '../../simulator/network/synchrony.ts'
import { hasDelayBound } from '../../system-model/delay-bound.ts'
import { assumptionBrokenBy, crashModelsOf, exceededRole } from '../../system-model/node-faults.ts'
import { rolesOfNodes } from '../../system-model/role-assignment.ts'
import { excessStakeOf } from '../plan/faulty-stake.ts'
import type { Plan } from '../plan/plan.ts'
import { formatStrategy } from '../scenario/format-strategy.ts'
import { misledClients } from './misled-clients.ts'

/**
 * One sentence for each assumption of the protocol that the run has broken so far. A property that breaks
 * after that is still violated, but does not show a bug in the protocol. The assumptions come from the
 * protocol's declaration.
 * @param injected the faults that have been injected
 */
export function brokenAssumptionsOf(plan: Plan, injected: readonly InjectedFault[]): string[] {
  const { title } = plan.protocol
  const sentences = injected.flatMap((injection) => {
    const assumption =
      'message' in injection.action
        ? brokenByMessage(injection, injection.action, plan)
        : brokenAssumption(injection, plan)
    return assumption === undefined
      ? []
      : [`${formatFault(injection)}: ${title} assumes that ${assumption}`]
  })
  return [
    ...new Set([
      ...excessFaultyNodes(plan, injected),
      ...(plan.byzantine.size > 0 ? misledClients(plan) : []),
      ...missingDelayBound(plan),
      ...sentences,
    ]),
  ]
}

/**
 * The assumption of the protocol that a fault breaks, as the rest of a sentence; undefined if the
 * protocol tolerates the fault.
 */
export function brokenAssumption(
  fault: Pick<Fault, 'action' | 'forMicros'> &
    Partial<Pick<InjectedFault, 'nodes' | 'lostMessages'>>,
  plan: Pick<Plan, 'protocol' | 'parameters'> & Partial<Pick<Plan, 'nodes'>>,
): string | undefined {
  const { action, forMicros, nodes: hit = [] } = fault
  const { protocol, parameters, nodes = 0 } = plan
  const ofChannels = brokenChannelAssumption(action, protocol)
  if (ofChannels) return ofChannels
  const { keeps, causes } = definitionOf(action)
  const roles = hit.length > 0 && nodes > 0 ? rolesOfNodes(protocol, nodes) : undefined
  const crashModels = roles ? crashModelsOf(protocol, nodes) : []
  const roleThat = (crashes: string) =>
    roles?.[hit.find((one) => crashModels[one] === crashes) ?? -1]
  if (keeps === 'down' && roleThat('never'))
    return `nodes with the role ${roleThat('never')} do not crash`
  const recovers = roles ? !roleThat('stop') : protocol.crashes === 'recover'
  const staysDown = `crashed nodes ${roles ? `with the role ${roleThat('stop')} ` : ''}do not restart`
  const lost = channelFaultsOf(protocol).lose ? undefined : 'every message arrives'
  const late = hasDelayBound(protocol) ? 'nodes and messages are never late' : undefined
  switch (causes) {
    case 'nothing':
      return undefined
    case 'lost message':
      return lost
    case 'lost with sender':
      return lost && protocol.messagesSurviveSender && fault.lostMessages !== 0
        ? 'a message arrives even if its sender crashes'
        : undefined
    case 'late message':
      return late
    case 'restart':
      return recovers ? undefined : staysDown
    case 'crash':
      if (forMicros === undefined) return undefined
      return recovers ? brokenOfflineAssumption(forMicros, protocol, parameters) : staysDown
    case 'data loss':
      return recovers ? 'a disk keeps what it has acknowledged' : undefined
    case 'clock error':
      return brokenClockAssumption(action, protocol.clocks)
    case 'outage':
      return lost ?? brokenOutageAssumption(forMicros, protocol.longestOutageMicros?.(parameters))
    case 'slowdown':
      return late ?? brokenOutageAssumption(forMicros, protocol.longestOutageMicros?.(parameters))
  }
}

function brokenChannelAssumption(
  action: FaultAction,
  protocol: Plan['protocol'],
): string | undefined {
  const allowed = channelFaultsOf(protocol)
  const excess = definitionOf(action).channelFaults?.find((fault) => !allowed[fault])
  if (excess === 'duplicate') return 'no message arrives twice'
  return excess && 'messages arrive in the order in which they were sent'
}

/**
 * Returns the assumption that a message fault breaks. It breaks nothing if the message was not in flight, or
 * still arrived within the delay bound.
 */
function brokenByMessage(
  injection: InjectedFault,
  { kind, message }: MessageAction,
  plan: Plan,
): string | undefined {
  const { arrivesMicros } = injection
  if (arrivesMicros === undefined) return undefined
  const { synchrony, network } = plan
  const bound = 'boundMicros' in synchrony ? synchrony.boundMicros : undefined
  const tookMicros = arrivesMicros - message.sentMicros
  if (kind === 'hold' && tookMicros <= (bound ?? defaultDelayBound(network)))
    return brokenChannelAssumption(injection.action, plan.protocol)
  return brokenAssumption(injection, plan)
}

function brokenClockAssumption(
  action: FaultAction,
  { largestJumpMicros, largestDriftPpm, maxOffsetMicros }: Plan['protocol']['clocks'],
): string | undefined {
  if ('ppm' in action) {
    const bound = `clocks drift by ${largestDriftPpm} ppm at most`
    return Math.abs(action.ppm) > largestDriftPpm ? bound : undefined
  }
  if ('jumpMicros' in action && Math.abs(action.jumpMicros) <= largestJumpMicros) return undefined
  if (maxOffsetMicros)
    return `clocks are within ${timeSpan(maxOffsetMicros)} of true time, and do not jump`
  return largestJumpMicros === 0
    ? 'clocks do not jump'
    : `clocks jump by ${timeSpan(largestJumpMicros)} at most`
}

/** With stake, a node that has been away for long cannot tell the true chain from one that old keys signed. */
function brokenOfflineAssumption(
  forMicros: Micros,
  protocol: Plan['protocol'],
  parameters: Plan['parameters'],
): string | undefined {
  if (protocol.family !== 'proof-of-stake') return undefined
  const maxMicros = protocol.longestOutageMicros?.(parameters) ?? Number.POSITIVE_INFINITY
  return forMicros > maxMicros
    ? `no node is down for longer than ${timeSpan(maxMicros)}`
    : undefined
}

function brokenOutageAssumption(
  forMicros: Micros | undefined,
  maxMicros: Micros | undefined,
): string | undefined {
  if (maxMicros === undefined || (forMicros ?? Number.POSITIVE_INFINITY) <= maxMicros)
    return undefined
  return `no network fault lasts longer than ${timeSpan(maxMicros)}`
}

/** Checks for more Byzantine or permanently failed nodes than the protocol tolerates. */
function excessFaultyNodes(
  { protocol, nodes, byzantine, hashShares, stakes, parameters }: Plan,
  injected: readonly InjectedFault[],
): string[] {
  const { title, family, resilience } = protocol
  if (family === 'proof-of-work') {
    const power = [...byzantine.keys()].reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
    const share = `${percentText(power, { maxDecimals: 0 })} of the hash power`
    return power >= 0.5
      ? [`Byzantine nodes have ${share}: ${title} assumes ${resilience.bound}`]
      : []
  }
  if (family === 'proof-of-stake') {
    const share = excessStakeOf({ protocol, ...(stakes && { stakes }) }, byzantine.keys())
    return share ? [`Byzantine nodes have ${share}: ${title} assumes ${resilience.bound}`] : []
  }
  const stopped = stoppedNodes(protocol, nodes, injected)
  const faulty = new Set<NodeId>([...(family === 'byzantine' ? byzantine.keys() : []), ...stopped])
  const which = [...faulty].sort((left, right) => left - right)
  const among = `${pluralize(faulty.size, 'faulty node')} (${which.join(', ')}) among ${nodes}`
  const ofRole = exceededRole(protocol, nodes, which)
  if (ofRole) return [`${among}: ${title} assumes that ${ofRole}`]
  const assumption = assumptionBrokenBy(protocol, nodes, which, parameters)
  if (assumption !== undefined) return [`${among}: ${title} assumes that ${assumption}`]
  if (family !== 'byzantine') {
    // A silent or late node does nothing that a crashed or slow one does not do.
    const byzantineNodes = [...byzantine].filter(
      ([, { kind }]) => kind !== 'silent' && kind !== 'delayed',
    )
    return byzantineNodes.map(
      ([node, strategy]) =>
        `${node}=${formatStrategy(strategy)}: ${title} assumes that no node is Byzantine`,
    )
  }
  const maxFaulty = resilience.maximumFaulty(nodes)
  if (faulty.size === 0 || faulty.size <= maxFaulty) return []
  return [`${among}: ${title} (${resilience.bound}) tolerates ${maxFaulty}`]
}

/** The nodes that have crashed, and that by the declaration never restart. */
function stoppedNodes(
  protocol: Plan['protocol'],
  nodes: number,
  injected: readonly InjectedFault[],
): NodeId[] {
  const crashModels = crashModelsOf(protocol, nodes)
  return injected
    .flatMap(({ action, nodes: hit }) => (action.kind === 'crash' ? hit : []))
    .filter((node) => crashModels[node] === 'stop')
}

/** Checks for an asynchronous network under a protocol that needs a delay bound. */
function missingDelayBound({ protocol, synchrony }: Plan): string[] {
  if (!hasDelayBound(protocol) || synchrony.kind === 'synchronous') return []
  return [`a network without a bound on delays: ${protocol.title} assumes one`]
}
