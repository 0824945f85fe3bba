import { decisionMonitors, proposalsBy } from '@quorate/properties/specification/decision-monitors'
import { hasOwnCommands } from '@quorate/properties/specification/own-commands'
import { RunningMonitor } from '@quorate/properties/specification/running-monitor'
import { standardPropertiesOf } from '@quorate/properties/standard-properties'
import type { CheckWorld, NodeId, Protocol } from '@quorate/protocol-api'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import { chainOutputsHistory } from '../world/chain-outputs.ts'
import { CommandList } from '../world/command-list.ts'
import { type FinalOutputOptions, finalOutputsHistory, requestKey } from '../world/final-outputs.ts'
import { bothHistories, type HistoryVariable } from '../world/history.ts'
import { linearizabilityHistory, wrongWriteResult } from '../world/linearizability.ts'
import { type MonitoredWorld, standardMonitorHistory } from '../world/monitor-history.ts'
import { pendingRequestsHistory } from '../world/pending-requests.ts'
import { hasObservers, SpecificationHistory } from '../world/specification-history.ts'
import { membershipChangeIds } from './membership-change-ids.ts'
import type { ExploreOptions } from './options.ts'
import type { WorldRequest } from './world-requests.ts'

type History = HistoryVariable<unknown>

/**
 * The history that a world keeps, and the state machine that its reads need.
 * @throws RangeError for clients of a protocol that has no commands of its own
 */
export function worldHistory(
  protocol: Protocol,
  world: CheckWorld,
  listed: readonly WorldRequest[],
): Pick<ExploreOptions, 'history' | 'application' | 'specification'> {
  const requests = [...listed, ...membershipChangesOf(world, listed)]
  const { twins = [], attackers = [], answered, properties } = world
  const byzantine = new Set([...twins, ...attackers].map(({ node }) => node))
  const standard: string[] = standardPropertiesOf(protocol).map(({ name }) =>
    checkedName(protocol, name),
  )
  const readBodies = requests.filter(({ kind }) => kind === 'read').map(({ body }) => body)
  const hasReads = readBodies.length > 0 && standard.includes('linearizability')
  const specification = specificationOf(protocol, world, requests, byzantine)
  const outputs = outputsHistory(protocol, world, requests, byzantine)
  // Whoever asks for linearizability by name expects reads to be checked.
  const isChecked = (name: string) =>
    standard.includes(name) && (name !== 'linearizability' || hasReads || !properties)
  const [first, ...others] = [
    specification,
    outputs && { ...outputs, always: outputs.always.filter(({ property }) => isChecked(property)) },
    hasReads && linearizabilityHistory(requests, byzantine),
    answered && pendingRequestsHistory,
  ].filter(Boolean) as History[]
  return {
    ...(first && {
      history: others.reduce((both, next) => bothHistories(both, next) as History, first),
    }),
    ...(specification && { specification }),
    ...(readBodies.length > 0 && { application: () => new CommandList(readBodies) }),
  }
}

/** The checkers need only the ids of the changes that the deep search will draw. */
function membershipChangesOf(
  { clients = [], bounds }: CheckWorld,
  listed: readonly WorldRequest[],
): WorldRequest[] {
  return membershipChangeIds(listed, clients.length, bounds?.membershipChanges).map((request) => ({
    request,
    kind: 'other',
    body: new Uint8Array(),
    command: undefined,
  }))
}

function specificationOf(
  protocol: Protocol,
  world: CheckWorld,
  requests: readonly WorldRequest[],
  byzantine: ReadonlySet<NodeId>,
): SpecificationHistory | undefined {
  const hasClients = Boolean(world.clients?.length)
  if (hasClients && !hasOwnCommands(protocol))
    throw new RangeError(
      `${protocol.title} has no commands of its own for clients: list its requests in commands`,
    )
  const isStandard = requests.some(({ kind }) => kind === 'write' || kind === 'read')
  const checksModel =
    Boolean(protocol.model) &&
    !isStandard &&
    standardPropertiesOf(protocol).some(({ name }) => name === 'linearizability')
  if (!hasClients && !checksModel && !hasObservers(protocol)) return undefined
  return new SpecificationHistory(protocol, monitoredWorld(world, byzantine), {
    hasClients,
    checksModel,
  })
}

export function monitoredWorld(
  { nodes, clock = 'still', timing, driftPpm = [] }: CheckWorld,
  byzantine: ReadonlySet<NodeId>,
): MonitoredWorld {
  const trueMicros = (node: NodeId, clockMicros: number) =>
    Math.round((clockMicros * 1_000_000) / (1_000_000 + (driftPpm[node] ?? 0)))
  return {
    nodes: Array.from({ length: nodes }, (_, node) => node),
    byzantine: [...byzantine],
    trueMicros: clock === 'global' || timing === 'lockstep' ? trueMicros : undefined,
  }
}

/** The history of the standard properties of a shape. */
function outputsHistory(
  protocol: Protocol,
  world: CheckWorld,
  requests: readonly WorldRequest[],
  byzantine: ReadonlySet<NodeId>,
): History | undefined {
  const { bounds, finality, clients = [] } = world
  // A node that lies can make up a request, unless clients sign theirs.
  const hasValidity = !(bounds?.lies && !protocol.clients?.signs)
  switch (protocol.shape) {
    case 'none':
      return undefined
    case 'chain':
      return chainOutputsHistory(protocol, requests, byzantine, finality === 'assumed') as History
    case 'log':
      return finalOutputsHistory({
        safetyName: checkedName(protocol, 'state-machine safety'),
        byzantine,
        asked: hasValidity && clients.length === 0 ? validRequests(requests) : undefined,
        replyFlaw: (reply) => wrongWriteResult(requests, reply),
      }) as History
    case 'decision': {
      const known =
        clients.length === 0 ? requests.flatMap(({ command }) => command ?? []) : undefined
      const { agreement, validity, ...others } = decisionMonitors(proposalsBy(protocol), known)
      const names: string[] = standardPropertiesOf(protocol).map(({ name }) => name)
      const monitors = [agreement, ...(hasValidity ? [validity] : []), ...Object.values(others)]
        .filter(({ property }) => names.includes(property))
        .map((one) => ({ ...one, property: checkedName(protocol, one.property) }))
      return standardMonitorHistory(
        monitors.map((one) => new RunningMonitor(one, protocol)),
        monitoredWorld(world, byzantine),
      ) as History
    }
  }
}

function validRequests(requests: readonly WorldRequest[]): FinalOutputOptions['asked'] {
  // For any other command the protocol chooses what the log holds, so only the request id must match.
  const isAskedBy = (key: string, { kind, body, request }: WorldRequest) =>
    kind === 'other' ? key.endsWith(requestKey(body, request)) : key === requestKey(body, request)
  return { has: (key) => requests.some((request) => isAskedBy(key, request)) }
}
