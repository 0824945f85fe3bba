import { PooledEncoder } from '@quorate/operating-system/pooled-encoder'
import {
  bytes,
  decode,
  type Infer,
  type NodeId,
  natural,
  text,
  union,
  type Writer,
} from '@quorate/protocol-api'

const Envelope = union({
  request: { call: natural, method: text, body: bytes },
  response: { call: natural, body: bytes },
  failure: { call: natural, reason: text },
})
type Envelope = Infer<typeof Envelope>

/** The first byte of an RPC frame. It cannot collide with a protocol message, which begins with a small tag. */
export const callPrefix = 0xff

/** A node disconnects a peer that sends a larger frame. */
export const defaultMaxFrameBytes = 32 << 20
/** The rest of a frame is enough for the envelope. */
const maxResponseBytes = defaultMaxFrameBytes - 64

const callFrame = {
  write(writer: Writer, envelope: Envelope): void {
    writer.byte(callPrefix)
    Envelope.write(writer, envelope)
  },
}

type Handler = (body: Uint8Array, from: NodeId) => Promise<Uint8Array> | Uint8Array

/** A call to a peer got no reply. If it was sent, the peer may have acted on it. */
export class PeerCallError extends Error {
  override readonly name = 'PeerCallError'
  readonly wasSent: boolean

  constructor(message: string, wasSent: boolean) {
    super(message)
    this.wasSent = wasSent
  }
}

/** RPC between nodes. It uses the protocol's connections, and so is authenticated in the same way. */
export class PeerCalls {
  /** Whether a peer runs Quorate 0.8, as it may during an upgrade. */
  readonly runsPreviousRelease: (peer: NodeId) => boolean
  /** A call without a handler waits for this promise before it fails. */
  allHandlersAdded: Promise<void> | undefined
  readonly #send: (to: NodeId, frame: Uint8Array) => void
  readonly #isConnected: (peer: NodeId) => boolean
  readonly #encoder = new PooledEncoder()
  readonly #handlers = new Map<string, Handler>()
  readonly #waiting = new Map<number, { peer: NodeId; end(answer: Uint8Array | string): void }>()
  /** Starts at random, so that a late response to an earlier process matches no call of this one. */
  #lastCall = Math.floor(Math.random() * 2 ** 48)

  constructor(
    send: (to: NodeId, frame: Uint8Array) => void,
    isConnected: (peer: NodeId) => boolean,
    runsPreviousRelease: (peer: NodeId) => boolean,
  ) {
    this.runsPreviousRelease = runsPreviousRelease
    this.#send = send
    this.#isConnected = isConnected
  }

  serve(method: string, handler: Handler): void {
    this.#handlers.set(method, handler)
  }

  /** @throws PeerCallError at the timeout, as soon as the connection is lost, or if the handler throws */
  call(peer: NodeId, method: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      if (!this.#isConnected(peer)) throw new PeerCallError(`node ${peer} is not connected`, false)
      this.#lastCall += 1
      const call = this.#lastCall
      const end = (answer: Uint8Array | string) => {
        clearTimeout(timer)
        this.#waiting.delete(call)
        if (typeof answer === 'string') reject(new PeerCallError(answer, true))
        else resolve(answer)
      }
      const timer = setTimeout(() => end(`node ${peer} did not answer in time`), timeoutMs)
      this.#waiting.set(call, { peer, end })
      this.#post(peer, { kind: 'request', call, method, body })
    })
  }

  /** Takes a frame that begins with `callPrefix`. @throws DecodeError */
  receive(from: NodeId, frame: Uint8Array): void {
    const envelope = decode(Envelope, frame.subarray(1))
    if (envelope.kind === 'request') {
      void this.#answer(from, envelope)
      return
    }
    const waiting = this.#waiting.get(envelope.call)
    if (waiting?.peer !== from) return
    waiting.end(envelope.kind === 'response' ? envelope.body : envelope.reason)
  }

  /** Fails the pending calls to this peer. */
  disconnected(lost: NodeId): void {
    for (const { peer, end } of this.#waiting.values()) {
      if (peer === lost) end(`the connection to node ${peer} was lost`)
    }
  }

  async #answer(
    from: NodeId,
    { call, method, body }: Envelope & { kind: 'request' },
  ): Promise<void> {
    try {
      if (!this.#handlers.has(method)) await this.allHandlersAdded
      const handler = this.#handlers.get(method)
      if (handler === undefined) throw new Error('the node does not know this call')
      const response = await handler(body, from)
      if (response.length > maxResponseBytes) throw new Error('the response is too large to send')
      this.#post(from, { kind: 'response', call, body: response })
    } catch (error) {
      this.#post(from, { kind: 'failure', call, reason: (error as Error).message })
    }
  }

  #post(to: NodeId, envelope: Envelope): void {
    this.#send(to, this.#encoder.encode(callFrame, envelope))
  }
}
