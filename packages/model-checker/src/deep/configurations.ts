import type {
  AnyNode,
  AnyNodeClass,
  FieldObject,
  NodeId,
  Random,
  Type,
} from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { Run } from './run.ts'

/** A bit for each node. */
type Members = number

type Reader = (value: unknown) => Iterable<NodeId> | undefined

/**
 * The sets of nodes that the nodes have on disk. Such a set is nearly always a configuration: the voters, or the
 * replicas that are in sync. Quorums are then taken from it, and not from the whole cluster. A configuration inside a
 * log is not seen.
 */
export class Configurations<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #readers: readonly Reader[]
  /** By slot, and by the id of the node's fields. */
  readonly #known: Map<number, readonly Members[]>[]

  constructor(setup: SearchSetup<N>) {
    this.#setup = setup
    this.#readers = storedSetsOf(setup.nodeClass)
    this.#known = setup.nodes.map(() => new Map())
  }

  /** One set for each such field. It is empty if the node has stored none yet. A node that is down has no sets. */
  at(run: Run, slot: number): readonly Members[] {
    const node = this.#setup.nodes[slot] as SearchSetup<N>['nodes'][number]
    const fields = node.fieldsOf(run.locals[slot] as number)
    if (fields < 0) return []
    const known = this.#known[slot] as Map<number, readonly Members[]>
    let sets = known.get(fields)
    if (!sets) {
      sets = this.#readers.map((read) => bitsOf(read(node.fieldsAt(fields)) ?? []))
      known.set(fields, sets)
    }
    return sets
  }

  /**
   * A smallest majority of a node's configuration, which includes that node. It may be far smaller than a majority
   * of the cluster. Undefined if the node is in no configuration that it has stored.
   */
  drawQuorum(run: Run, node: NodeId, random: Random): Members | undefined {
    const { nodes } = this.#setup.world
    const sets = this.at(run, node).filter((members) => members & (1 << node))
    if (sets.length === 0) return undefined
    const members = random.pick(sets)
    const others = random.shuffle(nodes.filter((one) => one !== node && members & (1 << one)))
    return bitsOf([node, ...others.slice(0, sizeOf(members) >> 1)])
  }
}

export function hasConfigurations(nodeClass: Pick<AnyNodeClass, 'state'>): boolean {
  // Raft keeps its configuration in its log. Its stored sets are those of its snapshot, and may be long outdated.
  return !extendsBuiltIn(nodeClass) && storedSetsOf(nodeClass).length > 0
}

function storedSetsOf({ state: { fields, durable } }: Pick<AnyNodeClass, 'state'>): Reader[] {
  const stored = Object.entries(fields).filter(([name]) => durable.names.includes(name))
  return readersOf({ fields: Object.fromEntries(stored) } as Type<unknown>)
}

function readersOf({ name, element, keys, values, present, fields = {} }: Type<unknown>): Reader[] {
  const isNodeSet =
    name === 'ascending nodes' || element?.name === 'nodeId' || (keys?.name === 'nodeId' && !values)
  if (isNodeSet) return [(value) => value as Iterable<NodeId>]
  if (present)
    return readersOf(present).map(
      (read) => (value) => (value === undefined ? undefined : read(value)),
    )
  return Object.entries(fields).flatMap(([field, type]) =>
    readersOf(type).map((read) => (value: unknown) => read((value as FieldObject)[field])),
  )
}

function bitsOf(nodes: Iterable<NodeId>): Members {
  let bits = 0
  for (const node of nodes) bits |= 1 << node
  return bits
}

export function sizeOf(members: Members): number {
  let count = 0
  for (let rest = members; rest !== 0; rest &= rest - 1) count += 1
  return count
}
