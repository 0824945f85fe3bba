import type { Socket } from 'node:net'
import { DecodeError } from '@quorate/protocol-api'
import { encodeFrame, type Frame, FrameReader, type Framing } from './frames.ts'
import type { PeerActivity } from './peer-activity.ts'
import {
  decodeMessage,
  encodeMessage,
  nonceBytes,
  type Version,
  type WireMessage,
} from './wire-message.ts'

const handshakeMs = 60_000
/** The first version that answers a ping (BIP31). */
const oldestProtocol = 60_001
/** The first version that may announce transactions by wtxid (BIP339). */
const wtxidProtocol = 70_016
/**
 * A peer that leaves more than this many requested blocks, headers and inventory items unread is
 * disconnected.
 */
const maxUnsentItems = 200_000

/** Of the connection's own pings, whose answers concern nobody else. */
const ownNonce = new Uint8Array(nonceBytes).fill(2)

/** Receives a connection's messages after the handshake. */
export interface MessageReceiver {
  receive(message: WireMessage): void
  /**
   * Takes a frame that is not a `WireMessage`, or that has a malformed block or transaction.
   * @throws DecodeError to close the connection
   */
  receiveFrame?(frame: Frame): void
  /** The connection is over. */
  leave(): void
}

/** One P2P connection: framing, the handshake and pings. It knows nothing about the chain. */
export class WireConnection {
  readonly socket: Socket
  /** Resolves with the reason when the connection is over. */
  readonly closed: Promise<string>
  readonly activity: PeerActivity
  /** Whether both sides announce transactions by wtxid. The handshake settles this. */
  usesWtxids = false
  readonly #ours: Version
  readonly #ready: (theirs: Version) => MessageReceiver
  readonly #chain: Framing
  readonly #frames: FrameReader
  readonly #deadline = setTimeout(
    () => this.close('it did not complete the handshake'),
    handshakeMs,
  )
  /** Messages are encoded only when the socket has room: until then a block is just a reference. */
  readonly #unsent: (WireMessage | Frame)[] = []
  #unsentItems = 0
  #willWrite = false
  #theirs: Version | undefined
  #receiver: MessageReceiver | undefined
  #reason: string | undefined

  /** @param ready is called when the handshake is done */
  constructor(
    socket: Socket,
    chain: Framing,
    ours: Version,
    activity: PeerActivity,
    ready: (theirs: Version) => MessageReceiver,
  ) {
    this.activity = activity
    this.socket = socket
    this.#chain = chain
    this.#frames = new FrameReader(chain)
    this.#ours = ours
    this.#ready = ready
    socket.setNoDelay(true)
    socket.on('data', (chunk: Buffer) => this.#read(chunk))
    socket.on('drain', () => this.#writeSoon())
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      this.close(code === 'ECONNREFUSED' ? 'nobody listens there' : message),
    )
    this.closed = new Promise((resolve) => {
      socket.on('close', () => {
        clearTimeout(this.#deadline)
        this.#receiver?.leave()
        resolve(this.#reason ?? 'it closed the connection')
      })
    })
    this.send(ours)
  }

  /** The peer's `version` message, once the handshake is done. */
  get version(): Version | undefined {
    return this.#receiver && this.#theirs
  }

  send(message: WireMessage | Frame): void {
    this.#unsentItems += itemsOf(message)
    if (this.#unsentItems > maxUnsentItems) return this.close('it does not read what it asks for')
    this.#unsent.push(message)
    this.#writeSoon()
  }

  /** Sends any bytes under any command, ahead of the messages that wait. */
  sendFrame(frame: Frame): void {
    this.socket.write(encodeFrame(frame, this.#chain))
    this.activity.count('sent', frame)
  }

  ping(): void {
    this.activity.pinged()
    this.send({ kind: 'ping', nonce: ownNonce })
  }

  close(reason: string): void {
    this.#reason ??= reason
    this.socket.destroy()
  }

  #writeSoon(): void {
    if (this.#willWrite) return
    this.#willWrite = true
    setImmediate(() => {
      this.#willWrite = false
      this.#write()
    })
  }

  /** Fills the socket's buffer once. Then other connections get their turn. */
  #write(): void {
    const { socket } = this
    let written = 0
    socket.cork()
    for (const message of this.#unsent) {
      if (!socket.writable || socket.writableNeedDrain) break
      this.sendFrame('command' in message ? message : encodeMessage(message))
      this.#unsentItems -= itemsOf(message)
      written += 1
    }
    this.#unsent.splice(0, written)
    socket.uncork()
  }

  #read(chunk: Buffer): void {
    try {
      for (const frame of this.#frames.read(chunk)) {
        if (this.socket.destroyed) return
        const message = messageOf(frame)
        this.activity.count('received', { ...frame, command: message?.kind ?? '*other*' })
        if (message === undefined) this.#receiver?.receiveFrame?.(frame)
        else this.#receive(message)
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.close(`it sent a malformed message: ${error.message}`)
    }
  }

  #receive(message: WireMessage): void {
    if (this.#theirs === undefined) this.#greet(message)
    else if (message.kind === 'ping') this.send({ kind: 'pong', nonce: message.nonce })
    else if (message.kind === 'pong' && Buffer.compare(message.nonce, ownNonce) === 0)
      this.activity.ponged()
    else if (this.#receiver !== undefined) this.#receiver.receive(message)
    else if (message.kind === 'wtxidrelay') this.usesWtxids = this.#theirs.protocol >= wtxidProtocol
    else if (message.kind === 'verack') {
      clearTimeout(this.#deadline)
      this.#receiver = this.#ready(this.#theirs)
      // As Bitcoin Core does. Its test framework waits for the answer.
      this.ping()
    }
  }

  #greet(first: WireMessage): void {
    if (first.kind !== 'version') return this.close(`it sent ${first.kind} before version`)
    if (first.protocol < oldestProtocol)
      return this.close(`its protocol ${first.protocol} is too old`)
    if (Buffer.compare(first.nonce, this.#ours.nonce) === 0) return this.close('it is this node')
    this.#theirs = first
    if (first.protocol >= wtxidProtocol) this.send({ kind: 'wtxidrelay' })
    this.send({ kind: 'verack' })
  }
}

/** As in Bitcoin Core, a block or a transaction that cannot be decoded is ignored, and its sender stays. */
function messageOf(frame: Frame): WireMessage | undefined {
  try {
    return decodeMessage(frame)
  } catch (error) {
    if (error instanceof DecodeError && ['block', 'tx'].includes(frame.command)) return undefined
    throw error
  }
}

function itemsOf(message: WireMessage | Frame): number {
  if ('command' in message) return 1 + (message.payload.length >> 10)
  if ('items' in message) return 1 + message.items.length
  // Filters are already encoded, so they count by size: an item for every kilobyte.
  if ('parts' in message)
    return 1 + message.parts.reduce((sum, { length }) => sum + (length >> 10), 0)
  if ('locator' in message) return 1 + message.locator.length
  return message.kind === 'headers' ? 1 + message.headers.length : 1
}
