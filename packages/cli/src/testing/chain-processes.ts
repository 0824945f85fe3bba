import { join } from 'node:path'
import { type Client, connect } from '@quorate/cluster'
import { Disk } from '@quorate/cluster/storage/disk'
import { readLog } from '@quorate/cluster/storage/log-directory'
import { logOwnerOf, replayingNode } from '@quorate/cluster/storage/node-storage'
import { changeLink } from '@quorate/cluster/supervisor/change-link'
import { freePorts } from '@quorate/operating-system/free-ports'
import { type Protocol, parameterValues } from '@quorate/protocol-api'
import type { SealedBlock } from '@quorate/user-chains/messages'
import type { RulesNode } from '@quorate/user-chains/rules-node'
import { expect, onTestFinished } from 'vitest'
import { type Running, start } from './command.ts'

const count = 3

/** Three processes of `quorate node` that run `chain.mjs`. Unlike under `up`, a killed node can start again at once. */
export class ChainProcesses {
  readonly nodes = Array.from({ length: count }, (_, node) => node)
  readonly clients: readonly Client[]
  readonly #folder: string
  readonly #protocol: Protocol
  readonly #ports: readonly number[]
  readonly #running: Running[] = []

  /** @param protocol a chain with the same name, interval and fields as the file's */
  static async start(folder: string, protocol: Protocol): Promise<ChainProcesses> {
    const processes = new ChainProcesses(folder, protocol, await freePorts(2 * count))
    onTestFinished(() => processes.stop())
    await Promise.all(processes.nodes.map((node) => processes.startNode(node)))
    return processes
  }

  private constructor(folder: string, protocol: Protocol, ports: readonly number[]) {
    this.#folder = folder
    this.#protocol = protocol
    this.#ports = ports
    this.clients = this.nodes.map((node) => connect({ endpoints: [`127.0.0.1:${ports[node]}`] }))
  }

  async startNode(node: number): Promise<void> {
    const parameters = parameterValues(this.#protocol.node.schema.parameters)
    const rate = (this.#protocol.initialHashesPerSecond?.(parameters) ?? 0) / count
    const peers = this.#ports.slice(count).map((port) => `127.0.0.1:${port}`)
    const words = `node --protocol ./chain.mjs --id ${node} --data data-${node} --nodes ${peers.join()} --client-port ${this.#ports[node]} --hashes-per-second ${rate} --checkpoint-bytes 2000 --allow-faults`
    const running = start(words.split(' '), {}, this.#folder)
    this.#running[node] = running
    let output = ''
    for (const stream of [running.process.stdout, running.process.stderr])
      stream?.on('data', (part) => (output += part))
    await expect.poll(() => output, { timeout: 120_000, interval: 50 }).toMatch(/^ready$/m)
  }

  async kill(node: number): Promise<void> {
    this.#running[node]?.process.kill('SIGKILL')
    await this.#running[node]?.result
  }

  /** Cuts or heals all links of one node, at both ends. */
  async setLinks(node: number, verb: 'cut' | 'heal'): Promise<void> {
    const addressOf = (id: number) => ({ host: '127.0.0.1', port: this.#ports[id] as number })
    for (const peer of this.nodes.filter((one) => one !== node)) {
      await changeLink(addressOf(node), verb, peer)
      await changeLink(addressOf(peer), verb, node)
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.clients.map((client) => client.close()))
    await Promise.all(this.nodes.map((node) => this.kill(node)))
  }

  /** The blocks in the directories of the stopped nodes, by id. Reading them runs no rule. */
  async storedBlocks(): Promise<Map<string, SealedBlock>> {
    const blocks = new Map<string, SealedBlock>()
    for (const id of this.nodes) {
      const node = replayingNode(this.#protocol, id)
      const directory = join(this.#folder, `data-${id}`)
      const owner = logOwnerOf(this.#protocol, node, directory)
      await readLog({ disk: new Disk(), directory, owner })
      for (const block of (node as RulesNode).blocks.values()) blocks.set(block.id, block)
    }
    return blocks
  }
}
