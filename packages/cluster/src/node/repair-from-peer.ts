import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { MemberIdentity } from '@quorate/core/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { howToJoin, withNewDirectory } from '../members/bootstrap.ts'
import { requestJoin } from '../members/join.ts'
import { memberPath, NotAMemberError, readIdentity } from '../members/member-identity.ts'
import { activeEntries } from '../members/member-table.ts'
import { type Address, parseAddress } from '../network/address.ts'
import { Disk } from '../storage/disk.ts'
import { type DataLossError, LogDamageError } from '../storage/log-format.ts'

/** The other nodes may be starting too, and need time to elect a leader. */
const retryWindowMs = 10_000
const pauseMs = 500
const dataFile = /^(member|log|(log|checkpoint|snapshot)-\d+)$/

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
  if (!readdirSync(directory).some((name) => name !== 'log' && dataFile.test(name)))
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
  if (protocol.membershipOf === undefined || options.publicKeysPath !== undefined) {
    throw new LogDamageError(
      `${damage}, and the members of this cluster are fixed: run 'quorate backup' on the other nodes, and restore every node from that file`,
    )
  }
  const cluster = identity?.initialCluster.cluster ?? options.cluster
  const deadlineMs = performance.now() + retryWindowMs
  for (;;) {
    try {
      const joined = await rejoin({ ...options, cluster }, through, identity)
      await moveAside(directory)
      return withNewDirectory(joined)
    } catch (error) {
      if (!(error instanceof NotAMemberError)) throw error
      if (error.message.includes('no member has the peer address')) {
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

/**
 * After a crash between joining and moving the files, `member` still names the member that was replaced. Its
 * successor has this node's address, and is replaced in turn.
 */
async function rejoin(
  options: NodeOptions,
  through: readonly Address[],
  identity: MemberIdentity | undefined,
): Promise<MemberIdentity> {
  try {
    return await requestJoin(options, { through, replaces: identity?.self, knowsNoPeers: true })
  } catch (error) {
    if (!(error instanceof NotAMemberError && error.message.includes('no such member'))) throw error
    return await requestJoin(options, { through, knowsNoPeers: true }, true)
  }
}

function readableIdentity(directory: string): MemberIdentity | undefined {
  try {
    return readIdentity(directory)
  } catch (error) {
    if (error instanceof LogDamageError) return undefined
    throw error
  }
}

/** The members may have changed since the flags were written, so the member table comes first. */
function peersOf(options: NodeOptions, identity: MemberIdentity | undefined): Address[] {
  const listed = options.addresses.filter((_, node) => node !== options.self)
  const given = [...listed, ...(options.join?.through ?? [])]
  if (identity === undefined || identity.table.version === 0) return given
  const others = activeEntries(identity.table).filter(({ node }) => node !== identity.self)
  const known = others.flatMap(({ address }) => parseAddress(address) ?? [])
  const isKnown = ({ host, port }: Address) =>
    known.some((other) => other.host === host && other.port === port)
  return others.length === 0 ? [] : [...known, ...given.filter((address) => !isKnown(address))]
}

async function moveAside(directory: string): Promise<void> {
  const aside = join(directory, 'damaged')
  // Without `member`, the folder is from an attempt that crashed halfway, and has the rest of these files.
  if (existsSync(memberPath(aside))) rmSync(aside, { recursive: true })
  mkdirSync(aside, { recursive: true })
  // `member` goes last. After a crash halfway, the directory then still looks damaged, and not new.
  const names = readdirSync(directory).filter((name) => dataFile.test(name))
  for (const name of names.sort(
    (left, right) => Number(left === 'member') - Number(right === 'member'),
  ))
    renameSync(join(directory, name), join(aside, name))
  await new Disk().syncDirectory(directory)
}
