import { statSync } from 'node:fs'
import { isIP } from 'node:net'
import { join } from 'node:path'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import { type JoinOptions, type NodeOptions, NodeOptionsError } from '../config/node-options.ts'
import { hasNeverConnected } from '../members/bootstrap.ts'
import { isSeeded, memberPath, readIdentity, readJoining } from '../members/member-identity.ts'
import { checkOwnAddress } from '../members/own-address.ts'
import { hasOnlyWaited } from '../members/runs-file.ts'
import { isSoleMember } from '../members/sole-member.ts'
import { type Address, addressText, parseAddress } from '../network/address.ts'
import { LogDamageError } from '../storage/log-format.ts'
import { assignSeededDirectory } from './seed-directory.ts'
import { checkRestoredSize, removeSingleMemberMarker } from './single-member-marker.ts'

/** An entry of `--initial-cluster`. */
export interface NamedMember {
  readonly name: string
  readonly address: Address
}

/** etcd's `--name` and `--initial-` flags. As in etcd, they count only until the data directory has a member. */
export interface InitialMembers {
  readonly name: string
  /** Where peers reach this member, unless `listed` says so. */
  readonly address: Address
  /** Whether `address` was given, and is not a default. */
  readonly isAdvertised: boolean
  /** Undefined without `--initial-cluster`. */
  readonly listed: readonly NamedMember[] | undefined
  readonly state: 'new' | 'existing'
  readonly token: string
}

type ResolvedMember = Pick<NodeOptions, 'addresses' | 'self' | 'cluster' | 'join'>

/**
 * Decides which member of which cluster a data directory is, by etcd's rules. A directory that was restored and
 * has never run takes its number and its peers from the flags.
 * @throws NodeOptionsError, NotAMemberError or DirectoryInUseError
 */
export async function resolveMember(
  directory: string,
  initial: InitialMembers,
  warn: (message: string) => void,
): Promise<ResolvedMember> {
  checkDirectory(directory)
  const saved = savedIdentity(directory)
  const { listed, state, token } = initial
  const mustJoin = state === 'existing' && saved && hasOnlyWaited(directory, saved)
  if (saved === undefined || ((hasNeverConnected(saved) || mustJoin) && listed)) {
    const { addresses, self } = numberMembers(initial)
    if (state === 'new') return { addresses, self, cluster: token }
    const through = addresses.filter((_, node) => node !== self)
    if (through.length === 0) {
      throw new NodeOptionsError(
        `${directory} belongs to no cluster yet and --initial-cluster-state is 'existing', but --initial-cluster lists no other member: use the settings that 'etcdctl member add' prints`,
      )
    }
    return asMember(addresses[self] as Address, token, { through })
  }
  const { protocol, nodes } = saved.initialCluster
  if (protocol !== 'raft')
    throw new NodeOptionsError(`${directory} belongs to ${protocol}: start it with 'quorate node'`)
  if (!isSeeded(saved)) return resumed(directory, saved, initial, warn)
  if (nodes > 1) {
    const members = numberMembers(initial)
    checkRestoredSize(directory, members.addresses.length)
    const assigned = await assignSeededDirectory(directory, members)
    removeSingleMemberMarker(directory)
    return resumed(directory, assigned, initial, warn)
  }
  // Its only member may be all that is left of the cluster in the flags, as after `quorate recover`.
  const own = listed?.filter(({ name }) => name === initial.name)
  const { addresses } = numberMembers({ ...initial, listed: own?.length ? own : undefined })
  const join = { through: othersListed(initial), isImplied: true }
  return asMember(addresses[0] as Address, saved.initialCluster.cluster, join)
}

function othersListed({ name, listed = [] }: InitialMembers): Address[] {
  return listed.filter((member) => member.name !== name).map(({ address }) => address)
}

/**
 * Numbers the members in the order of their names, so that the order in `--initial-cluster` does not matter.
 * @throws NodeOptionsError
 */
export function numberMembers(
  initial: Omit<InitialMembers, 'state' | 'token'>,
): Pick<NodeOptions, 'addresses' | 'self'> {
  const { name, address, isAdvertised, listed = [{ name, address }] } = initial
  const members = listed.toSorted((left, right) => (left.name < right.name ? -1 : 1))
  const self = members.findIndex((member) => member.name === name)
  const own = members[self]?.address
  if (own === undefined) {
    throw new NodeOptionsError(
      `--name is '${name}', but --initial-cluster has only ${members.map((member) => `'${member.name}'`).join(', ')}`,
    )
  }
  if (isAdvertised && differ(own, address)) {
    throw new NodeOptionsError(
      `--initial-cluster has '${name}' at ${addressText(own)}, but --initial-advertise-peer-urls says ${addressText(address)}: make them agree`,
    )
  }
  return { addresses: members.map((member) => member.address), self }
}

function checkDirectory(directory: string): void {
  if (kindOf(memberPath(directory)) === 'directory') {
    throw new NodeOptionsError(
      `${directory} holds etcd's own files, which were left as they are: run 'etcdctl snapshot save FILE' against etcd, stop etcd, and run 'quorate restore FILE --data-dir NEW --bump-revision 0', then start with --data-dir NEW`,
    )
  }
  if (kindOf(memberPath(join(directory, 'node-0'))) === 'file') {
    throw new NodeOptionsError(
      `${directory} is a folder of 'quorate up': give --data-dir one of the directories in it, such as ${join(directory, 'node-0')}`,
    )
  }
}

function kindOf(path: string): 'directory' | 'file' | undefined {
  try {
    return statSync(path).isDirectory() ? 'directory' : 'file'
  } catch {
    return undefined
  }
}

/** If the file cannot be read, the node finds that out again when it starts, and reports or repairs it. */
function savedIdentity(directory: string): MemberIdentity | undefined {
  try {
    return readJoining(directory) ?? readIdentity(directory)
  } catch (error) {
    if (error instanceof LogDamageError || (error as NodeJS.ErrnoException).syscall)
      return undefined
    throw error
  }
}

function resumed(
  directory: string,
  saved: MemberIdentity,
  initial: InitialMembers,
  warn: (message: string) => void,
): ResolvedMember {
  const { initialCluster, self, table } = saved
  const { name, address, isAdvertised, listed } = initial
  const given = isAdvertised ? address : listed?.find((member) => member.name === name)?.address
  if (given) checkOwnAddress(saved, given, { directory, etcd: true })
  const addressesOf = (isOwn: boolean) =>
    table.entries
      .filter(({ node }) => (node === self) === isOwn)
      .flatMap((entry) => parseAddress(entry.address) ?? [])
  const [own = address] = addressesOf(true)
  if (isAdvertised && differ(own, address)) {
    warn(
      `peers dial this member at ${addressText(own)}, and not at --initial-advertise-peer-urls: change that with 'etcdctl member update'`,
    )
  }
  // If its log turns out to be damaged, the node rejoins through the others.
  const through = isSoleMember(saved) ? othersListed(initial) : addressesOf(false)
  return asMember(own, initialCluster.cluster, { through, isImplied: true })
}

/** A host name may resolve to the other host, so only two IP addresses can be compared. */
function differ(left: Address, right: Address): boolean {
  const hostsDiffer = isIP(left.host) !== 0 && isIP(right.host) !== 0 && left.host !== right.host
  return hostsDiffer || left.port !== right.port
}

/** A node with these options takes its peers from its member table, and not from its flags. */
function asMember(
  address: Address,
  cluster: string,
  join: Omit<JoinOptions, 'knowsNoPeers'>,
): ResolvedMember {
  return { addresses: [address], self: 0, cluster, join: { ...join, knowsNoPeers: true } }
}
