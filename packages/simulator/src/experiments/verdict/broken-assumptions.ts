import { percentText, pluralize, timeSpan } from '@quorate/primitives/quantity'
import type { Micros, NodeId } from '@quorate/protocol-api'
import { channelFaultsOf } from '@quorate/protocol-api/contract/channels'
import {
  assumptions,
  brokenByCrash,
  brokenByDrift,
  brokenByFaultyNodes,
  brokenByJump,
  brokenByRestart,
  stakeAssumption,
} from '@quorate/protocol-api/system-model/assumptions'
import { hasDelayBound } from '@quorate/protocol-api/system-model/delay-bound'
import {
  assumptionBrokenBy,
  crashModelsOf,
  exceededRole,
} from '@quorate/protocol-api/system-model/node-faults'
import type { Fault, FaultAction, MessageAction } from '../../simulation/faults/fault.ts'
import type { InjectedFault } from '../../simulation/faults/fault-driver.ts'
import { formatFault } from '../../simulation/faults/fault-spec.ts'
import { definitionOf } from '../../simulation/faults/fault-table.ts'
import { defaultDelayBound } from '../../simulation/network/synchrony.ts'
import { excessStakeOf } from '../plan/faulty-stake.ts'
import type { Plan } from '../plan/plan.ts'
import { formatStrategy } from '../scenario/format-strategy.ts'
import { misledClients } from './misled-clients.ts'

/** A way in which a run breaks an assumption of its protocol. */
interface Breach {
  /** Says what has happened, and what the protocol assumes. */
  readonly sentence: string
  /** The rest of "the protocol assumes that". */
  readonly assumption: string
  /** The injected fault, if a single one is the cause. */
  readonly action?: FaultAction
}

/**
 * One sentence for each assumption of the protocol that the run has broken so far. A property that breaks
 * after that is still violated, but does not show a bug in the protocol. The assumptions come from the
 * protocol's declaration.
 * @param injected the faults that have been injected
 */
export function brokenAssumptionsOf(plan: Plan, injected: readonly InjectedFault[]): string[] {
  return [...new Set(breachesOf(plan, injected).map(({ sentence }) => sentence))]
}

export function breachesOf(plan: Plan, injected: readonly InjectedFault[]): Breach[] {
  const ofFaults = injected.flatMap((injection) => {
    const { action } = injection
    const assumption =
      'message' in action
        ? brokenByMessage(injection, action, plan)
        : brokenAssumption(injection, plan)
    if (assumption === undefined) return []
    return { ...breachOf(formatFault(injection), assumption, plan.protocol), action }
  })
  const misled = plan.byzantine.size > 0 ? misledClients(plan) : undefined
  return [
    ...excessFaultyNodes(plan, injected),
    ...(misled ? [breachOf('a lying node', misled, plan.protocol)] : []),
    ...missingDelayBound(plan),
    ...ofFaults,
  ]
}

function breachOf(cause: string, assumption: string, { title }: Plan['protocol']): Breach {
  return { sentence: `${cause}: ${title} assumes that ${assumption}`, assumption }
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
  const ofCrash = keeps === 'down' ? brokenByCrash(protocol, nodes, hit) : undefined
  if (ofCrash) return ofCrash
  const staysDown = brokenByRestart(protocol, nodes, hit)
  const lost = channelFaultsOf(protocol).lose ? undefined : assumptions.noLoss
  const late = hasDelayBound(protocol) ? assumptions.neverLate : undefined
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
      return staysDown
    case 'crash':
      if (forMicros === undefined) return undefined
      return staysDown ?? brokenOfflineAssumption(forMicros, protocol, parameters)
    case 'data loss':
      return staysDown ? undefined : 'a disk keeps what it has acknowledged'
    case 'clock error':
      return brokenClockAssumption(action, protocol)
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
  if (excess === 'duplicate') return assumptions.noDuplicate
  return excess && assumptions.inOrder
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
  protocol: Plan['protocol'],
): string | undefined {
  if ('ppm' in action) return brokenByDrift(protocol, action.ppm)
  return brokenByJump(protocol, 'jumpMicros' in action ? action.jumpMicros : Infinity)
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
function excessFaultyNodes(plan: Plan, injected: readonly InjectedFault[]): Breach[] {
  const { protocol, nodes, byzantine, parameters } = plan
  const { title, family, resilience } = protocol
  if (family === 'proof-of-work' || family === 'proof-of-stake') return excessWeight(plan)
  const stopped = stoppedNodes(protocol, nodes, injected)
  const faulty = new Set<NodeId>([...(family === 'byzantine' ? byzantine.keys() : []), ...stopped])
  const which = [...faulty].sort((left, right) => left - right)
  const among = `${pluralize(faulty.size, 'faulty node')} (${which.join(', ')}) among ${nodes}`
  const declared =
    exceededRole(protocol, nodes, which) ?? assumptionBrokenBy(protocol, nodes, which, parameters)
  if (declared !== undefined) return [breachOf(among, declared, protocol)]
  if (family !== 'byzantine') {
    // A silent or late node does nothing that a crashed or slow one does not do.
    const byzantineNodes = [...byzantine].filter(
      ([, { kind }]) => kind !== 'silent' && kind !== 'delayed',
    )
    return byzantineNodes.map(([node, strategy]) =>
      breachOf(`${node}=${formatStrategy(strategy)}`, assumptions.noByzantineNode, protocol),
    )
  }
  const assumption = brokenByFaultyNodes(protocol, nodes, which, parameters)
  const sentence = `${among}: ${title} (${resilience.bound}) tolerates ${resilience.maximumFaulty(nodes)}`
  return assumption === undefined ? [] : [{ sentence, assumption }]
}

/** Checks for more Byzantine hash power or stake than a chain tolerates. */
function excessWeight({ protocol, byzantine, hashShares, stakes }: Plan): Breach[] {
  const breach = (share: string, assumption: string) => ({
    sentence: `Byzantine nodes have ${share}: ${protocol.title} assumes ${protocol.resilience.bound}`,
    assumption,
  })
  if (protocol.family === 'proof-of-stake') {
    const share = excessStakeOf({ protocol, ...(stakes && { stakes }) }, byzantine.keys())
    return share ? [breach(share, stakeAssumption(protocol))] : []
  }
  const power = [...byzantine.keys()].reduce((sum, node) => sum + (hashShares[node] ?? 0), 0)
  const share = `${percentText(power, { maxDecimals: 0 })} of the hash power`
  return power >= 0.5 ? [breach(share, assumptions.honestHashPower)] : []
}

/** The nodes that have crashed, and that by the declaration never restart. */
export function stoppedNodes(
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
function missingDelayBound({ protocol, synchrony }: Plan): Breach[] {
  if (!hasDelayBound(protocol) || synchrony.kind === 'synchronous') return []
  const sentence = `a network without a bound on delays: ${protocol.title} assumes one`
  return [{ sentence, assumption: assumptions.neverLate }]
}
