import type { Socket } from 'node:net'
import { DecodeError } from '@quorate/protocol-api'
import {
  encodeCommand,
  encodeGreeting,
  encodeReady,
  type Frame,
  FrameReader,
  socketTypeOf,
} from './zmtp.ts'

const maxSubscriptions = 1_000

/** One connection of a PUB socket: the handshake, the subscriptions, and the queue of messages. */
export class Subscriber {
  readonly #socket: Socket
  readonly #highWaterMark: number
  readonly #frames = new FrameReader()
  /** Prefixes of topics. One that was subscribed to twice must be cancelled twice. */
  readonly #prefixes: string[] = []
  /** Where each queued message ends, counted in the bytes of all messages so far. */
  readonly #queuedEnds: number[] = []
  #totalBytes = 0
  #isReady = false

  /** @param highWaterMark the max number of queued messages; 0 for no limit */
  constructor(socket: Socket, highWaterMark: number) {
    this.#socket = socket
    this.#highWaterMark = highWaterMark || Infinity
    socket.setNoDelay(true)
    socket.on('error', () => socket.destroy())
    socket.on('data', (chunk: Buffer) => this.#read(chunk))
    socket.write(Buffer.concat([encodeGreeting(), encodeReady('PUB')]))
  }

  wants(topic: string): boolean {
    return this.#prefixes.some((prefix) => topic.startsWith(prefix))
  }

  /** As in ZeroMQ, a message past the high-water mark is dropped: a slow reader must not stall the node. */
  send(message: Uint8Array): void {
    const writtenBytes = this.#totalBytes - this.#socket.writableLength
    while ((this.#queuedEnds[0] ?? Infinity) <= writtenBytes) this.#queuedEnds.shift()
    if (this.#queuedEnds.length >= this.#highWaterMark) return
    this.#totalBytes += message.length
    this.#queuedEnds.push(this.#totalBytes)
    this.#socket.write(message)
  }

  close(): void {
    this.#socket.destroy()
  }

  #read(chunk: Buffer): void {
    try {
      for (const frame of this.#frames.read(chunk)) this.#receive(frame)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.close()
    }
  }

  #receive(frame: Frame): void {
    const { data } = frame
    if (!this.#isReady) {
      const type = frame.kind === 'command' && frame.name === 'READY' && socketTypeOf(data)
      if (type !== 'SUB' && type !== 'XSUB') throw new DecodeError('not a subscriber')
      this.#isReady = true
    } else if (frame.kind === 'message') {
      // ZMTP 3.0 subscribes with a message, and 3.1 with a command.
      if (data[0] === 1) this.#subscribe(data.subarray(1))
      if (data[0] === 0) this.#cancel(data.subarray(1))
    } else if (frame.name === 'SUBSCRIBE') this.#subscribe(data)
    else if (frame.name === 'CANCEL') this.#cancel(data)
    // The first two bytes are the heartbeat's time to live.
    else if (frame.name === 'PING') this.send(encodeCommand('PONG', data.subarray(2, 18)))
  }

  #subscribe(prefix: Buffer): void {
    if (this.#prefixes.length === maxSubscriptions) throw new DecodeError('too many subscriptions')
    this.#prefixes.push(prefix.toString('latin1'))
  }

  #cancel(prefix: Buffer): void {
    const index = this.#prefixes.indexOf(prefix.toString('latin1'))
    if (index >= 0) this.#prefixes.splice(index, 1)
  }
}
