import { goalNamed } from '@quorate/properties/specification/goals'
import type { AnyNode, Invariant, NodeId, Protocol } from '@quorate/protocol-api'
import { type NodeRoles, nodeName } from '@quorate/protocol-api/contract/roles'
import type { FieldObject } from '@quorate/protocol-api/contract/schema/type'
import { observerMethods } from '@quorate/protocol-api/contract/specification'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { fieldsWords, maxNodes, nodeLines, typesOf } from './node-fields.ts'

/** The parts of the nodes' states that break an invariant. */
export interface InvariantStates {
  /** By node: the fields that the invariant reads. */
  readonly fields: ReadonlyMap<NodeId, readonly string[]>
  /** A line for each node, or in a large cluster for each group of nodes with the same values. */
  readonly texts: readonly string[]
  /** The nodes that it blames. */
  readonly blamed: readonly { readonly id: NodeId; readonly name: string }[]
}

/**
 * The fields that a goal reads, in a state that has not reached it.
 * @returns undefined if there is no such goal, or if it also depends on a state of its own
 */
export function goalStates(
  protocol: Protocol,
  property: string,
  nodes: ReadonlyMap<NodeId, AnyNode>,
  roles: NodeRoles,
): InvariantStates | undefined {
  const goal = goalNamed(protocol, property)
  if (!goal || observerMethods.some((name) => goal[name])) return undefined
  const broken = () =>
    goal.eventually({ nodes, roles, state: goal.initial ?? {} })
      ? undefined
      : { nodes: [], message: '' }
  return invariantStates({ property, broken }, nodes, roles)
}

/**
 * Evaluates an invariant once more, and notes which fields it reads. Of a node that it does not blame, only the
 * fields that have changed count.
 * @returns undefined if the invariant holds for these nodes
 */
export function invariantStates(
  invariant: Invariant,
  nodes: ReadonlyMap<NodeId, AnyNode>,
  roles: NodeRoles,
): InvariantStates | undefined {
  const reads = new Map([...nodes.keys()].map((id) => [id, new Set<string>()]))
  const restores = [...nodes].flatMap(([id, node]) =>
    watchFields(node, (name) => reads.get(id)?.add(name)),
  )
  let broken: ReturnType<Invariant['broken']>
  try {
    broken = invariant.broken(nodes)
  } catch {
    // The violation is already known, so it is reported without the states.
    return undefined
  } finally {
    for (const restore of restores) restore()
  }
  if (!broken) return undefined
  const fields = new Map<NodeId, string[]>()
  const lines: [name: string, values: string][] = []
  for (const id of new Set([...broken.nodes, ...nodes.keys()])) {
    const node = nodes.get(id)
    if (!node) continue
    const isBlamed = broken.nodes.length === 0 || broken.nodes.includes(id)
    const values = node as unknown as FieldObject
    const read = Object.entries(typesOf(node)).filter(
      ([name, type]) =>
        reads.get(id)?.has(name) && (isBlamed || !type.equal(values[name], type.initial())),
    )
    if (read.length === 0) continue
    const names = read.map(([name]) => name)
    fields.set(id, names)
    lines.push([nodeName(roles, id), fieldsWords(node, names)])
  }
  const blamed = broken.nodes.map((id) => ({ id, name: nodeName(roles, id) }))
  return { fields, texts: nodeLines(lines), blamed }
}

/** Adds the nodes that an invariant blames to its message, unless the message seems to name them. */
export function withBlamed(message: string, states: InvariantStates | undefined): string {
  const { blamed = [] } = states ?? {}
  const isIn = (name: string, id: NodeId) =>
    // oxlint-disable-next-line error-text/no-matching -- only keeps an explanation from naming the nodes twice
    message.includes(name) || new RegExp(`\\b${id}\\b`).test(message)
  const isNamed = blamed.some(({ name, id }) => isIn(name, id))
  return isNamed || blamed.length === 0 || blamed.length > maxNodes
    ? message
    : `on ${listText(blamed.map(({ name }) => name))}, ${message}`
}

/**
 * Reports each read of a node's fields. A proxy would not do, because a method that uses a private member throws on it.
 * @returns the functions that end the watching
 */
function watchFields(node: AnyNode, onRead: (name: string) => void): (() => void)[] {
  return Object.keys(typesOf(node)).map((name) => {
    const own = Object.getOwnPropertyDescriptor(node, name)
    const value: unknown = Reflect.get(node, name)
    const get = () => {
      onRead(name)
      return value
    }
    Reflect.defineProperty(node, name, { get, configurable: true, enumerable: true })
    return () =>
      own ? Reflect.defineProperty(node, name, own) : Reflect.deleteProperty(node, name)
  })
}
