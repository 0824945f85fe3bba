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
const maxNodes = 6

/**
 * Evaluates an invariant once more, and notes which fields it reads of the nodes that it blames.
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
  const blamed = broken.nodes.length > 0 ? [...new Set(broken.nodes)] : [...nodes.keys()]
  const fields = new Map<NodeId, string[]>()
  const texts = blamed.slice(0, maxNodes).flatMap((id) => {
    const node = nodes.get(id)
    const types = Object.entries(node ? typesOf(node) : {}).filter(([name]) =>
      reads.get(id)?.has(name),
    )
    fields.set(
      id,
      types.map(([name]) => name),
    )
    const values = types.map(([name, type]) => {
      const view = type.view((node as unknown as FieldObject)[name])
      return `${name}\u00a0${valueWords(view, maxValueLength)}`
    })
    return values.length === 0 ? [] : [`${nodeName(roles, id)}: ${values.join(', ')}`]
  })
  return { fields, texts }
}
