import {
  bool,
  type Immutable,
  type Infer,
  list,
  type NodeId,
  natural,
  nodeId,
  oneOf,
  struct,
  text,
} from '@quorate/protocol-api'

const MemberEntry = struct({
  node: nodeId,
  /** `HOST:PORT`, for its peers. */
  address: text,
  /** The address that it had when it became a member. */
  firstAddress: text,
  /** The desired role. The leader reconciles Raft's configuration with it. */
  role: oneOf('voter', 'learner', 'leaving'),
  /** False from when the member is added until a node joins as that member, which happens only once. */
  hasJoined: bool,
})
export type MemberEntry = Immutable<Infer<typeof MemberEntry>>

/** The members and their addresses. Version 0 comes from the flags of the first start; Raft commits each later version. */
export const MemberTable = struct({
  version: natural,
  nextNode: nodeId,
  entries: list(MemberEntry),
})
export type MemberTable = Infer<typeof MemberTable>

/** The bootstrap configuration, on which all members must agree. */
export const InitialCluster = struct({
  protocol: text,
  cluster: text,
  /** The digest of the backup that the cluster began with; empty if it began with nothing. */
  backup: text,
  nodes: natural,
  /** How many of the nodes began as voters, and how many of the next ones as learners. */
  voters: natural,
  learners: natural,
})
export type InitialCluster = Infer<typeof InitialCluster>

/**
 * The identity of a node and its cluster. It is stored in the file `member`, and exchanged in the handshake.
 */
export const MemberIdentity = struct({
  initialCluster: InitialCluster,
  self: nodeId,
  /** Each data directory gets a random id when it is created. These are the ids that this node knows. */
  directories: list(struct({ node: nodeId, id: text })),
  table: MemberTable,
})
export type MemberIdentity = Infer<typeof MemberIdentity>

/** The id under which this identity knows a node's data directory; undefined if it has not heard of one. */
export function directoryIdOf({ directories }: MemberIdentity, node: NodeId): string | undefined {
  return directories.find((known) => known.node === node)?.id
}

/**
 * Whether the directory's node has learnt that it runs in place of a member whose data is lost. It records that as
 * a second directory id for itself, which peers of every version refuse.
 */
export function isEvicted({ directories, self }: MemberIdentity): boolean {
  return directories.filter(({ node }) => node === self).length > 1
}

/** The identity with one more id for its own directory. */
export function withDirectory(identity: MemberIdentity, id: string): MemberIdentity {
  return { ...identity, directories: [...identity.directories, { node: identity.self, id }] }
}
