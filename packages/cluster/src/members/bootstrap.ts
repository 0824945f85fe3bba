import type { NodeId } from '@quorate/protocol-api'
import {
  type InitialCluster,
  isEvicted,
  type MemberIdentity,
  type MemberTable,
  withDirectory,
} from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { type Address, addressText } from '../network/address.ts'
import { Disk } from '../storage/disk.ts'
import { DataLossError } from '../storage/log-format.ts'
import { headPath, LogHead, logFormatOf, readableHead } from '../storage/log-head.ts'
import { checkRestoreFinished } from '../storage/restore-marker.ts'
import { requestJoin } from './join.ts'
import { becomeMember, completeJoin } from './joined-directory.ts'
import { checkLoneFlags } from './lone-flags.ts'
import {
  isSeeded,
  memberPath,
  NotAMemberError,
  readIdentity,
  withNewDirectory,
} from './member-identity.ts'
import { activeEntries, canChangeMembers, nameOf } from './member-table.ts'
import { checkNotOldCopy } from './old-copy.ts'
import { checkOwnAddress } from './own-address.ts'
import {
  howToGrowFromOne,
  howToJoin,
  howToRejoin,
  howToRestoreAlike,
  howToRestoreAll,
} from './remedies.ts'
import { hasOnlyWaited } from './runs-file.ts'
import { checkBeforeStart } from './sole-member.ts'

/**
 * Determines the identity of a starting node: from its data directory, or else by joining, or else by
 * bootstrapping from its flags.
 * @throws NotAMemberError or LogDamageError
 */
export async function loadIdentity(options: NodeOptions): Promise<MemberIdentity> {
  const { directory, join, protocol } = options
  checkRestoreFinished(directory)
  await completeJoin(options)
  // A blockchain node makes no promises, so it may lose its data or change its peers.
  const saved = protocol.shape === 'chain' ? undefined : readIdentity(directory)
  const logFormat = logFormatOf(directory)
  if (saved !== undefined) {
    if (logFormat === undefined) throw new DataLossError(`${headPath(directory)} is missing`)
    if (isEvicted(saved)) throw lostDataError(saved, options, true)
    checkNotOldCopy(directory)
    if (join !== undefined && mustStillJoin(saved, options))
      return await becomeMember(options, await requestJoin(options, join))
    const identity = resumedIdentity(saved, options)
    await checkBeforeStart(identity, options)
    return identity
  }
  // With other flags than before, the node would found a second cluster on the data of the first.
  if (protocol.shape !== 'chain' && hasRecords(directory))
    throw new DataLossError(`${memberPath(directory)} is missing`)
  if (join === undefined) {
    const identity = firstIdentity(options)
    // A first start creates its empty log before the file `member`, and may have crashed in between.
    const id = protocol.shape === 'chain' ? undefined : readableHead(directory)?.label?.directory
    return id === undefined ? withNewDirectory(identity) : withDirectory(identity, id)
  }
  // In later formats, a log without `member` is empty here, and was left by a crash.
  if (logFormat === 1)
    throw new NotAMemberError(`${directory} holds a log: --join needs an empty directory`)
  return await becomeMember(options, await requestJoin(options, join))
}

/** Gives an empty directory to the only member of a new cluster, so that even its first start can have `--join`. */
export async function foundClusterOfOne(options: NodeOptions): Promise<void> {
  await new Disk().createDirectory(options.directory)
  await becomeMember(options, firstIdentity(options))
}

/** The identity of a member of a new cluster, without its directory id. */
function firstIdentity(options: NodeOptions): MemberIdentity {
  const initialCluster = initialClusterOf(options)
  const table = initialTable(options.addresses, initialCluster)
  return { initialCluster, self: options.self, directories: [], table }
}

/** @throws NotAMemberError if the flags contradict the directory */
function resumedIdentity(saved: MemberIdentity, options: NodeOptions): MemberIdentity {
  const { join, addresses, self } = options
  const isUnsettled = hasNeverConnected(saved) && self === saved.self
  const identity =
    isUnsettled && join === undefined
      ? { ...saved, initialCluster: initialClusterOf(options) }
      : withGivenName(saved, options)
  checkFlags(identity, options)
  const { initialCluster, table } = identity
  const own = addresses[self] as Address
  const withAddresses = (all: readonly Address[]) => ({
    ...identity,
    table: initialTable(all, initialCluster),
  })
  if (table.version === 0 && initialCluster.nodes === 1) return withAddresses([own])
  const isFirstList = isSeeded(identity) || isUnsettled
  if (isFirstList && addresses.length === initialCluster.nodes) return withAddresses(addresses)
  // A member may listen at another member's old address, since the two may have swapped machines.
  if (!activeEntries(table).some(({ node }) => node === identity.self))
    checkOwnAddress(identity, own, options)
  return identity
}

/**
 * Whether an earlier start without `--join` has left an identity and nothing else. The directory then counts as
 * empty, or else such nodes could found a cluster in spite of that flag.
 */
function mustStillJoin(saved: MemberIdentity, options: NodeOptions): boolean {
  const { directory, join } = options
  if (!canChangeMembers(options) || join?.isImplied) return false
  if (hasOnlyWaited(directory, saved)) return true
  return hasNeverConnected(saved) && logFormatOf(directory) !== 1 && !hasRecords(directory)
}

/** Format 1 had no file `member`, and a first start creates an empty log before that file. */
function hasRecords(directory: string): boolean {
  return (logFormatOf(directory) ?? 1) > 1 && LogHead.read(directory).position > 0
}

/**
 * An initial member that needs peers and has reached none has committed nothing, so its flags may still be
 * corrected. Byzantine nodes exchange no directory ids, so for them this is always true.
 */
export function hasNeverConnected({ initialCluster, directories, table }: MemberIdentity): boolean {
  return (
    initialCluster.voters > 1 &&
    initialCluster.backup === '' &&
    table.version === 0 &&
    directories.length === 1
  )
}

/** A backup of format 1 does not record its cluster's name, so a node restored from one takes it from its flags. */
function withGivenName(saved: MemberIdentity, { cluster }: NodeOptions): MemberIdentity {
  const { initialCluster, directories, table } = saved
  const isRestored = initialCluster.backup !== '' && table.version === 0 && directories.length === 1
  return isRestored && initialCluster.cluster === ''
    ? { ...saved, initialCluster: { ...initialCluster, cluster } }
    : saved
}

/**
 * @param hasServed whether the node may have acknowledged writes since it lost its data
 * @param peer the node that has just shown the loss
 */
export function lostDataError(
  { self, table, initialCluster }: MemberIdentity,
  options: NodeOptions,
  hasServed: boolean,
  peer?: NodeId,
): NotAMemberError {
  const { directory } = options
  const written = hasServed
    ? ` Its cluster does not have what was written to ${directory} since: 'quorate backup FILE --from ${directory}' saves that.`
    : ''
  const remedy = canChangeMembers(options)
    ? `or with an empty one and ${howToRejoin(options)}`
    : `or ${howToRestoreAll}`
  const source = peer === undefined ? '' : ` Its peer, ${nameOf(table, peer)}, has reported this.`
  const start =
    peer !== undefined && initialCluster.backup !== ''
      ? `If you have restored the backup again and left out node ${peer}, stop node ${peer}, empty its directory, and ${howToRestoreAlike}. Then start this node again as it is. Otherwise start this node`
      : 'Start it'
  return new NotAMemberError(
    `node ${self} has lost its data: it has run before with other data than ${directory} holds, so it must not vote.${source}${written} ${start} with its own directory, ${remedy}`,
    { kind: 'lost data' },
  )
}

/** The only member of a new cluster was dialled by a node that expects one of its own peers at this address. */
export function addressTakenError(options: NodeOptions): NotAMemberError {
  return new NotAMemberError(
    `this node has lost its data: ${options.directory} is empty, but a running cluster has a member at its address. To found a new cluster here, stop the nodes of the old one. Otherwise start this node with its own directory, or with an empty one and ${howToRejoin(options)}`,
    { kind: 'lost data' },
  )
}

export function removedError(node: NodeId, options: NodeOptions): NotAMemberError {
  return new NotAMemberError(
    `node ${node} was removed from its cluster: to come back as a new member, start with an empty directory and ${howToJoin(options)}`,
    { kind: 'removed' },
  )
}

function restoredSizeError(
  { initialCluster: { nodes }, self }: MemberIdentity,
  options: NodeOptions,
): NotAMemberError {
  const { directory, addresses, join } = options
  const given = join?.knowsNoPeers
    ? '--listen names only this node'
    : `--nodes lists ${addresses.length}`
  const remedy =
    nodes === 1 && canChangeMembers(options)
      ? howToGrowFromOne
      : `start it with --id ${self} and ${nodes === 1 ? 'only its own address' : `all ${nodes} addresses`} in --nodes`
  return new NotAMemberError(
    `${directory} was restored or recovered as a new cluster of ${nodes}, but ${given}: ${remedy}. If the old cluster still runs, start this node with an empty directory and --join instead`,
  )
}

function initialClusterOf({
  protocol,
  cluster,
  addresses,
  parameters,
}: NodeOptions): InitialCluster {
  const nodes = addresses.length
  const voters = parameters.initialVoters || nodes
  return {
    protocol: protocol.name,
    cluster,
    backup: '',
    nodes,
    voters,
    learners: parameters.initialLearners ?? 0,
  }
}

/** A warning if a parameter asks for other initial members than the cluster had. */
export function ignoredParameter(
  { parameters }: NodeOptions,
  { initialCluster: { voters, learners } }: MemberIdentity,
): string | undefined {
  for (const [name, saved] of Object.entries({
    initialVoters: voters,
    initialLearners: learners,
  })) {
    const given = parameters[name] || saved
    if (given !== saved)
      return `--param ${name}=${given} has no effect, since the cluster began with ${name}=${saved}. Leave it out, and add or remove members instead`
  }
  return undefined
}

export function initialTable(
  addresses: readonly Address[],
  { voters }: InitialCluster,
): MemberTable {
  const entries = addresses.map(addressText).map((address, node) => {
    return {
      node,
      address,
      firstAddress: address,
      role: node < voters ? 'voter' : 'learner',
      hasJoined: true,
    } as const
  })
  return { version: 0, nextNode: entries.length, entries }
}

function checkFlags(identity: MemberIdentity, options: NodeOptions): void {
  const { initialCluster, self, table } = identity
  const check = (flag: string, what: string, saved: string | number, given: string | number) => {
    if (saved === given) return
    throw new NotAMemberError(
      `${options.directory} belongs to ${what} ${saved}, but ${flag} says ${given}: give each node a data directory of its own`,
    )
  }
  check('--protocol', 'a node of', initialCluster.protocol, options.protocol.name)
  // A restored node knows its cluster's name, and does not need the flag.
  if (options.cluster !== '' || initialCluster.backup === '')
    check('--cluster', 'the cluster', `'${initialCluster.cluster}'`, `'${options.cluster}'`)
  if (table.version > 0 && !table.entries.some(({ node }) => node === self))
    throw removedError(self, options)
  // The only member takes its address from `--id`, wherever the list has it. The other addresses are of future members.
  const willGrow = initialCluster.nodes === 1 && canChangeMembers(options) && options.join
  if (isSeeded(identity) && initialCluster.nodes !== options.addresses.length && !willGrow)
    throw restoredSizeError(identity, options)
  // Until a node has its peers' directory ids, only the order of the list says which member is which.
  if (isSeeded(identity) ? !willGrow : hasNeverConnected(identity) && !options.join?.knowsNoPeers)
    check('--id', 'node', self, options.self)
  if (table.version === 0 && hasWrongSize(initialCluster, options)) {
    const remedy =
      initialCluster.nodes === 1 && canChangeMembers(options)
        ? howToGrowFromOne
        : `list its ${initialCluster.nodes} members${canChangeMembers(options) ? ', and start further nodes with --join' : ''}. If the other nodes are lost for good, run 'quorate recover ${options.directory}'`
    throw new NotAMemberError(
      `${options.directory} belongs to a cluster of ${initialCluster.nodes}, but --nodes lists ${options.addresses.length}: ${remedy}`,
    )
  }
  checkLoneFlags(identity, options)
}

/**
 * Members may have joined or left while this node was down. So a list of another size is an error only if the members
 * are fixed, or if the list or the directory is of a cluster of one and the node is not told to join.
 */
function hasWrongSize({ nodes }: InitialCluster, options: NodeOptions): boolean {
  const { addresses, join } = options
  if (join?.knowsNoPeers || addresses.length === nodes) return false
  if (!canChangeMembers(options)) return true
  return join === undefined && (addresses.length === 1 || nodes === 1)
}
