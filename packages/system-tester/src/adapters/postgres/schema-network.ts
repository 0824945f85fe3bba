import { addAll, microsPerSecond } from '@quorate/protocol-api'
import type { Side } from '../../harness/connections/segment-words.ts'
import { defaultWallStartMicros } from '../../harness/system-test-plan.ts'
import type { LockstepNode } from '../../index.ts'
import type { Incident } from '../../messages/incidents.ts'
import { localhost, type SocketCall, type SocketEvent } from '../../messages/sockets.ts'

/** What a schema creates is a little older than anything in a run. */
const wallStartMicros = defaultWallStartMicros - 60 * microsPerSecond

/** The server or its client cannot go on. The message has words that follow the name of that side. */
export class HostEnded extends Error {
  readonly side: Side

  constructor(side: Side, words: string) {
    super(words)
    this.side = side
  }
}

/** The server of a role, and the one client that sets up its schema. Their network has no delays and no faults. */
export class SchemaNetwork {
  nowMicros = 0
  /** The client's replies to `init`. */
  readonly replies: string[] = []
  readonly incidents: Incident[] = []
  /** Whether the client has exited with code 0. */
  hasClientExited = false
  /** Whether the server waits within a statement. */
  isServerBusy = false
  readonly #server: LockstepNode
  readonly #port: number
  readonly #signal: AbortSignal
  #client: LockstepNode | undefined
  readonly #steps: { readonly node: LockstepNode | undefined; readonly message?: object }[] = []
  readonly #wakeMicros = new Map<LockstepNode, number>()
  /** Each client numbers its sockets from 1, so the server's numbers for the current client continue after this one. */
  #firstSocket = 0
  #lastSocket = 0

  constructor(server: LockstepNode, port: number, signal: AbortSignal) {
    this.#signal = signal
    this.#server = server
    this.#port = port
    this.#steps.push({ node: server })
  }

  /** Replaces the client. */
  connect(client: LockstepNode): void {
    this.#client = client
    this.#firstSocket = this.#lastSocket
    this.#steps.push({ node: client })
  }

  tell(side: Side, message: object): void {
    this.#steps.push({ node: side === 'client' ? this.#client : this.#server, message })
  }

  /** Passes on a call that the client has made outside a step. */
  call(call: SocketCall): void {
    if (call.type === 'connect') return this.#accept(call)
    const event = 'socket' in call && eventOf(call, -(this.#firstSocket + call.socket))
    if (event) this.tell('server', event)
  }

  /**
   * Runs both hosts until they wait.
   * @throws HostEnded
   */
  async settle(): Promise<void> {
    for (let step = this.#steps.shift(); step; step = this.#steps.shift()) {
      const { node, message } = step
      if (!node) continue
      const output = await node.step({
        monotonicMicros: this.nowMicros,
        wallMicros: wallStartMicros + this.nowMicros,
        line: message && JSON.stringify(message),
      })
      this.#signal.throwIfAborted()
      addAll(this.incidents, output.incidents ?? [])
      this.#wakeMicros.set(node, output.wakeMicros ?? Infinity)
      for (const line of output.stdout.split('\n')) this.#route(node, line)
      const side = node === this.#server ? 'server' : 'client'
      if (side === 'server') this.isServerBusy = output.hasPendingWork === true
      const ending = output.escape ?? output.failure
      if (ending !== undefined && output.cause?.exitCode !== 0) throw new HostEnded(side, ending)
      if (side === 'client') this.hasClientExited = ending !== undefined
    }
  }

  async shutDown(): Promise<void> {
    this.#client = undefined
    this.tell('server', { order: 'terminate' })
    await this.settle()
  }

  /** @returns false if no timer is set */
  skipToNextTimer(): boolean {
    const timers = [...this.#wakeMicros].filter(([, micros]) => micros !== Infinity)
    const [first] = timers.sort(([, one], [, other]) => one - other)
    if (!first) return false
    const [node, micros] = first
    this.nowMicros = Math.max(this.nowMicros + 1, Math.ceil(micros))
    this.#steps.push({ node })
    return true
  }

  #route(sender: LockstepNode, line: string): void {
    if (line.startsWith('{"src"')) this.replies.push(line)
    if (!line.startsWith('{"type"')) return
    const call = JSON.parse(line) as SocketCall
    if (sender !== this.#server) return this.call(call)
    const socket = 'socket' in call ? -call.socket - this.#firstSocket : 0
    const event = socket > 0 && eventOf(call, socket)
    if (event) this.tell('client', event)
  }

  #accept({ socket, port, localPort }: Extract<SocketCall, { type: 'connect' }>): void {
    if (port !== this.#port)
      return this.tell('client', { type: 'error', socket, code: 'ECONNREFUSED' })
    this.#lastSocket = this.#firstSocket + socket
    const accept = { type: 'accept', port, host: localhost, peerPort: localPort }
    this.tell('server', { ...accept, socket: -this.#lastSocket })
    this.tell('client', { type: 'connected', socket })
  }
}

/** What the other end of a connection learns of a call. */
function eventOf(call: SocketCall, socket: number): SocketEvent | undefined {
  if (call.type === 'write') return { type: 'data', socket, writes: [call.data] }
  if (call.type === 'window') return { ...call, socket }
  if (call.type === 'reset') return { type: 'error', socket, code: 'ECONNRESET' }
  return call.type === 'end' || call.type === 'close' ? { type: 'end', socket } : undefined
}
