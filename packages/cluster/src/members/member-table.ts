import { type Infer, type NodeId, nodeId, oneOf, option, text, union } from '@quorate/protocol-api'
import type {
  MemberEntry,
  MemberIdentity,
  MemberTable,
} from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { type Address, parseAddress } from '../network/address.ts'
import { MembershipError } from './membership.ts'

export const Change = union({
  add: { address: text, role: oneOf('voter', 'learner') },
  promote: { node: nodeId },
  remove: { node: nodeId },
  update: { node: nodeId, address: text },
  /** A node with an empty directory requests a node number. */
  join: { address: text, replaces: option(nodeId) },
})
export type Change = Infer<typeof Change>

/** The leader's current view of the members. */
export interface Health {
  isRunning(node: NodeId): boolean
  isVoting(node: NodeId): boolean
  hasCaughtUp(node: NodeId): boolean
}

/** The new member table, and the member that the change affected. */
export interface Changed {
  readonly table: MemberTable
  readonly node: NodeId
}

/** The addresses at which members were found. */
type Moves = ReadonlyMap<NodeId, string>

const maxMembers = 64

/** The members that are not leaving. */
export function activeEntries({ entries }: MemberTable): MemberEntry[] {
  return entries.filter(({ role }) => role !== 'leaving')
}

/** The member other than `node` that has this address, if any. */
export function otherMemberAt(
  table: MemberTable,
  address: string,
  node: NodeId,
): MemberEntry | undefined {
  return activeEntries(table).find((entry) => entry.address === address && entry.node !== node)
}

/** @throws MembershipError unless the text is a peer URL or `HOST:PORT` */
export function memberAddress(url: string): Address {
  const address = parseAddress(url)
  if (address === undefined) throw new MembershipError('bad url')
  return address
}

/** How a message names a node. */
export function nameOf({ entries }: MemberTable, peer: NodeId): string {
  const entry = entries.find(({ node }) => node === peer)
  return entry ? `node ${peer} at ${entry.address}` : `node ${peer}`
}

/**
 * @param moves where members were found. A node that joins at the new address of a member must replace that member.
 * @throws MembershipError
 */
export function applyChange(
  present: MemberTable,
  change: Change,
  health: Health,
  moves: Moves,
): Changed {
  const table = { ...(withMoves(present, moves) ?? present), version: present.version + 1 }
  switch (change.kind) {
    case 'add':
      return add(table, change.address, change.role, false)
    case 'promote':
      if (entryOf(table, change.node).role !== 'learner') throw new MembershipError('not a learner')
      if (!health.hasCaughtUp(change.node)) throw new MembershipError('learner behind')
      return edit(table, change.node, { role: 'voter' })
    case 'remove':
      return remove(table, change.node, health)
    case 'update':
      if (entryOf(table, change.node).address !== change.address) checkFree(table, change.address)
      return edit(table, change.node, { address: change.address })
    case 'join':
      return join(table, change, health, moves)
  }
}

/**
 * The table with the addresses at which members were found; undefined if that changes nothing. A member cannot take the
 * address of one that has not moved away.
 */
export function withMoves(table: MemberTable, moves: Moves): MemberTable | undefined {
  const entries = table.entries.map((entry) => ({
    ...entry,
    address: moves.get(entry.node) ?? entry.address,
  }))
  const moved = { ...table, entries }
  const blocked = entries.find(
    ({ node, address }) => moves.has(node) && otherMemberAt(moved, address, node),
  )
  if (blocked)
    return withMoves(table, new Map([...moves].filter(([node]) => node !== blocked.node)))
  return entries.some(({ address }, index) => address !== table.entries[index]?.address)
    ? moved
    : undefined
}

export function canChangeMembers({ protocol, publicKeysPath }: NodeOptions): boolean {
  return protocol.membershipOf !== undefined && publicKeysPath === undefined
}

/** Whether a member was ever added, promoted or removed. A move does not count. */
export function haveMembersChanged({ initialCluster, table }: MemberIdentity): boolean {
  const { nodes, voters } = initialCluster
  const isInitial = ({ node, role }: MemberEntry) => role === (node < voters ? 'voter' : 'learner')
  const isSame =
    table.nextNode === nodes && table.entries.length === nodes && table.entries.every(isInitial)
  return table.version > 0 && !isSame
}

/**
 * A member that has joined before may have voted. A node that replaces it has lost those votes, so it gets
 * a new number.
 */
function join(
  table: MemberTable,
  { address, replaces }: Change & { kind: 'join' },
  health: Health,
  moves: Moves,
): Changed {
  const entry =
    replaces === undefined ? replacedAt(table, address, moves) : entryOf(table, replaces)
  if (entry === undefined) return add(table, address, 'voter', true)
  if (!entry.hasJoined && entry.address === address)
    return edit(table, entry.node, { hasJoined: true })
  if (health.isRunning(entry.node)) throw new MembershipError('still running')
  const remaining = remove(table, entry.node, health).table
  return add(withMoves(remaining, moves) ?? remaining, address, entry.role, true)
}

/**
 * The member that a new node at this address replaces. If the address's member has moved to that of a member that is
 * down, the table cannot record the move yet, and the new node replaces the one that is down.
 */
function replacedAt(table: MemberTable, address: string, moves: Moves): MemberEntry | undefined {
  const entry = activeEntries(table).find((entry) => entry.address === address)
  const moved = entry && moves.get(entry.node)
  if (entry === undefined || moved === undefined) return entry
  const others = new Map([...moves].filter(([node]) => node !== entry.node))
  return replacedAt(table, moved, others) ?? entry
}

function add(
  table: MemberTable,
  address: string,
  role: MemberEntry['role'],
  hasJoined: boolean,
): Changed {
  checkFree(table, address)
  if (activeEntries(table).length >= maxMembers) throw new MembershipError('too many')
  const node = table.nextNode
  const entries = [...table.entries, { node, address, firstAddress: address, role, hasJoined }]
  return { table: { ...table, nextNode: node + 1, entries }, node }
}

function remove(table: MemberTable, node: NodeId, health: Health): Changed {
  const changed = edit(table, node, { role: 'leaving' })
  const voters = activeEntries(changed.table).filter((entry) => health.isVoting(entry.node))
  const running = voters.filter((entry) => health.isRunning(entry.node))
  if (2 * running.length <= voters.length) throw new MembershipError('no quorum left')
  return changed
}

function edit(table: MemberTable, node: NodeId, changes: Partial<MemberEntry>): Changed {
  const edited = { ...entryOf(table, node), ...changes }
  return {
    table: {
      ...table,
      entries: table.entries.map((entry) => (entry.node === node ? edited : entry)),
    },
    node,
  }
}

function entryOf(table: MemberTable, node: NodeId): MemberEntry {
  const entry = activeEntries(table).find((entry) => entry.node === node)
  if (entry === undefined) throw new MembershipError('not found')
  return entry
}

function checkFree(table: MemberTable, address: string): void {
  if (activeEntries(table).some((entry) => entry.address === address))
    throw new MembershipError('url exists')
}
