import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { linesOf } from '../lines.ts'

/** A message from the server: a response or a notification. */
export interface ServerMessage {
  readonly id?: unknown
  readonly result?: unknown
  readonly error?: { readonly code: number; readonly message: string }
  readonly method?: string
  readonly params?: readonly unknown[]
}

/** A minimal client that only writes and reads lines. */
export class LineClient {
  readonly socket: Socket
  readonly #lines: AsyncGenerator<string>

  static async connect(port: number): Promise<LineClient> {
    const socket = connect(port, '127.0.0.1')
    await once(socket, 'connect')
    return new LineClient(socket)
  }

  private constructor(socket: Socket) {
    this.socket = socket
    this.#lines = linesOf(socket, 10_000_000)
  }

  write(text: string): void {
    this.socket.write(`${text}\n`)
  }

  /** The server's next message; undefined once it has closed the connection. */
  async next(): Promise<ServerMessage | undefined> {
    const { value, done } = await this.#lines.next().catch(() => ({ value: '', done: true }))
    return done === true ? undefined : JSON.parse(value)
  }

  /** Sends a request and returns its response, which must be the next message. */
  async ask(method: string, ...params: readonly unknown[]): Promise<unknown> {
    this.write(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }))
    const said = await this.next()
    if (said?.error !== undefined) throw new Error(said.error.message)
    return said?.result
  }

  close(): void {
    this.socket.destroy()
  }
}
