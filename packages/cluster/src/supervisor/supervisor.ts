import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import type { NodeId } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import type { Client } from '../client/client.ts'
import { type ConnectOptions, connect } from '../client/connect.ts'
import type { Address } from '../network/address.ts'
import { addressText } from '../network/address.ts'
import { ensureNodeKey, removeDamagedNodeKey, writePublicKeys } from '../network/node-keys.ts'
import { holdsNodeData } from '../node/max-sessions-file.ts'
import { ensureClientKey } from '../wire/client-keys.ts'
import type { LinkAction } from '../wire/fault-messages.ts'
import { CallError, codes } from '../wire/method.ts'
import { changeLink } from './change-link.ts'
import { NodeProcesses } from './node-processes.ts'

export { NodeStartError } from './node-processes.ts'

/** The options of `Supervisor.start`. */
export interface SupervisorOptions {
  readonly protocol: string
  readonly nodes: number
  readonly parameters?: { readonly [name: string]: number }
  /** The directory for the data of the nodes. The default is a temporary directory, which `stop` removes. */
  readonly directory?: string
  readonly hashesPerSecond?: number
  readonly checkpointBytes?: number
  /** Whether `cut` and `heal` are allowed. */
  readonly allowFaults?: boolean
  /** The peer port of each node (default: free ports). */
  readonly peerPorts?: readonly number[]
  /** The client port of each node (default: free ports). */
  readonly clientPorts?: readonly number[]
  /** Returns additional `quorate node` flags for a node. They override the flags that the supervisor sets. */
  readonly flags?: (node: NodeId) => readonly string[]
  /** The module that each process runs. Default: the standard node. */
  readonly program?: URL
}

const loopback = '127.0.0.1'

/**
 * Runs a real cluster of Quorate's nodes on this machine, with one child process per node. The children exit when
 * their parent does.
 */
export class Supervisor {
  readonly #options: SupervisorOptions
  readonly #ports: readonly number[]
  readonly #clientPorts: readonly number[]
  readonly #directory: string
  readonly #isTemporary: boolean
  readonly #processes: NodeProcesses

  /** Starts the nodes, and returns once all of them are ready. */
  static async start(options: SupervisorOptions): Promise<Supervisor> {
    const given = [...(options.peerPorts ?? []), ...(options.clientPorts ?? [])]
    const ports = await freePorts(2 * options.nodes, given)
    const supervisor = new Supervisor(options, ports)
    try {
      // A node without data may have to join through the others, which can take long to read theirs.
      const hasData = supervisor.nodes.filter((node) => holdsNodeData(supervisor.directoryOf(node)))
      for (const group of [hasData, supervisor.nodes.filter((node) => !hasData.includes(node))])
        await Promise.all(group.map((node) => supervisor.startNode(node)))
    } catch (error) {
      await supervisor.stop()
      throw error
    }
    return supervisor
  }

  private constructor(options: SupervisorOptions, ports: readonly number[]) {
    this.#options = options
    this.#ports = options.peerPorts ?? ports.slice(0, options.nodes)
    this.#clientPorts = options.clientPorts ?? ports.slice(options.nodes)
    this.#isTemporary = options.directory === undefined
    this.#directory = options.directory ?? mkdtempSync(join(tmpdir(), 'quorate-cluster-'))
    this.#processes = new NodeProcesses({
      nodes: options.nodes,
      directory: this.#directory,
      program: options.program ?? siblingModule(import.meta.url, 'node-process'),
      flags: (node) => this.#flagsOf(node),
    })
    const publicKeys = this.nodes.map((node) => {
      mkdirSync(this.directoryOf(node), { recursive: true })
      if (!this.#usesKeys) removeDamagedNodeKey(this.directoryOf(node))
      return ensureNodeKey(this.directoryOf(node))
    })
    writePublicKeys(this.#publicKeysPath, publicKeys)
    if (this.keysDirectory !== undefined) ensureClientKey(this.keysDirectory)
  }

  /**
   * The directory that a client of a Byzantine cluster needs as its option `keys`. Undefined if the protocol is not
   * Byzantine.
   */
  get keysDirectory(): string | undefined {
    return protocolNamed(this.#options.protocol)?.clients?.signs ? this.#directory : undefined
  }

  /** The address at which each node serves clients, as `HOST:PORT`, indexed by node. */
  get endpoints(): string[] {
    return this.clientAddresses.map(addressText)
  }

  /** Creates a client, as `connect` does, with all nodes as its endpoints. */
  connect(options: Partial<ConnectOptions> = {}): Client {
    return connect({ endpoints: this.endpoints, keys: this.keysDirectory, ...options })
  }

  get nodes(): NodeId[] {
    return this.#processes.nodes
  }

  /** The address at which each node serves clients, indexed by node. */
  get clientAddresses(): Address[] {
    return this.#clientPorts.map((port) => ({ host: loopback, port }))
  }

  /** A list of keys fixes the members, which a crash-tolerant store must be able to change. */
  get #usesKeys(): boolean {
    const protocol = protocolNamed(this.#options.protocol)
    return protocol?.family !== 'crash' || protocol.shape === 'chain'
  }

  get #publicKeysPath(): string {
    return join(this.#directory, 'public-keys')
  }

  directoryOf(node: NodeId): string {
    return join(this.#directory, `node-${node}`)
  }

  /** The process id of a node, or undefined if the node is not running. */
  processOf(node: NodeId): number | undefined {
    return this.#processes.processOf(node)
  }

  /** The log of a node since the cluster's first start, across restarts. */
  logOf(node: NodeId): string {
    return this.#processes.logOf(node)
  }

  /** The last message in a node's log. If the node has failed, this message says why. */
  lastLogLineOf(node: NodeId): string {
    return this.#processes.lastLogLineOf(node)
  }

  /** Resolves once the node's process has exited, for whatever reason. */
  async ended(node: NodeId): Promise<void> {
    await this.#processes.ended(node)
  }

  /** Sends a signal to a node, if the node is running. */
  signal(node: NodeId, signal: NodeJS.Signals): void {
    this.#processes.signal(node, signal)
  }

  /**
   * Writes a line to the standard input of a node. Use it if the option `program` names a module that reads its
   * standard input.
   */
  writeStdin(node: NodeId, line: string): void {
    this.#processes.writeStdin(node, line)
  }

  /** Starts a node that is not running. @throws NodeStartError */
  async startNode(node: NodeId): Promise<void> {
    await this.#processes.startNode(node)
  }

  /** Ends a node at once, as a crash would (SIGKILL). */
  async kill(node: NodeId): Promise<void> {
    await this.#processes.kill(node)
  }

  /** Stops a node cleanly (SIGTERM). */
  async stopNode(node: NodeId): Promise<void> {
    await this.#processes.stopNode(node)
  }

  async restart(node: NodeId): Promise<void> {
    await this.kill(node)
    await this.startNode(node)
  }

  /** Kills all nodes, and removes their data if it is in a temporary directory. */
  async stop(): Promise<void> {
    await this.#processes.stop()
    if (this.#isTemporary) rmSync(this.#directory, { recursive: true, force: true })
  }

  /** Cuts the link between two nodes, both ways. It needs `allowFaults`, and nodes without TLS or authentication. */
  async cut(a: NodeId, b: NodeId): Promise<void> {
    await this.#changeLink('cut', a, b)
    await this.#changeLink('cut', b, a)
  }

  /** Restores a link that `cut` has cut. */
  async heal(a: NodeId, b: NodeId): Promise<void> {
    await this.#changeLink('heal', a, b)
    await this.#changeLink('heal', b, a)
  }

  async #changeLink(action: LinkAction, node: NodeId, peer: NodeId): Promise<void> {
    try {
      await changeLink(this.clientAddresses[node] as Address, action, peer)
    } catch (cause) {
      const reason =
        cause instanceof CallError && cause.code === codes.unimplemented
          ? 'start the cluster with allowFaults'
          : (cause as Error).message
      throw new Error(`node ${node} did not ${action} its link to node ${peer}: ${reason}`, {
        cause,
      })
    }
  }

  #flagsOf(node: NodeId): string[] {
    const { protocol, parameters, hashesPerSecond, checkpointBytes, allowFaults } = this.#options
    const flag = (name: string, value: string | number | undefined) =>
      value === undefined ? [] : [name, String(value)]
    return [
      ...flag('--protocol', protocol),
      ...flag('--id', node),
      ...flag('--nodes', this.#ports.map((port) => `${loopback}:${port}`).join(',')),
      ...flag('--client-port', this.#clientPorts[node]),
      ...flag('--data', this.directoryOf(node)),
      ...(this.#usesKeys ? ['--keys', this.#publicKeysPath] : []),
      ...Object.entries(parameters ?? {}).flatMap(([name, value]) => [
        '--param',
        `${name}=${value}`,
      ]),
      ...flag('--hashes-per-second', hashesPerSecond),
      ...flag('--checkpoint-bytes', checkpointBytes),
      ...(allowFaults ? ['--allow-faults'] : []),
      '--end-with-input',
      ...(this.#options.flags?.(node) ?? []),
    ]
  }
}
