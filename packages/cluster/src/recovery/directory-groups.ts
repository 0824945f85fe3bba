import {
  directoryIdOf,
  InitialCluster,
  type MemberIdentity,
} from '@quorate/protocols/members/member-identity'
import type { SalvagedNode } from './salvaged-node.ts'

/**
 * Groups stopped nodes by the cluster in which they ran, and keeps their order. The cluster's id cannot tell that,
 * since it follows from the flags. The random directory ids can: nodes of one cluster have some in common, and never
 * know one member under two ids.
 */
export function groupByCluster(nodes: readonly SalvagedNode[]): SalvagedNode[][] {
  const groups: SalvagedNode[][] = []
  const rest = new Set(nodes)
  for (const first of rest) {
    const group = new Set([first])
    rest.delete(first)
    for (const member of group) {
      for (const node of rest) {
        const isRelated = sharesId(member, node) || sharesClient(member, node)
        if (!isRelated || [...group].some((one) => disputesId(one, node))) continue
        group.add(node)
        rest.delete(node)
      }
    }
    groups.push(nodes.filter((node) => group.has(node)))
  }
  return groups
}

/** Whether a node knows a peer with the other's number, but with another directory. */
export function knowsOtherDirectory({ identity }: SalvagedNode, other: SalvagedNode): boolean {
  if (identity === undefined || other.identity === undefined) return false
  const { self, initialCluster } = other.identity
  if (!InitialCluster.equal(initialCluster, identity.initialCluster)) return false
  const known = directoryIdOf(identity, self)
  return (
    self !== identity.self && known !== undefined && known !== directoryIdOf(other.identity, self)
  )
}

function sharesId(left: SalvagedNode, right: SalvagedNode): boolean {
  return compareIds(left, right).includes(true)
}

/** Client ids are random too, and help if the file `member` is lost or old. */
function sharesClient(left: SalvagedNode, right: SalvagedNode): boolean {
  const theirs = new Set(clientsOf(right))
  return clientsOf(left).some((client) => theirs.has(client))
}

function clientsOf({ snapshotSessions, contents }: SalvagedNode): number[] {
  // A recovered cluster inherits the sessions of the old one, with the index 0.
  const inSnapshot = [...snapshotSessions].flatMap(([client, { lastUsed }]) =>
    lastUsed > 0 ? client : [],
  )
  const entries = contents.runs.flatMap((run) => run.entries)
  // A client of an earlier cluster may go on with its session, but it sends its first request only once.
  const inLog = entries.flatMap(({ write }) =>
    write?.request.sequence === 1 ? write.request.client : [],
  )
  return [...inSnapshot, ...inLog]
}

function disputesId(left: SalvagedNode, right: SalvagedNode): boolean {
  return compareIds(left, right).includes(false)
}

/** For each node that both know, whether they know it with the same directory. */
function compareIds(left: SalvagedNode, right: SalvagedNode): boolean[] {
  const theirs = knownIds(right)
  return knownIds(left).flatMap(({ node, id }) => {
    const other = theirs.find((known) => known.node === node)
    return other === undefined ? [] : other.id === id
  })
}

/** Without the file `member`, the labels still have the directory's own id. */
export function knownIds({
  identity,
  contents: { owner },
}: SalvagedNode): MemberIdentity['directories'] {
  return identity?.directories ?? (owner ? [{ node: owner.node, id: owner.directory }] : [])
}
