import { setTimeout as sleep } from 'node:timers/promises'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { isUnlisted, requestJoin } from '../members/join.ts'
import { becomeMember, memberFilesIn } from '../members/joined-directory.ts'
import { NotAMemberError, readableIdentity } from '../members/member-identity.ts'
import { activeEntries, canChangeMembers } from '../members/member-table.ts'
import { howToJoin, howToRestoreAll } from '../members/remedies.ts'
import { isSoleMember } from '../members/sole-member.ts'
import { type Address, parseAddress } from '../network/address.ts'
import { type DataLossError, LogDamageError } from '../storage/log-format.ts'

/** The other nodes may be starting too, and need time to elect a leader. */
const retryWindowMs = 10_000
const pauseMs = 500

/**
 * Repairs a node that finds its files damaged at startup. It may have forgotten votes and entries, so it must
 * not come back as the same member. It joins as a new member in place of the old one, and gets the data from the
 * leader. Its files stay untouched until the cluster has agreed, and are then moved to the folder `damaged`.
 * @returns the identity of the new member
 * @throws LogDamageError with the remedy, if the node cannot be repaired
 */
export async function repairFromPeer(
  options: NodeOptions,
  { damage }: DataLossError,
): Promise<MemberIdentity> {
  const { directory, protocol } = options
  // A mistyped --data may name a folder that merely has a file called `log`.
  if (memberFilesIn(directory).every((name) => name === 'log'))
    throw new LogDamageError(`${damage}: check --data, or start with an empty directory and --join`)
  if (protocol.storedLogOf === undefined) {
    throw new LogDamageError(
      `${damage}: delete everything in ${directory} except key.pem and start the node again. It counts as a faulty node until it has caught up with its peers`,
    )
  }
  const identity = readableIdentity(directory)
  const through = peersOf(options, identity)
  if (through.length === 0) {
    // etcd's flags need not list the peers after the first start, and the file that did is lost.
    const listPeers =
      options.etcd && !identity ? 'list its peers in --initial-cluster. If it has none, ' : ''
    throw new LogDamageError(
      `${damage}: ${listPeers}restore a backup, or run 'quorate recover ${directory}' to keep what can still be read`,
    )
  }
  if (!canChangeMembers(options)) {
    throw new LogDamageError(
      `${damage}, and the members of this cluster are fixed: ${howToRestoreAll}`,
    )
  }
  const cluster = identity?.initialCluster.cluster ?? options.cluster
  const deadlineMs = performance.now() + retryWindowMs
  for (;;) {
    try {
      const join = { through, replaces: identity?.self, knowsNoPeers: true }
      return await becomeMember(options, await requestJoin({ ...options, cluster }, join))
    } catch (error) {
      if (!(error instanceof NotAMemberError)) throw error
      if (isUnlisted(error)) {
        throw new LogDamageError(
          `${damage}, and this node is no longer a member: start it with an empty directory and ${howToJoin(options)}`,
        )
      }
      if (performance.now() > deadlineMs) {
        throw new LogDamageError(
          `${damage}, and no peer could repair it (${error.message}): start the other nodes, then this one. If they cannot form a majority, stop them and run 'quorate recover' on their data directories`,
        )
      }
    }
    await sleep(pauseMs)
  }
}

/** The members may have changed since the flags were written, so the member table comes first. */
function peersOf(options: NodeOptions, identity: MemberIdentity | undefined): Address[] {
  // Whatever its flags name is another cluster, in which it would replace the member that has its number.
  if (identity !== undefined && isSoleMember(identity)) return []
  const listed = options.addresses.filter((_, node) => node !== options.self)
  const given = [...listed, ...(options.join?.through ?? [])]
  if (identity === undefined || identity.table.version === 0) return given
  const others = activeEntries(identity.table).filter(({ node }) => node !== identity.self)
  const known = others.flatMap(({ address }) => parseAddress(address) ?? [])
  const isKnown = ({ host, port }: Address) =>
    known.some((other) => other.host === host && other.port === port)
  return others.length === 0 ? [] : [...known, ...given.filter((address) => !isKnown(address))]
}
