import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import type { RegtestNode } from '../node/regtest-node.ts'
import { JsonRpc, type RpcMethods } from '../rpc/json-rpc.ts'
import { blockMethods } from './block-methods.ts'
import { ElectrumSession } from './electrum-session.ts'
import { LineTooLong, linesOf } from './lines.ts'
import { ScriptIndex } from './script-index.ts'
import { scriptMethods } from './script-methods.ts'
import { serverMethods } from './server-methods.ts'
import { transactionMethods } from './transaction-methods.ts'

/** The Electrum protocol, version 1.4: https://electrum-protocol.readthedocs.io */
const electrumMethods: RpcMethods<ElectrumSession> = {
  ...serverMethods,
  ...blockMethods,
  ...scriptMethods,
  ...transactionMethods,
}

const maxConnections = 256
/** A request is one line. The longest legitimate one carries a 400,000-byte transaction. */
const maxLineBytes = 2_000_000
/** A client with this many unread bytes is disconnected. */
const maxUnreadBytes = 64_000_000

/**
 * The Electrum server: newline-delimited JSON-RPC over TCP, on 127.0.0.1. It answers requests and
 * notifies clients of changes to their subscriptions.
 */
export class ElectrumServer {
  readonly #node: RegtestNode
  readonly #scripts: ScriptIndex
  readonly #rpc = new JsonRpc(electrumMethods)
  readonly #server: Server
  readonly #sessions = new Map<Socket, ElectrumSession>()
  readonly #unwatchNode: () => void
  #pendingNotification: NodeJS.Immediate | undefined

  /**
   * @param port 0 picks a free port
   * @throws the system's error if the port is in use
   */
  static async open(port: number, node: RegtestNode): Promise<ElectrumServer> {
    const server = new ElectrumServer(node)
    server.#server.listen({ host: '127.0.0.1', port })
    await once(server.#server, 'listening')
    return server
  }

  private constructor(node: RegtestNode) {
    this.#node = node
    this.#scripts = new ScriptIndex(node)
    this.#server = createServer((socket) => void this.#serve(socket))
    this.#server.maxConnections = maxConnections
    this.#unwatchNode = node.watch(() => this.#scheduleNotifications())
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  async close(): Promise<void> {
    this.#unwatchNode()
    clearImmediate(this.#pendingNotification)
    const closed = once(this.#server, 'close')
    this.#server.close()
    for (const socket of this.#sessions.keys()) socket.destroy()
    await closed
  }

  /** Serves a client's requests in order, as long as the client reads the responses. */
  async #serve(socket: Socket): Promise<void> {
    const session = new ElectrumSession(this.#node, this.#scripts, (method, parameters) =>
      send(socket, `${JSON.stringify({ jsonrpc: '2.0', method, params: parameters })}\n`),
    )
    this.#sessions.set(socket, session)
    socket.setNoDelay(true)
    // A connection that breaks also ends the loop below.
    socket.on('error', () => {})
    try {
      for await (const line of linesOf(socket, maxLineBytes)) {
        if (line.trim() === '') continue
        const { text } = await this.#rpc.answer(line, session)
        if (text !== '' && !send(socket, text)) await once(socket, 'drain')
      }
    } catch (error) {
      if (!(error instanceof LineTooLong) && !socket.destroyed) throw error
    } finally {
      this.#sessions.delete(socket)
      socket.destroy()
    }
  }

  /** Batches the changes of one event loop turn, so that a thousand new blocks cause one notification. */
  #scheduleNotifications(): void {
    this.#pendingNotification ??= setImmediate(() => {
      this.#pendingNotification = undefined
      for (const session of this.#sessions.values()) session.notifyChanges()
    })
  }
}

/** @returns whether the client keeps up */
function send(socket: Socket, text: string): boolean {
  if (socket.writableLength > maxUnreadBytes) socket.destroy()
  return socket.destroyed || socket.write(text)
}
