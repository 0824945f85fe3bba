import { valueWords } from '../diagram/value-words.ts'
import type { AnyNode, Invariant, NodeId } from '../model/index.ts'
import type { AnyNodeClass } from '../model/machine.ts'
import { type NodeRoles, nodeName } from '../model/roles.ts'
import type { FieldObject } from '../model/schema/type.ts'

/** The parts of the nodes' states that break an invariant. */
export interface InvariantStates {
  /** By node: the fields that the invariant reads. */
  readonly fields: ReadonlyMap<NodeId, readonly string[]>
  /** A line for each node. */
  readonly texts: readonly string[]
}

const maxValueLength = 160
const maxNodes = 5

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
  const typesOf = (node: AnyNode) => (node.constructor as unknown as AnyNodeClass).state.fields
  const reads = new Map([...nodes.keys()].map((id) => [id, new Set<string | symbol>()]))
  const watched = [...nodes].map(([id, node]) => {
    const get = (target: AnyNode, name: string | symbol, receiver: unknown) => {
      reads.get(id)?.add(name)
      return Reflect.get(target, name, receiver)
    }
    return [id, new Proxy(node, { get })] as const
  })
  const broken = invariant.broken(new Map(watched))
  if (!broken) return undefined
  const fields = new Map<NodeId, string[]>()
  const texts: string[] = []
  for (const id of new Set([...broken.nodes, ...nodes.keys()])) {
    const node = nodes.get(id)
    if (!node || texts.length >= maxNodes) continue
    const isBlamed = broken.nodes.length === 0 || broken.nodes.includes(id)
    const values = node as unknown as FieldObject
    const read = Object.entries(typesOf(node)).filter(
      ([name, type]) =>
        reads.get(id)?.has(name) && (isBlamed || !type.equal(values[name], type.initial())),
    )
    if (read.length === 0) continue
    const words = read.map(
      ([name, type]) => `${name}\u00a0${valueWords(type.view(values[name]), maxValueLength)}`,
    )
    fields.set(
      id,
      read.map(([name]) => name),
    )
    texts.push(`${nodeName(roles, id)}: ${words.join(', ')}`)
  }
  return { fields, texts }
}
