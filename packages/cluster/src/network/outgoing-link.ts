import type { Socket } from 'node:net'
import { Histogram } from '@quorate/operating-system/histogram'
import type { NodeId } from '@quorate/protocol-api'
import { RedialBackoff } from '@quorate/protocols/members/redial-backoff'
import type { Address } from './address.ts'
import { FrameDecoder } from './frame-decoder.ts'
import { writeBatch, writeFrame } from './frame-writer.ts'
import {
  decodeHandshake,
  encodeHandshake,
  type HandshakeMessage,
  type Hello,
  helloOf,
  introductionFor,
  introductionRefusal,
  isProven,
  type LocalNode,
  maxHandshakeBytes,
  type PeerAuthorizer,
  prove,
  receivedRefusal,
  version,
  versionRefusal,
} from './handshake.ts'
import { decodeIntroduction } from './introduction.ts'
import { PeerRefusal, type RefusalKind } from './peer-refusal.ts'
import { checkPreviousRelease } from './previous-release.ts'
import { dialPeer, type NodeTls } from './tls.ts'

export interface OutgoingLinkOptions {
  readonly party: LocalNode
  gate(): PeerAuthorizer | undefined
  readonly peer: NodeId
  readonly address: Address
  readonly tls: NodeTls | undefined
  /** The limit of the send queue. Beyond it, the oldest messages are dropped. */
  readonly maxQueueBytes: number
  /**
   * The keep-alive timeout: a peer that is silent this long is considered dead, even if the socket is
   * still open.
   */
  readonly silenceMs: number
  /** Called when the connection is ready. Clients of the peer connect to `clientPort`. */
  opened(clientPort: number): void
  /** Called when the connection is lost or could not be made. It gets a kind if either node has refused the other. */
  closed(reason: string, refusalKind: RefusalKind | undefined): void
}

/** The traffic between this node and one peer, for the metrics. */
export interface PeerTraffic {
  sentBytes: number
  receivedBytes: number
  /** Connections that broke or could not be made, and messages that were dropped. */
  failures: number
  readonly roundTrips: Histogram
}

/** Short frames, such as heartbeats, take far more memory than their bytes. */
const maxWaitingFrames = 1 << 16
/** A link that was idle this long flushes at once, since more frames in this turn are unlikely. */
const idleMs = 0.5

/**
 * This node's connection to one peer. It only carries messages to the peer; the peer's own messages come
 * over a connection that the peer opens. If it is lost, it reconnects with exponential backoff.
 *
 * Messages wait in a bounded queue while there is no connection, or while the peer reads slowly. When the
 * queue is full, the oldest are dropped, since a protocol's later messages make up for earlier ones. If
 * the connection breaks, messages that were already sent may be lost too. The peer sends keep-alives,
 * since the operating system may take many minutes to notice that a machine is gone.
 */
export class OutgoingLink {
  readonly traffic: PeerTraffic = {
    sentBytes: 0,
    receivedBytes: 0,
    failures: 0,
    roundTrips: Histogram.doubling(0.0001, 16),
  }
  /** Whether the latest connection ended because either node refused the other. */
  wasRefused = false
  /** Whether the peer spoke the previous wire version on the latest connection. */
  isPreviousRelease = false
  readonly #options: OutgoingLinkOptions
  #address: Address
  #socket: Socket | undefined
  #state: 'idle' | 'waiting' | 'handshake' | 'welcomed' | 'open' | 'stopped' = 'idle'
  #retry: NodeJS.Timeout | undefined
  readonly #backoff = new RedialBackoff()
  /** Frames from `#head` on are waiting; those before it were sent or dropped. */
  #queue: (Uint8Array | undefined)[] = []
  #head = 0
  #queueBytes = 0
  #flushing = false
  #lastFlushMs = 0
  /** How many messages were dropped because the queue was full. */
  dropped = 0

  constructor(options: OutgoingLinkOptions) {
    this.#options = options
    this.#address = options.address
  }

  get isOpen(): boolean {
    return this.#state === 'open'
  }

  start(): void {
    if (this.#state === 'idle' || this.#state === 'stopped') this.#dial()
  }

  get address(): Address {
    return this.#address
  }

  /** Dials another address from now on. Waiting messages are kept. */
  moveTo(address: Address): void {
    this.#address = address
    this.wasRefused = false
    if (this.#state === 'idle' || this.#state === 'stopped') return
    clearTimeout(this.#retry)
    this.#socket?.destroy()
    this.#backoff.reset()
    this.#dial()
  }

  /** The peer is known to be up again, so skip the backoff. */
  retryNow(): void {
    if (this.#state !== 'waiting') return
    clearTimeout(this.#retry)
    this.#dial()
  }

  /** Closes the connection, drops waiting messages, and sends nothing until `start`. */
  stop(): void {
    this.#state = 'stopped'
    clearTimeout(this.#retry)
    this.#queue = []
    this.#head = 0
    this.#queueBytes = 0
    this.#socket?.destroy()
    this.#socket = undefined
  }

  /**
   * Sends a frame, on a busy link together with all others of this turn of the event loop. The frame
   * must not be changed afterwards.
   */
  send(frame: Uint8Array): void {
    if (this.#state === 'stopped') return
    const mustWait = !this.isOpen || this.#socket?.writableNeedDrain === true
    // A frame may be a view of a large buffer, which a long wait must not keep in memory.
    this.#queue.push(mustWait ? new Uint8Array(frame) : frame)
    if (mustWait && this.#queue.length - this.#head > maxWaitingFrames) this.#dropOldest()
    this.#queueBytes += frame.length
    while (this.#queueBytes > this.#options.maxQueueBytes) this.#dropOldest()
    this.#scheduleFlush()
  }

  #dropOldest(): void {
    this.#queueBytes -= (this.#queue[this.#head] as Uint8Array).length
    this.#queue[this.#head] = undefined
    this.#head += 1
    this.dropped += 1
    this.traffic.failures += 1
    this.#compact()
  }

  #scheduleFlush(): void {
    if (this.#flushing || this.#state !== 'open') return
    this.#flushing = true
    const flush = () => {
      this.#flushing = false
      this.#flush()
    }
    const nowMs = performance.now()
    if (nowMs - this.#lastFlushMs > idleMs) void Promise.resolve().then(flush)
    else setImmediate(flush)
    this.#lastFlushMs = nowMs
  }

  #flush(): void {
    const socket = this.#socket
    if (this.#state !== 'open' || socket === undefined) return
    const bytesBefore = this.#queueBytes
    while (this.#head < this.#queue.length && !socket.writableNeedDrain) {
      const end = writeBatch(socket, this.#queue, this.#head)
      for (; this.#head < end; this.#head += 1) {
        this.#queueBytes -= (this.#queue[this.#head] as Uint8Array).length
        this.#queue[this.#head] = undefined
      }
    }
    this.traffic.sentBytes += bytesBefore - this.#queueBytes
    this.#compact()
  }

  #compact(): void {
    if (this.#head === this.#queue.length) {
      this.#queue = []
      this.#head = 0
    } else if (this.#head > 1_024 && this.#head > this.#queue.length / 2) {
      this.#queue = this.#queue.slice(this.#head)
      this.#head = 0
    }
  }

  #dial(): void {
    const { party, peer, tls, silenceMs } = this.#options
    this.#state = 'handshake'
    const hello = helloOf(party, peer)
    const socket = dialPeer(this.#address, tls, () => writeFrame(socket, encodeHandshake(hello)))
    this.#socket = socket
    let failure: Error | undefined
    let refusal: PeerRefusal | undefined
    const decoder = new FrameDecoder(maxHandshakeBytes)
    let chunksReceived = 0
    const silence = setTimeout(() => {
      const chunksBefore = chunksReceived
      // Perhaps this process was paused, and the peer's bytes still wait to be read: read them first.
      setImmediate(() => {
        if (chunksReceived === chunksBefore) socket.destroy(new Error('the peer is silent'))
      })
    }, silenceMs)
    const onFrame = (frame: Uint8Array) => {
      const handshake = decodeHandshake(frame)
      if (refusal) {
        refusal = receivedRefusal(refusal.message, handshake)
        decoder.stop()
        socket.destroy()
      } else if (handshake.kind === 'refused') refusal = receivedRefusal(handshake.reason)
      else this.#onHandshake(socket, hello, handshake)
    }
    socket.on('data', (chunk) => {
      chunksReceived += 1
      silence.refresh()
      try {
        decoder.feed(chunk as Buffer, onFrame)
      } catch (error) {
        socket.destroy(error as Error)
      }
    })
    socket.on('drain', () => this.#flush())
    socket.on('error', (error) => {
      failure = error
    })
    socket.on('close', () => {
      clearTimeout(silence)
      if (this.#socket === socket) this.#onClose(refusal, failure)
    })
  }

  #onClose(refusal: PeerRefusal | undefined, failure: Error | undefined): void {
    this.#socket = undefined
    this.traffic.failures += 1
    this.wasRefused = refusal !== undefined || failure instanceof PeerRefusal
    if (refusal) this.#options.closed(`the peer refused: ${refusal.message}`, refusal.kind)
    else {
      const kind = failure instanceof PeerRefusal ? failure.kind : undefined
      this.#options.closed(failure?.message ?? 'the peer closed the connection', kind)
    }
    this.#waitAndDial()
  }

  /**
   * Handles the peer's handshake reply.
   * @throws if the connection cannot be used
   */
  #onHandshake(socket: Socket, hello: Hello, handshake: HandshakeMessage): void {
    const { party, peer, tls } = this.#options
    if (this.#state === 'open' && handshake.kind === 'alive') return
    if (this.#state !== 'handshake' || handshake.kind !== 'welcome') {
      throw new Error(`the peer sent an unexpected '${handshake.kind}'`)
    }
    const { challenge, proof } = handshake
    if (!isProven(party.keys, peer, 'welcome', hello, challenge, proof)) {
      throw new Error(`the peer cannot prove that it is node ${peer}`)
    }
    const mismatch = versionRefusal(handshake.version)
    if (mismatch !== undefined) throw new Error(mismatch)
    this.#state = 'welcomed'
    if (handshake.version === version) return this.#open(socket, hello, handshake)
    const closed = new AbortController()
    socket.on('close', () => closed.abort())
    checkPreviousRelease(this.#address, tls, hello, closed.signal)
      .then(() => socket.destroyed || this.#open(socket, hello, handshake))
      .catch((error: Error) => socket.destroy(error))
  }

  /**
   * Ends the handshake with this node's proof.
   * @throws if the peer is not a member
   */
  #open(socket: Socket, hello: Hello, welcome: HandshakeMessage & { kind: 'welcome' }): void {
    const { party, peer } = this.#options
    const { challenge, clientPort } = welcome
    const gate = this.#options.gate()
    const meeting = { party, gate, peer, version: welcome.version, isOutgoing: true }
    const theirs = decodeIntroduction(welcome.version, welcome.introduction)
    // A TLS handshake may have failed only because the peer was paused or killed. The next attempt has TLS again.
    if (party.hasTls && theirs.hasTls && !('encrypted' in socket))
      throw new Error('both nodes have certificates, but the TLS handshake has failed')
    const refusal = introductionRefusal(meeting, theirs)
    // An old copy from before this node joined does not dial it, and so learns of it only from the proof.
    if (refusal && refusal.kind !== 'old copy' && !gate?.mustInform?.(peer, theirs.identity))
      throw refusal
    // The peer's identity may have changed its address, which closes this link.
    if (this.#socket !== socket) return
    const proof = prove(party.keys, 'proof', hello, challenge)
    const introduction = introductionFor(meeting)
    writeFrame(socket, encodeHandshake({ kind: 'proof', proof, introduction }))
    // The peer refuses this node in turn, which ends the connection.
    if (refusal) return
    this.#state = 'open'
    this.wasRefused = false
    this.isPreviousRelease = welcome.version < version
    this.#backoff.reset()
    this.#options.opened(clientPort)
    this.#flush()
  }

  #waitAndDial(): void {
    this.#state = 'waiting'
    this.#retry = setTimeout(() => this.#dial(), this.#backoff.nextPauseMs(Math.random()))
  }
}
