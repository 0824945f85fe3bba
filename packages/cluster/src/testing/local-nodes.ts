import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { decodeResult, encodeCommand, type KeyValueCommand } from 'quorate/machines'
import { onTestFinished, vi } from 'vitest'
import { type NodeOptions, parseNodeOptions } from '../config/node-options.ts'
import { ProcessHost } from '../host/process-host.ts'
import type { ProgressEvent } from '../members/cluster-members.ts'
import { internalRequest } from '../members/internal-request.ts'
import { MembershipError } from '../members/membership.ts'
import { ClusterNode } from '../node/cluster-node.ts'
import { Disk } from '../storage/disk.ts'
import { createLog } from '../storage/log-directory.ts'
import type { StorageEvent } from '../storage/snapshot-files.ts'
import { electIfAlone } from './elect-if-alone.ts'
import { until } from './raw-peer.ts'
import { temporaryDirectory } from './temporary-directory.ts'

/** Short timeouts, and a snapshot after every few entries. */
const parameters = {
  raft: 'electionTimeoutMs=250 electionSpreadMs=150 heartbeatMs=25 snapshotEntries=8 trailingEntries=0 snapshotChunkBytes=100',
  'multi-paxos':
    'leaderTimeoutMs=250 leaderSpreadMs=150 heartbeatMs=25 catchUpMs=100 snapshotSlots=8 trailingSlots=0 snapshotPieceBytes=100',
}

/** With this flag, a Raft node starts an election only when a test triggers it, however slow the machine is. */
export const manualElections = '--param electionTimeoutMs=600000'

/** Nodes in this process, with real files and sockets. Each index has an address and a directory. */
export class LocalNodes {
  readonly running = new Map<number, ClusterNode>()
  readonly failures = new Map<number, string>()
  /** Why connections ended. */
  readonly reasons: string[] = []
  readonly peerWarnings: string[] = []
  readonly unreachable: string[] = []
  readonly comparisonMessages: string[] = []
  readonly progressEvents: ProgressEvent[] = []
  readonly storageEvents: StorageEvent[] = []
  private readonly top = temporaryDirectory()
  private readonly protocol: keyof typeof parameters
  private readonly initialMembers: number[]
  private readonly ports: number[]

  static async prepare(
    protocol: keyof typeof parameters = 'raft',
    initialMembers = 3,
  ): Promise<LocalNodes> {
    return new LocalNodes(protocol, initialMembers, await freePorts(initialMembers + 3))
  }

  private constructor(protocol: keyof typeof parameters, initialMembers: number, ports: number[]) {
    this.protocol = protocol
    this.initialMembers = Array.from({ length: initialMembers }, (_, index) => index)
    this.ports = ports
    onTestFinished(() => this.stopAll())
  }

  address(index: number): string {
    return `127.0.0.1:${this.ports[index]}`
  }

  directory(index: number): string {
    return join(this.top, String(index))
  }

  at(index: number): ClusterNode {
    const node = this.running.get(index)
    if (node === undefined)
      throw new Error(`no node runs at index ${index}: ${this.failures.get(index)}`)
    return node
  }

  async start(
    index: number,
    more = '',
    overrides: Partial<NodeOptions> = {},
  ): Promise<ClusterNode> {
    const where = this.initialMembers.includes(index)
      ? `--id ${index} --nodes ${this.initialMembers.map((member) => this.address(member)).join()}`
      : `--listen ${this.address(index)}`
    const settings = parameters[this.protocol].replaceAll(/\S+/g, '--param $&')
    const flags = `--protocol ${this.protocol} ${more.startsWith('--id') && more.includes('--nodes') ? '' : where} --checkpoint-bytes 500 ${settings} ${more}`
    const options = parseNodeOptions(['--data', this.directory(index), ...flags.trim().split(/ +/)])
    const node = await ClusterNode.start(
      { ...options, ...overrides },
      {
        network: (event) => {
          if (event.kind !== 'connected') this.reasons.push(event.reason)
        },
        storage: (event) => this.storageEvents.push(event),
        peerWarning: (message) => this.peerWarnings.push(message),
        unreachable: (message) => this.unreachable.push(message),
        comparison: ({ message }) => this.comparisonMessages.push(message),
        progress: (event) => this.progressEvents.push(event),
        failed: ({ message }) => {
          this.running.delete(index)
          this.failures.set(index, message)
          void node.stop()
        },
      },
    )
    this.running.set(index, node)
    return node
  }

  /** Makes the initial members write directories of format 2, as they do while one of them runs an earlier release. */
  async keepFormat2(): Promise<void> {
    const spy = vi.spyOn(ProcessHost.prototype, 'addLabels').mockResolvedValue()
    onTestFinished(() => spy.mockRestore())
    for (const node of this.initialMembers) {
      const location = {
        disk: new Disk(),
        directory: this.directory(node),
        owner: { protocol: this.protocol, node },
      }
      await location.disk.createDirectory(location.directory)
      await createLog(location, undefined, { records: [] })
    }
  }

  async startAll(more = ''): Promise<void> {
    for (const index of this.initialMembers) electIfAlone(await this.start(index, more))
    await until(() =>
      this.initialMembers.every(
        (index) => this.at(index).transport.connected().length >= this.initialMembers.length - 1,
      ),
    )
  }

  /** Founds a cluster of one, and restarts its member with the flag that lets others join. */
  async startToGrow(more = ''): Promise<ClusterNode> {
    await this.start(0, more)
    await this.stop(0)
    const node = await this.start(0, `${more} --join ${this.address(0)}`)
    electIfAlone(node)
    return node
  }

  /** Starts members that do not wait for the others, as in release 0.8. */
  async startWithoutWaiting(indexes: readonly number[], more = ''): Promise<void> {
    for (const index of indexes) (await this.start(index, more)).host.release()
  }

  async stop(index: number): Promise<void> {
    const node = this.at(index)
    this.running.delete(index)
    await node.stop()
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.running.keys()].map((index) => this.stop(index)))
  }

  /** Waits until the node at this index has stopped by itself, and returns why. */
  async failureOf(index: number): Promise<string | undefined> {
    await until(() => this.failures.has(index))
    const failure = this.failures.get(index)
    this.failures.delete(index)
    return failure
  }

  /** Waits for a leader, and returns its index. */
  async leader(): Promise<number> {
    const find = () =>
      [...this.running].find(
        ([, { host }]) => 'role' in host.node && host.node.role === 'leader',
      )?.[0]
    await until(() => find() !== undefined)
    return find() as number
  }

  /** Tries until the command is acknowledged. */
  async write(command: KeyValueCommand): Promise<void> {
    for (;;) {
      const { host } = this.at(await this.leader())
      const outcome = await internalRequest(
        host,
        { kind: 'write', body: encodeCommand(command) },
        2_000,
      )
      if (outcome?.kind === 'done') return
      await new Promise(setImmediate)
    }
  }

  /** Puts the keys `PREFIX0`, `PREFIX1` and so on. */
  async fill(prefix: string, count: number): Promise<void> {
    for (let i = 0; i < count; i += 1)
      await this.write({ kind: 'put', key: prefix + i, value: `${i}` })
  }

  /** The current contents of the state machine of the node at this index. */
  valueAt(index: number, key: string): string | undefined {
    const result = decodeResult(
      this.at(index).host.application.query(encodeCommand({ kind: 'get', key })),
    )
    return result.kind === 'get' ? result.value : undefined
  }

  /** Waits until all running nodes have applied every acknowledged write, and their states are identical. */
  async agree(): Promise<void> {
    await this.write({ kind: 'delete', key: 'nothing' })
    const states = () =>
      [...this.running.values()].map(({ host }) => host.application.snapshot().join())
    await until(() => new Set(states()).size === 1)
  }
}

/** Repeats a membership change that failed only because the machine is slow. */
export async function withRetries(
  change: () => Promise<unknown>,
  isDone: () => boolean,
): Promise<void> {
  while (!isDone()) {
    await change().catch((error) => {
      const isPassing =
        error instanceof MembershipError &&
        ['timed out', 'no leader', 'learner behind'].includes(error.reason)
      if (!isPassing) throw error
    })
    await new Promise(setImmediate)
  }
}
