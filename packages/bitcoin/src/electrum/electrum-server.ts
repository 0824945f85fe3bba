import { type RpcMethods, JsonRpc } from '../rpc/json-rpc.ts'
import { blockMethods } from './block-methods.ts'
import { ElectrumSession } from './electrum-session.ts'
import { scriptMethods } from './script-methods.ts'
import { serverMethods } from './server-methods.ts'
import { transactionMethods } from './transaction-methods.ts'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { type RegtestNode } from '../node/regtest-node.ts'
import { LineTooLong, linesOf } from './lines.ts'
import { ScriptLedger } from './script-index.ts'


/** The Electrum protocol, version 1.4: https://electrum-protocol.readthedocs.io */
const electrumMethods: RpcMethods<ElectrumSession> = {
  ...serverMethods,
  ...blockMethods,
  ...scriptMethods,
  ...transactionMethods,
}


const maxConnections = 256
/** A request is one line. The longest that anybody needs brings a transaction of 400,000 bytes. */
const maxLineBytes = 2_000_000
/** A client that leaves so much unread is cut off. */
const maxUnreadBytes = 64_000_000

/**
 * The port for wallets: the Electrum protocol, as lines of JSON over TCP, bound to this machine. Clients
 * ask, and are told when what they follow has changed.
 */
export class ElectrumDoor {
  readonly #node: RegtestNode
  readonly #ledger: ScriptLedger
  readonly #rpc = new JsonRpc(electrumMethods)
  readonly #server: Server
  readonly #sessions = new Map<Socket, ElectrumSession>()
  readonly #leaveNode: () => void
  #news: NodeJS.Immediate | undefined

  /**
   * @param port 0 stands for a free one
   * @throws the system's error if the port is taken
   */
  static async open(port: number, node: RegtestNode): Promise<ElectrumDoor> {
    const door = new ElectrumDoor(node)
    door.#server.listen({ host: '127.0.0.1', port })
    await once(door.#server, 'listening')
    return door
  }

  private constructor(node: RegtestNode) {
    this.#node = node
    this.#ledger = new ScriptLedger(node)
    this.#server = createServer((socket) => void this.#serve(socket))
    this.#server.maxConnections = maxConnections
    this.#leaveNode = node.watch(() => this.#tellSoon())
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  async close(): Promise<void> {
    this.#leaveNode()
    clearImmediate(this.#news)
    const closed = once(this.#server, 'close')
    this.#server.close()
    for (const socket of this.#sessions.keys()) socket.destroy()
    await closed
  }

  /** Answers a client's requests one after the other, for as long as it reads the answers. */
  async #serve(socket: Socket): Promise<void> {
    const session = new ElectrumSession(this.#node, this.#ledger, (method, parameters) =>
      say(socket, `${JSON.stringify({ jsonrpc: '2.0', method, params: parameters })}\n`),
    )
    this.#sessions.set(socket, session)
    socket.setNoDelay(true)
    // A connection that breaks also ends the loop below.
    socket.on('error', () => {})
    try {
      for await (const line of linesOf(socket, maxLineBytes)) {
        if (line.trim() === '') continue
        const { text } = await this.#rpc.answer(line, session)
        if (text !== '' && !say(socket, text)) await once(socket, 'drain')
      }
    } catch (error) {
      if (!(error instanceof LineTooLong) && !socket.destroyed) throw error
    } finally {
      this.#sessions.delete(socket)
      socket.destroy()
    }
  }

  /** What changes within one turn is told at once: a thousand new blocks are one message. */
  #tellSoon(): void {
    this.#news ??= setImmediate(() => {
      this.#news = undefined
      for (const session of this.#sessions.values()) session.tellChanges()
    })
  }
}

/** @returns whether the client keeps up */
function say(socket: Socket, text: string): boolean {
  if (socket.writableLength > maxUnreadBytes) socket.destroy()
  return socket.destroyed || socket.write(text)
}

