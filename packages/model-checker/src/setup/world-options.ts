import { didYouMean } from '@quorate/primitives/nearest-name'
import { goalsOf } from '@quorate/properties/specification/goals'
import { standardPropertiesOf } from '@quorate/properties/standard-properties'
import type {
  CheckWorld,
  WorldBound,
  WorldBounds,
} from '@quorate/protocol-api/contract/check-world'
import { checkedName } from '@quorate/protocol-api/contract/checked-name'
import type { Invariant } from '@quorate/protocol-api/contract/checker'
import type { NodeId } from '@quorate/protocol-api/contract/identity'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import { parameterValues } from '@quorate/protocol-api/contract/parameters'
import type { Protocol } from '@quorate/protocol-api/contract/protocol'
import { hasNodesThat } from '@quorate/protocol-api/system-model/node-faults'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { worldWithCurrentNames } from '@quorate/protocols/define-protocol/display-name'
import type { Bounds } from '../world/bounds.ts'
import type { Attacker } from '../world/byzantine-nodes.ts'
import type { HistoryVariable } from '../world/history.ts'
import type { ExploreOptions } from './options.ts'
import { worldHistory } from './world-history.ts'
import { requestsOf } from './world-requests.ts'

/**
 * Builds the options for checking a world. They include the protocol's invariants, and its standard safety
 * properties.
 * @param nodeClass the class that the nodes run, such as a subclass with a planted bug. Default: the protocol's class
 * @throws RangeError if the world names something that the protocol does not have
 */
export function worldOptions<N extends AnyNode>(
  protocol: Protocol<N>,
  given: CheckWorld,
  nodeClass: AnyNodeClass<N> = protocol.node,
): ExploreOptions<N> {
  const world = worldWithCurrentNames(protocol as never, given)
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
  // A wrong size is reported first, since the other mistakes may follow from it.
  rolesOfNodes(protocol, world.nodes)
  const constraint =
    atMost || only ? (nodes: ReadonlyMap<NodeId, N>) => isWithin(nodes, world) : undefined
  const requests = requestsOf(protocol, world)
  const { history, ...watched } = worldHistory(protocol as never, world, requests)
  const demands = { invariants: protocol.invariants, ...(history && { history }) }
  return {
    ...rest,
    protocol,
    nodeClass,
    commands: requests,
    ...watched,
    bounds: { ...(hasNodesThat('recover', protocol) ? {} : { restarts: 0 }), ...boundsOf(bounds) },
    ...(protocol.sometimes && { sometimes: protocol.sometimes }),
    ...(constraint ? { constraint } : {}),
    ...(attackers ? { attackers: attackers.map((one) => attackerOf(protocol, one)) } : {}),
    ...(wanted ? propertiesOf(demands, wanted, protocol, world.nodes) : demands),
  }
}

/** The properties of the nodes and of their outputs. */
interface Demands<N extends AnyNode> {
  readonly invariants: readonly Invariant<N>[]
  readonly history?: HistoryVariable<unknown>
  readonly properties?: readonly string[]
}

/** Keeps only the properties with these names. A name may also belong to another world, or to the simulations. */
function propertiesOf<N extends AnyNode>(
  { invariants, history }: Demands<N>,
  names: readonly string[],
  protocol: Protocol<N>,
  nodes: number,
): Demands<N> {
  const all = [
    ...[...invariants, ...(history?.always ?? []), ...(history?.settled ?? [])].map(
      ({ property }) => property,
    ),
    ...propertyNamesOf(protocol, nodes),
  ]
  const known = [...new Set(all)]
  const unknownName = names.find((name) => !known.includes(name))
  if (unknownName !== undefined)
    throw new RangeError(
      `properties: ${protocol.title} has no property '${unknownName}': it has ${known.join(', ')}${didYouMean(unknownName, known)}`,
    )
  const isWanted = ({ property }: { readonly property: string }) => names.includes(property)
  return {
    properties: all.filter((property) => isWanted({ property })),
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

/** The properties that some world or some simulation of a protocol checks. */
export function propertyNamesOf<N extends AnyNode>(protocol: Protocol<N>, count: number): string[] {
  const { monitors = [], eventually, node } = protocol
  const nodes = Array.from({ length: count }, (_, id) => id)
  const parameters = parameterValues(node.schema.parameters)
  const checkers = protocol.checkers({ nodes, parameters, byzantine: new Set() })
  return [
    ...standardPropertiesOf(protocol as never).map(({ name }) =>
      checkedName(protocol as never, name),
    ),
    ...[...monitors, ...goalsOf(protocol), ...(eventually ? [eventually] : []), ...checkers].map(
      ({ property }) => property,
    ),
  ]
}

/** Whether a world has any property but liveness. A search of one that has none could only find exceptions. */
export function hasSafetyProperty({
  invariants,
  history,
  settled,
  sometimes,
  protocol,
}: ExploreOptions): boolean {
  const lists = [
    invariants ?? protocol?.invariants,
    history?.always,
    history?.settled,
    settled,
    sometimes,
  ]
  return lists.some((list) => list?.length)
}

function attackerOf<N extends AnyNode>(
  protocol: Protocol<N>,
  { node, attack: wanted, hears = 'in time' }: NonNullable<CheckWorld['attackers']>[number],
): Attacker<N> {
  const { attacks, title } = protocol
  const found = attacks.find(({ name }) => name === wanted)
  if (found) return { node, nodeClass: found.node, hears }
  if (wanted === 'silent') return { node, nodeClass: silent(protocol.node), hears }
  const known = [...attacks.map(({ name }) => name), 'silent'].join(', ')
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
      if (Number(fieldAt(node, field, 'atMost')) > most) return false
    }
    for (const { field, is, nodes: which } of only) {
      if (which && !which.includes(id)) continue
      if (!is.includes(fieldAt(node, field, 'only') as string)) return false
    }
  }
  return true
}

/**
 * @param path names of fields, joined by dots
 * @param setting where the path was given, for the error
 */
function fieldAt(node: AnyNode, path: string, setting: keyof CheckWorld): unknown {
  let value: unknown = node
  for (const name of path.split('.')) {
    if (typeof value !== 'object' || value === null || !(name in value)) {
      throw new RangeError(`${setting}: the node has no field '${path}'`)
    }
    value = (value as { readonly [field: string]: unknown })[name]
  }
  return value
}
