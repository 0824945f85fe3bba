import type {
  AnyNode,
  AnyNodeClass,
  FieldObject,
  NodeId,
  Protocol,
  Random,
  Type,
} from '@quorate/protocol-api'
import { extendsBuiltIn } from '@quorate/protocol-api/contract/built-in-parts'
import type { SearchSetup } from '../setup/search-setup.ts'
import { FieldsCache } from './fields-cache.ts'
import type { Run } from './run.ts'

/** A bit for each node. */
type Members = number

type Reader = (value: unknown) => Iterable<NodeId> | undefined

/**
 * The sets of nodes from which each node takes its quorums. They are the voters of the protocol's `membershipOf`.
 * Without that function, they are the sets of nodes on disk, since such a set is nearly always a configuration: the
 * voters, or the replicas that are in sync.
 */
export class Configurations<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #sets: FieldsCache<N, readonly Members[]>

  constructor(setup: SearchSetup<N>, protocol: Protocol<N> | undefined) {
    const readers = storedSetsOf(setup.nodeClass)
    this.#setup = setup
    this.#sets = new FieldsCache<N, readonly Members[]>(setup.nodes, [], (explored, local) => {
      const node = explored.node(local) as N
      const membership = protocol?.membershipOf?.(node)
      const sets = membership
        ? [membership.voters, membership.oldVoters]
        : readers.map((read) => read(node))
      return sets.map((set) => bitsOf(set ?? []))
    })
  }

  /** The sets in a fixed order, some of which may be empty. A node that is down has no sets. */
  at(run: Run, slot: number): readonly Members[] {
    return this.#sets.at(run, slot)
  }

  /** One of a node's sets, or the whole cluster if it has none. */
  drawMembers(run: Run, slot: number, random: Random): readonly NodeId[] {
    const { nodes } = this.#setup.world
    const sets = this.at(run, slot).filter((members) => members !== 0)
    const members = sets.length > 0 ? random.pick(sets) : bitsOf(nodes)
    return nodes.filter((node) => members & (1 << node))
  }

  /**
   * A node and as few others as make a quorum of its configuration. That may be far fewer than a quorum of the
   * cluster. In a joint configuration, it is a quorum of one set or of both.
   */
  drawQuorum(run: Run, slot: number, random: Random): Members {
    const self = this.#setup.twins.nodeAt(slot)
    const sets = this.at(run, slot).filter((members) => members !== 0)
    const order = random.shuffle([...this.#setup.world.nodes])
    const wanted =
      sets.length > 1 && random.bernoulli(0.5)
        ? sets
        : [bitsOf(this.drawMembers(run, slot, random))]
    const share = this.#setup.byzantine.nodes.length > 0 ? 2 / 3 : 1 / 2
    let quorum = 1 << self
    for (const members of wanted) {
      // A node that has been removed may wrongly count itself.
      const own = members & (1 << self) || random.bernoulli(0.5) ? 0 : 1
      for (const node of order)
        if (own + sizeOf(quorum & members) <= share * sizeOf(members))
          quorum |= members & (1 << node)
    }
    return (quorum & ~(1 << self)) | (1 << slot)
  }
}

/** Undefined if no node's quorums can differ from those of the cluster. */
export function configurationsIn<N extends AnyNode>(
  setup: SearchSetup<N>,
  protocol: Protocol<N> | undefined,
): Configurations<N> | undefined {
  const { bounds, commands, byzantine, nodeClass } = setup
  // Without `requests.configure`, the members change through the protocol's own commands, or by themselves.
  const mayChange =
    !protocol?.requests.configure || commands.some((one) => 'kind' in one && one.kind === 'other')
  const mayDiffer = (protocol?.membershipOf && mayChange) || hasStoredSets(nodeClass)
  const isWanted = bounds.membershipChanges || (mayDiffer && byzantine.nodes.length === 0)
  return isWanted ? new Configurations(setup, protocol) : undefined
}

/** Whether the nodes keep sets of nodes on disk, which may change without a request. */
export function hasStoredSets(nodeClass: Pick<AnyNodeClass, 'state'>): boolean {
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
