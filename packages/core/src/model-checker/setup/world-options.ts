import { didYouMean } from '../../base/nearest-name.ts'
import { standardPropertiesOf } from '../../checkers/standard-properties.ts'
import type { CheckWorld, WorldBound, WorldBounds } from '../../model/check-world.ts'
import type { Invariant } from '../../model/checker.ts'
import { displayName, isNameOf } from '../../model/display-name.ts'
import type { NodeId } from '../../model/identity.ts'
import type { AnyNode, AnyNodeClass } from '../../model/machine.ts'
import type { Protocol } from '../../model/protocol.ts'
import type { Bounds } from '../world/bounds.ts'
import type { Attacker } from '../world/byzantine-nodes.ts'
import { chainOutputsHistory } from '../world/chain-outputs.ts'
import { CommandList } from '../world/command-list.ts'
import { type FinalOutputOptions, finalOutputsHistory, requestKey } from '../world/final-outputs.ts'
import { bothHistories, type HistoryVariable } from '../world/history.ts'
import { linearizabilityHistory, wrongWriteResult } from '../world/linearizability.ts'
import { pendingRequestsHistory } from '../world/pending-requests.ts'
import type { ExploreOptions } from './options.ts'
import { requestsOf, type WorldRequest } from './world-requests.ts'

/**
 * Builds the options for checking a world. They include the protocol's invariants, and its standard safety
 * properties.
 * @param nodeClass the class that the nodes run, such as a planted bug. Default: the protocol's class
 * @throws RangeError if the world names something that the protocol does not have
 */
export function worldOptions<N extends AnyNode>(
  protocol: Protocol<N>,
  world: CheckWorld,
  nodeClass: AnyNodeClass<N> = protocol.node,
): ExploreOptions<N> {
  const {
    commands: _commands,
    bounds,
    atMost,
    only,
    attackers,
    name: _,
    large: _large,
    capped: _capped,
    answered: _answered,
    liveness: _live,
    finality: _finality,
    properties: wanted,
    ...rest
  } = world
  const constraint =
    atMost || only ? (nodes: ReadonlyMap<NodeId, N>) => isWithin(nodes, world) : undefined
  const requests = requestsOf(protocol, world)
  const { history, application } = watched(protocol, world, requests)
  const demands = { invariants: protocol.invariants, ...(history && { history }) }
  return {
    ...rest,
    protocol,
    nodeClass,
    commands: requests,
    ...(application && { application }),
    bounds: { ...(protocol.crashes === 'stop' ? { restarts: 0 } : {}), ...boundsOf(bounds) },
    ...(protocol.sometimes && { sometimes: protocol.sometimes }),
    ...(constraint ? { constraint } : {}),
    ...(attackers ? { attackers: attackers.map((one) => attackerOf(protocol, one)) } : {}),
    ...(wanted ? propertiesOf(demands, wanted, protocol) : demands),
  }
}

/** The properties of the nodes and of their outputs. */
interface Demands<N extends AnyNode> {
  readonly invariants: readonly Invariant<N>[]
  readonly history?: HistoryVariable<unknown>
}

/** Keeps only the properties with these names. */
function propertiesOf<N extends AnyNode>(
  { invariants, history }: Demands<N>,
  names: readonly string[],
  protocol: Protocol<N>,
): Demands<N> {
  const all = [...invariants, ...(history?.always ?? []), ...(history?.settled ?? [])]
  const known = [...new Set(all.map(({ property }) => displayName(protocol, property)))]
  const unknownName = names.find(
    (name) => !all.some(({ property }) => isNameOf(protocol, property, name)),
  )
  if (unknownName !== undefined)
    throw new RangeError(
      `${protocol.title} has no property '${unknownName}' here: it has ${known.join(', ')}${didYouMean(unknownName, known)}`,
    )
  const isWanted = ({ property }: { readonly property: string }) =>
    names.some((name) => isNameOf(protocol, property, name))
  return {
    invariants: invariants.filter(isWanted),
    ...(history
      ? {
          history: {
            ...history,
            always: history.always.filter(isWanted),
            settled: history.settled?.filter(isWanted) ?? [],
          },
        }
      : {}),
  }
}

function attackerOf<N extends AnyNode>(
  protocol: Protocol<N>,
  { node, attack: wanted, hears = 'in time' }: NonNullable<CheckWorld['attackers']>[number],
): Attacker<N> {
  const { attacks, title } = protocol
  const found = attacks.find(({ name }) => isNameOf(protocol, name, wanted))
  if (found) return { node, nodeClass: found.node, hears }
  if (wanted === 'silent') return { node, nodeClass: silent(protocol.node), hears }
  const known = [...attacks.map(({ name }) => displayName(protocol, name)), 'silent'].join(', ')
  throw new RangeError(`${title} has no attack '${wanted}': its attacks are ${known}`)
}

/** A node that ignores every event. */
function silent<N extends AnyNode>(nodeClass: AnyNodeClass<N>): AnyNodeClass<N> {
  const Base = nodeClass as unknown as new () => object
  class Silent extends Base {
    start(): void {}
    receive(): void {}
    propose(): void {}
  }
  return Silent as unknown as AnyNodeClass<N>
}

/** The history that a world keeps, and the state machine that its reads need. */
function watched(
  protocol: Protocol,
  { twins = [], attackers = [], answered, bounds, properties, finality }: CheckWorld,
  requests: readonly WorldRequest[],
): Pick<ExploreOptions, 'history' | 'application'> {
  const { shape, clients } = protocol
  if (shape === 'none')
    return answered ? { history: pendingRequestsHistory as HistoryVariable<unknown> } : {}
  const byzantine = new Set([...twins, ...attackers].map(({ node }) => node))
  const standard: string[] = standardPropertiesOf(protocol).map(
    ({ name, checkedAs }) => checkedAs ?? name,
  )
  // A node that lies can make up a request, unless clients sign theirs.
  const hasValidity = standard.includes('validity') && !(bounds?.lies && !clients?.signs)
  const outputs = (
    shape === 'chain'
      ? chainOutputsHistory(protocol, requests, byzantine, finality === 'assumed')
      : finalOutputsHistory({
          shape,
          byzantine,
          asked: hasValidity ? validValues(shape, requests) : undefined,
          replyFlaw: (reply) => wrongWriteResult(requests, reply),
        })
  ) as HistoryVariable<unknown>
  const readBodies = requests.filter(({ kind }) => kind === 'read').map(({ body }) => body)
  const hasReads = shape === 'log' && readBodies.length > 0
  // Whoever asks for linearizability by name expects reads to be checked.
  const isChecked = (name: string) =>
    standard.includes(name) && (name !== 'linearizability' || hasReads || !properties)
  const histories = [
    { ...outputs, always: outputs.always.filter(({ property }) => isChecked(property)) },
    ...(hasReads ? [linearizabilityHistory(requests, byzantine)] : []),
    ...(answered ? [pendingRequestsHistory] : []),
  ] as HistoryVariable<unknown>[]
  return {
    history: histories.reduce(
      (first, second) => bothHistories(first, second) as HistoryVariable<unknown>,
    ),
    ...(hasReads && { application: () => new CommandList(readBodies) }),
  }
}

/** Returns the values that may be decided or committed, or undefined if they are not known. */
function validValues(
  shape: 'decision' | 'log',
  requests: readonly WorldRequest[],
): FinalOutputOptions['asked'] {
  if (shape === 'decision') {
    const isKnown = requests.every(({ kind }) => kind !== 'other')
    return isKnown ? new Set(requests.map(({ body }) => requestKey(body))) : undefined
  }
  // For any other command the protocol chooses what the log holds, so only the request id must match.
  const isAskedBy = (key: string, { kind, body, request }: WorldRequest) =>
    kind === 'other' ? key.endsWith(requestKey(body, request)) : key === requestKey(body, request)
  return { has: (key) => requests.some((request) => isAskedBy(key, request)) }
}

function boundsOf(bounds: WorldBounds = {}): Bounds {
  const number = (bound: WorldBound) => (bound === 'any' ? Number.POSITIVE_INFINITY : bound)
  const { timeouts = 0, ...others } = bounds
  const entries = Object.entries(others).map(([kind, bound]) => [kind, number(bound)])
  const perTimer = Object.entries(timeouts).map(([timer, bound]) => [timer, number(bound)])
  return {
    ...Object.fromEntries(entries),
    timeouts: typeof timeouts === 'object' ? Object.fromEntries(perTimer) : number(timeouts),
  }
}

function isWithin(nodes: ReadonlyMap<NodeId, AnyNode>, { atMost = {}, only = [] }: CheckWorld) {
  for (const [id, node] of nodes) {
    for (const [field, most] of Object.entries(atMost)) {
      if (Number(fieldAt(node, field)) > most) return false
    }
    for (const { field, is, nodes: which } of only) {
      if (which && !which.includes(id)) continue
      if (!is.includes(fieldAt(node, field) as string)) return false
    }
  }
  return true
}

/** @param path names of fields, joined by dots */
function fieldAt(node: AnyNode, path: string): unknown {
  let value: unknown = node
  for (const name of path.split('.')) {
    if (typeof value !== 'object' || value === null || !(name in value)) {
      throw new RangeError(`the node has no field '${path}'`)
    }
    value = (value as { readonly [field: string]: unknown })[name]
  }
  return value
}
