import {
  bool,
  type Immutable,
  type Infer,
  list,
  type NodeId,
  natural,
  nodeId,
  oneOf,
  option,
  struct,
  text,
  union,
} from '@quorate/core/model'
import { MembershipError } from './membership.ts'

const Seat = struct({
  node: nodeId,
  /** `HOST:PORT`, for its peers. */
  address: text,
  /** The address that it had when it became a member. */
  firstAddress: text,
  /** What it is meant to be. The leader brings Raft's configuration there, step by step. */
  role: oneOf('voter', 'learner', 'leaving'),
  /** False from when it is added until a node joins in its place. That happens only once. */
  isTaken: bool,
})
export type Seat = Immutable<Infer<typeof Seat>>

/** Who the members are, and where. Version 0 comes from the flags; each later one was committed by Raft. */
export const Roster = struct({ version: natural, nextNode: nodeId, seats: list(Seat) })
export type Roster = Infer<typeof Roster>

export const Change = union({
  add: { address: text, role: oneOf('voter', 'learner') },
  promote: { node: nodeId },
  remove: { node: nodeId },
  update: { node: nodeId, address: text },
  /** A node with an empty directory asks for a number. */
  join: { address: text, replaces: option(nodeId) },
})
export type Change = Infer<typeof Change>

/** What the leader knows of the members now. */
export interface Health {
  isRunning(node: NodeId): boolean
  isVoting(node: NodeId): boolean
  hasCaughtUp(node: NodeId): boolean
}

/** The next roster, and the member that a change was about. */
export interface Changed {
  readonly roster: Roster
  readonly node: NodeId
}

const maxSeats = 64

/** The seats of those who are not leaving. */
export function staying({ seats }: Roster): Seat[] {
  return seats.filter(({ role }) => role !== 'leaving')
}

/** @throws MembershipError */
export function changeRoster(present: Roster, change: Change, health: Health): Changed {
  const roster = { ...present, version: present.version + 1 }
  switch (change.kind) {
    case 'add':
      return add(roster, change.address, change.role, false)
    case 'promote':
      if (seatOf(roster, change.node).role !== 'learner') throw new MembershipError('not a learner')
      if (!health.hasCaughtUp(change.node)) throw new MembershipError('learner behind')
      return edit(roster, change.node, { role: 'voter' })
    case 'remove':
      return remove(roster, change.node, health)
    case 'update':
      if (seatOf(roster, change.node).address !== change.address) checkFree(roster, change.address)
      return edit(roster, change.node, { address: change.address })
    case 'join':
      return join(roster, change, health)
  }
}

/** A seat that was taken may have voted. Whoever comes for it without that memory gets a new number. */
function join(
  roster: Roster,
  { address, replaces }: Change & { kind: 'join' },
  health: Health,
): Changed {
  const seat =
    replaces === undefined
      ? staying(roster).find((seat) => seat.address === address)
      : seatOf(roster, replaces)
  if (seat === undefined) return add(roster, address, 'voter', true)
  if (!seat.isTaken && seat.address === address) return edit(roster, seat.node, { isTaken: true })
  if (health.isRunning(seat.node)) throw new MembershipError('still running')
  return add(remove(roster, seat.node, health).roster, address, seat.role, true)
}

function add(roster: Roster, address: string, role: Seat['role'], isTaken: boolean): Changed {
  checkFree(roster, address)
  if (staying(roster).length >= maxSeats) throw new MembershipError('too many')
  const node = roster.nextNode
  const seats = [...roster.seats, { node, address, firstAddress: address, role, isTaken }]
  return { roster: { ...roster, nextNode: node + 1, seats }, node }
}

function remove(roster: Roster, node: NodeId, health: Health): Changed {
  const changed = edit(roster, node, { role: 'leaving' })
  const voters = staying(changed.roster).filter((seat) => health.isVoting(seat.node))
  const running = voters.filter((seat) => health.isRunning(seat.node))
  if (2 * running.length <= voters.length) throw new MembershipError('no quorum left')
  return changed
}

function edit(roster: Roster, node: NodeId, changes: Partial<Seat>): Changed {
  const edited = { ...seatOf(roster, node), ...changes }
  return {
    roster: { ...roster, seats: roster.seats.map((seat) => (seat.node === node ? edited : seat)) },
    node,
  }
}

function seatOf(roster: Roster, node: NodeId): Seat {
  const seat = staying(roster).find((seat) => seat.node === node)
  if (seat === undefined) throw new MembershipError('not found')
  return seat
}

function checkFree(roster: Roster, address: string): void {
  if (staying(roster).some((seat) => seat.address === address))
    throw new MembershipError('url exists')
}
