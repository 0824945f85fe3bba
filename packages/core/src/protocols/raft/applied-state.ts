import { Sessions } from '../../machines/session.ts'
import { type Invariant, option } from '../../model/index.ts'
import { AddressBook } from './raft.messages.ts'
import type { Raft } from './raft.ts'

const OptionalAddressBook = option(AddressBook)

/** Servers that have applied the same entries hold the same state, whether it came from the log or a snapshot. */
const appliedStateAgrees: Invariant<Raft> = {
  property: 'applied state agrees',
  broken(nodes) {
    for (const [id, server] of nodes) {
      for (const [otherId, other] of nodes) {
        if (otherId <= id || other.lastApplied !== server.lastApplied) continue
        const sameSessions = Sessions.equal(server.sessions, other.sessions)
        if (sameSessions && OptionalAddressBook.equal(server.addressBook, other.addressBook))
          continue
        const message = `they have applied ${server.lastApplied} entries, and their ${sameSessions ? 'address books' : 'sessions'} differ`
        return { nodes: [id, otherId], message }
      }
    }
    return undefined
  },
}

/** Where writing a snapshot takes no time, a server is never two intervals ahead of its last one (§5.1). */
const logsAreCompacted: Invariant<Raft> = {
  property: 'logs are compacted',
  broken(nodes) {
    for (const [id, { lastApplied, snapshotIndex, parameters }] of nodes) {
      const entries = lastApplied - snapshotIndex
      if (parameters.snapshotMs > 0 || entries <= 2 * parameters.snapshotEntries) continue
      return {
        nodes: [id],
        message: `node ${id} has applied ${entries} entries without a snapshot`,
      }
    }
    return undefined
  },
}

export const appliedStateInvariants: readonly Invariant<Raft>[] = [
  appliedStateAgrees,
  logsAreCompacted,
]
