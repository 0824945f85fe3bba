import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId, Output, ParameterValues } from '@quorate/protocol-api'
import type { Eviction } from '@quorate/protocols/members/known-members'
import type { MemberIdentity } from '@quorate/protocols/members/member-identity'
import type { NodeOptions } from '../config/node-options.ts'
import { checkNotCorrupt } from '../etcd/comparison/corrupt-file.ts'
import type { ComparisonEvent } from '../etcd/comparison/store-comparison.ts'
import type { FinalityReversal } from '../host/output-summary.ts'
import { ProcessHost } from '../host/process-host.ts'
import type { Network } from '../host/process-host-options.ts'
import {
  addressTakenError,
  loadIdentity,
  lostDataError,
  removedError,
} from '../members/bootstrap.ts'
import { ClusterMembers, type ProgressEvent } from '../members/cluster-members.ts'
import { isRefusedAs, isUnanswered } from '../members/join.ts'
import { checkNotLastCopy } from '../members/last-copy.ts'
import { transferLeadership } from '../members/leadership-transfer.ts'
import { fileOwnerOf, memberPath, NotAMemberError } from '../members/member-identity.ts'
import { peersToDial } from '../members/member-search.ts'
import { canChangeMembers } from '../members/member-table.ts'
import type { Membership } from '../members/membership.ts'
import { isOldCopy } from '../members/old-copy.ts'
import { checkNotRefused, isRefused } from '../members/refused-directory.ts'
import { type Runs, runsAtStart, runsPath } from '../members/runs-file.ts'
import type { Address } from '../network/address.ts'
import { type NodeKeys, readNodeKeys } from '../network/node-keys.ts'
import { Transport, type TransportEvent } from '../network/transport.ts'
import type { ClientPort } from '../server/client-port.ts'
import { type ClientServices, createClientServices } from '../server/client-services.ts'
import { DirectoryLock } from '../storage/directory-lock.ts'
import { Disk } from '../storage/disk.ts'
import { DataLossError } from '../storage/log-format.ts'
import { headPath } from '../storage/log-head.ts'
import { NumberedFiles } from '../storage/numbered-files.ts'
import type { StorageEvent } from '../storage/snapshot-files.ts'
import { withClientKeys } from '../wire/client-keys.ts'
import { applicationOf } from './application.ts'
import { KeyFile } from './key-file.ts'
import { checkMaxSessions, saveMaxSessions } from './max-sessions-file.ts'
import { exchangeParameters } from './parameter-exchange.ts'
import { repairFromPeer } from './repair-from-peer.ts'
import { scrubUntil } from './scrubber.ts'

/** Events that a node reports to its process. */
export interface NodeEvents {
  network?(event: TransportEvent): void
  storage?(event: StorageEvent): void
  output?(event: Output): void
  /** Clients have reached a limit of this node. */
  clientWarning?(message: string): void
  /**
   * This node's settings conflict with a peer's or with its directory, or it waits for the other initial members, or has
   * now met them. It is also called with the protocol's own warnings, for example about a block that the node has rejected.
   */
  peerWarning?(message: string): void
  /** @internal A peer has been unreachable for some seconds. The message has the addresses that were tried. */
  unreachable?(message: string): void
  /** A member's log has stopped advancing, or has caught up again. */
  progress?(event: ProgressEvent): void
  /** The members have compared their stores. */
  comparison?(event: ComparisonEvent): void
  /** @internal A reorg has undone final blocks. */
  finalityReversed?(reversal: FinalityReversal): void
  /** The node has stopped because of a fatal error. */
  failed(error: Error): void
}

/** The parts of a node that `ClusterNode.start` adds. */
interface Services {
  readonly members: ClusterMembers
  readonly clientSide: ClientServices
  readonly keyFile: KeyFile
  readonly options: NodeOptions
}

/** A removed node keeps running this long, to answer the client that removed it. */
const removalGraceMs = 500

/** One node of a cluster: a protocol instance with its storage, peer transport and client port. */
export class ClusterNode {
  readonly host: ProcessHost
  readonly transport: Transport
  readonly #clients: Pick<ClientPort, 'stop'> | undefined
  readonly #lock: DirectoryLock
  #services: Services | undefined
  #events: NodeEvents | undefined
  #stopped: Promise<void> | undefined
  readonly #stopping = new AbortController()

  /**
   * Starts a node from its data directory.
   * @throws LogDamageError, DirectoryInUseError, NodeKeysError, NotAMemberError, or the system's error if an
   * address is in use
   */
  static async start(options: NodeOptions, listener: NodeEvents): Promise<ClusterNode> {
    const { directory } = options
    const { events, damagedFiles } = countingDamage(listener)
    await new Disk().createDirectory(directory)
    const lock = DirectoryLock.acquire(directory)
    let node: ClusterNode | undefined
    try {
      checkDirectory(options)
      const reportDamage = (path: string) => events.storage?.({ kind: 'damaged', path })
      const keyFile = new KeyFile(directory, options.publicKeysPath !== undefined, reportDamage)
      let clientSide: ClientServices | undefined
      const startAs = async (identity: MemberIdentity) => {
        const runs = runsAtStart(options, identity, reportDamage)
        const parts = await startHost(options, { identity, runs }, events, () => clientSide)
        return { identity, runs, ...parts }
      }
      const { identity, runs, host, transport } = await loadIdentity(options)
        .then(startAs)
        .catch(async (error: unknown) => await startAs(await repaired(error, options, events)))
      const started = new ClusterNode(
        host,
        transport,
        { stop: async () => await clientSide?.stop() },
        lock,
      )
      node = started
      saveMaxSessions(options, host.fileOwner, reportDamage)
      const leave = (why: Eviction | Error, peer?: NodeId) =>
        void started.#leave(why, peer, identity, options).catch(events.failed)
      const members = new ClusterMembers({
        options,
        identity,
        runs,
        host,
        transport,
        evicted: leave,
        stop: leave,
        warn: (message) => events.peerWarning?.(message),
        reportProgress: (event) => events.progress?.(event),
        reportUnreachable: (message) => listener.unreachable?.(message),
      })
      clientSide = createClientServices({
        options: { ...options, cluster: identity.initialCluster.cluster },
        host,
        transport,
        members,
        damagedFiles,
        reportComparison: (event) => listener.comparison?.(event),
        warn: (message) => events.clientWarning?.(message),
      })
      started.#services = { members, clientSide, keyFile, options }
      await members.checkBeforeListening()
      if (host.fileOwner === undefined) await host.addLabels()
      members.start()
      await clientSide.start()
      await transport.start()
      started.#events = events
      await members.listening()
      scrubUntil(started.#stopping.signal, () => started.scrub()).catch((error: Error) =>
        host.fail(error),
      )
      return started
    } catch (error) {
      if (node) await node.stop()
      else lock.release()
      throw error
    }
  }

  constructor(
    host: ProcessHost,
    transport: Transport,
    clients: Pick<ClientPort, 'stop'> | undefined,
    lock: DirectoryLock,
  ) {
    this.host = host
    this.transport = transport
    this.#clients = clients
    this.#lock = lock
  }

  get members(): Membership {
    return this.#started.members
  }

  /** @internal Where this node looks for a peer that it cannot reach, beginning with the address that it dials. */
  addressesTriedFor(peer: NodeId): string[] {
    return this.#started.members.addressesTriedFor(peer)
  }

  get clientSide(): ClientServices {
    return this.#started.clientSide
  }

  /**
   * Verifies the node's files now, and starts to rewrite damaged ones from memory. A running node does this by
   * itself from time to time.
   * @returns the number of bytes checked
   */
  async scrub(): Promise<number> {
    const reportDamage = (path: string) => this.#events?.storage?.({ kind: 'damaged', path })
    try {
      await this.#started.members.scrub(reportDamage)
      if (this.#stopped === undefined) {
        this.#started.keyFile.scrub()
        saveMaxSessions(this.#started.options, this.host.fileOwner, reportDamage)
      }
      return await this.host.scrub()
    } catch (error) {
      // With many clients, file descriptors may run out for a moment. The next pass tries again.
      if (['EMFILE', 'ENFILE'].includes((error as NodeJS.ErrnoException).code ?? '')) return 0
      throw error
    }
  }

  /** Graceful shutdown: transfers leadership, flushes the WAL and unlocks the data directory. */
  async stop(): Promise<void> {
    this.#stopped ??= this.#stopParts().finally(() => this.#lock.release())
    await this.#stopped
  }

  get #started(): Services {
    if (this.#services === undefined) throw new Error('this node was not made by ClusterNode.start')
    return this.#services
  }

  async #stopParts(): Promise<void> {
    this.#stopping.abort()
    await transferLeadership(this.host, this.transport)
    await this.#clients?.stop()
    // The last replies to peers leave at the end of this turn.
    await new Promise(setImmediate)
    await this.transport.stop()
    await this.host.stop()
    this.#services?.members.stop()
  }

  /**
   * Stops a node that is no longer a member, or must not act as one.
   * @param peer the node that has shown this node's loss of data
   * @throws NotAMemberError unless the node was already stopping
   */
  async #leave(
    why: Eviction | Error,
    peer: NodeId | undefined,
    identity: MemberIdentity,
    options: NodeOptions,
  ): Promise<void> {
    const { directory } = options
    if (why === 'removed') await sleep(removalGraceMs)
    if (this.#stopped !== undefined) return
    const { host } = this
    this.#stopped = Promise.all([host.stop(), this.#stopParts()])
      .then(() => (host.positions.recorded === 0 ? undoFirstStart(directory) : undefined))
      .finally(() => this.#lock.release())
    await this.#stopped
    if (why instanceof Error) throw why
    if (why === 'removed') throw removedError(host.self, options)
    if (why === 'address taken') throw addressTakenError(options)
    throw lostDataError(identity, options, host.positions.recorded > 0, peer)
  }
}

/** These checks come before the log is opened, so that a repair cannot move the files of a refused node. */
function checkDirectory(options: NodeOptions): void {
  checkNotLastCopy(options)
  checkNotRefused(options)
  checkNotCorrupt(options)
  checkMaxSessions(options)
}

/** The identity with which a node starts again after this error. @throws if the node cannot be repaired */
async function repaired(
  error: unknown,
  options: NodeOptions,
  events: NodeEvents,
): Promise<MemberIdentity> {
  if (error instanceof NotAMemberError && isRefusedAs(error, 'no majority'))
    error.message +=
      ". Start a majority of its nodes; if they are lost for good, stop the rest and run 'quorate recover' on their data directories"
  if (error instanceof NotAMemberError && isUnanswered(error) && canChangeMembers(options))
    error.message += `. ${options.directory} has no data, so this node needs a running cluster: start the other members first. If all of them have lost their data, restore a backup`
  if (!(error instanceof DataLossError)) throw error
  const { directory } = options
  const event: StorageEvent = isOldCopy(directory)
    ? { kind: 'old copy replaced', directory }
    : { kind: 'rejoined', damage: error.damage }
  const replacement = await repairFromPeer(options, error)
  events.storage?.(event)
  return replacement
}

/** Passes all events on, and counts those that report damage to this node's own files. */
function countingDamage(listener: NodeEvents): { events: NodeEvents; damagedFiles(): number } {
  let count = 0
  const events: NodeEvents = {
    network: (event) => listener.network?.(event),
    output: (event) => listener.output?.(event),
    clientWarning: (message) => listener.clientWarning?.(message),
    peerWarning: (message) => listener.peerWarning?.(message),
    progress: (event) => listener.progress?.(event),
    finalityReversed: (reversal) => listener.finalityReversed?.(reversal),
    failed: (error) => listener.failed(error),
    storage: (event) => {
      if (event.kind === 'damaged' || event.kind === 'rejoined') count += 1
      listener.storage?.(event)
    },
  }
  return { events, damagedFiles: () => count }
}

/** Deletes the files of a node that has persisted nothing, so that the directory can be used with `--join`. */
async function undoFirstStart(directory: string): Promise<void> {
  // The repair of an old copy needs its identity, and a refused directory stays as it is.
  if (isOldCopy(directory) || isRefused(directory)) return
  const disk = new Disk()
  await disk.remove(memberPath(directory))
  await disk.remove(runsPath(directory))
  await disk.remove(headPath(directory))
  await new NumberedFiles(disk, directory, 'log').removeBelow(1)
}

async function startHost(
  options: NodeOptions,
  { identity, runs }: { readonly identity: MemberIdentity; readonly runs: Runs | undefined },
  events: NodeEvents,
  clientSide: () => ClientServices | undefined,
): Promise<{ host: ProcessHost; transport: Transport }> {
  const { protocol, bind, clientPort, directory, clockOriginSeconds = 0 } = options
  const { cluster } = identity.initialCluster
  const { self } = identity
  const nodes = identity.table.nextNode
  const keys = keysOf(options, self, nodes)
  const { maxSessions } = options.parameters
  const hasTls = options.tls !== undefined
  const transport = new Transport({
    party: { protocol: protocol.name, cluster, self, nodes, clientPort, keys, maxSessions, hasTls },
    addresses: [],
    listen: options.addresses[options.self] as Address,
    bind,
    listeners: options.etcd?.peerListeners,
    ...(options.tls && { tls: options.tls }),
    receive: (from, frame) => host.receive(from, frame),
    report: (event) => {
      if (event.kind === 'disconnected') host.connectionLost(event.peer)
      exchange.report(event)
      events.network?.(event)
    },
  })
  transport.calls.allHandlersAdded = options.allHandlersAdded
  // The links must exist for the messages that a node sends at startup.
  transport.setPeers(peersToDial(identity, options, ({ address }) => address))
  // A node of 0.8 migrates a directory of format 2 only after every peer has answered this call.
  transport.calls.serve('storage.labels', () => new Uint8Array(0))
  const warn = (text: string) => events.peerWarning?.(text)
  const exchange = exchangeParameters(transport, options, self, warn)
  const host = await ProcessHost.start({
    protocol,
    self,
    nodes,
    parameters: parametersOf(options, identity),
    directory,
    // A node of a chain has a new identity at each start.
    fileOwner: protocol.shape === 'chain' ? undefined : fileOwnerOf(identity),
    isHeld: runs?.start === 'waiting',
    network: networkOf(transport, clientSide),
    ...applicationOf(options),
    snapshotGuard: {
      untilWritable: (signal) =>
        clientSide()?.etcd?.comparison.snapshotGuard?.untilWritable(signal),
      maySend: () => clientSide()?.etcd?.comparison.snapshotGuard?.maySend() ?? true,
    },
    disk: options.disk,
    clockOffsetMicros: () => (options.clockOffsetMicros?.() ?? 0) - clockOriginSeconds * 1e6,
    checkpointBytes: options.checkpointBytes,
    hashesPerSecond: options.hashesPerSecond,
    keys,
    output: (event) => {
      clientSide()?.output(event)
      events.output?.(event)
    },
    warn,
    report: (event) => events.storage?.(event),
    finalityReversed: (reversal) => events.finalityReversed?.(reversal),
    failed: events.failed,
  })
  return { host, transport }
}

function networkOf(transport: Transport, clientSide: () => ClientServices | undefined): Network {
  return {
    send: (to, frame) => {
      // An old part of the log may name a member that has left.
      if (transport.hasPeer(to)) transport.send(to, frame)
    },
    pause: () => {
      transport.pause()
      clientSide()?.port?.pause()
    },
    resume: () => {
      transport.resume()
      clientSide()?.port?.resume()
    },
  }
}

function keysOf(
  { protocol, directory, publicKeysPath }: NodeOptions,
  self: NodeId,
  nodes: number,
): NodeKeys | undefined {
  const keys =
    publicKeysPath === undefined ? undefined : readNodeKeys(directory, publicKeysPath, self, nodes)
  return protocol.clients?.signs ? withClientKeys(keys, publicKeysPath) : keys
}

/** Raft's bootstrap configuration is the initial members, however many nodes have joined since. */
function parametersOf(
  { parameters }: NodeOptions,
  { initialCluster }: MemberIdentity,
): ParameterValues {
  if (parameters.initialVoters === undefined) return parameters
  return {
    ...parameters,
    initialVoters: initialCluster.voters,
    initialLearners: initialCluster.learners,
  }
}
