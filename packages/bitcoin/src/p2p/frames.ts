import { hash } from 'node:crypto'
import { type ChainParameters, regtest } from '@quorate/bitcoin-rules'
import { DecodeError } from '@quorate/protocol-api'

/** One P2P message, not yet decoded. */
export interface Frame {
  readonly command: string
  readonly payload: Uint8Array
}

/** Every frame begins with the magic of its chain. */
export type Framing = Pick<ChainParameters, 'name' | 'magic'>

/** The offsets of a frame's fields. The network's magic number comes first. */
const offset = { command: 4, length: 16, checksum: 20, payload: 24 } as const
export const frameHeaderBytes = offset.payload
export const maxCommandLength = offset.length - offset.command
const maxPayloadBytes = 4_000_000

export function encodeFrame({ command, payload }: Frame, chain: Framing = regtest): Buffer {
  const head = Buffer.alloc(offset.payload)
  head.writeUInt32LE(chain.magic)
  head.write(command, offset.command, 'latin1')
  head.writeUInt32LE(payload.length, offset.length)
  head.writeUInt32BE(checksumOf(payload), offset.checksum)
  return Buffer.concat([head, payload])
}

/** Cuts a stream into frames. It holds one frame at most. */
export class FrameReader {
  readonly #head = Buffer.alloc(offset.payload)
  /** The head, or the payload that follows it. */
  #target = this.#head
  #filled = 0
  readonly #chain: Framing

  constructor(chain: Framing = regtest) {
    this.#chain = chain
  }

  /**
   * Yields the frames that these bytes complete.
   * @throws DecodeError, after which the stream is unusable
   */
  *read(chunk: Buffer): Generator<Frame> {
    for (let used = 0; ; ) {
      const copied = chunk.copy(this.#target, this.#filled, used)
      used += copied
      this.#filled += copied
      if (this.#filled < this.#target.length) return
      const complete = this.#target
      this.#filled = 0
      if (complete === this.#head) this.#target = Buffer.alloc(payloadLength(complete, this.#chain))
      else {
        this.#target = this.#head
        yield frameOf(this.#head, complete)
      }
    }
  }
}

function payloadLength(head: Buffer, { name, magic }: Framing): number {
  if (head.readUInt32LE() !== magic) throw new DecodeError(`a frame without the ${name} magic`)
  const length = head.readUInt32LE(offset.length)
  if (length > maxPayloadBytes) throw new DecodeError(`a frame of ${length} bytes`)
  return length
}

function frameOf(head: Buffer, payload: Buffer): Frame {
  const [command = '', ...padding] = head
    .toString('latin1', offset.command, offset.length)
    .split('\0')
  if (!/^[ -~]+$/.test(command) || padding.join('') !== '') {
    throw new DecodeError('a frame whose command is not text')
  }
  if (head.readUInt32BE(offset.checksum) !== checksumOf(payload)) {
    throw new DecodeError('a frame with a wrong checksum')
  }
  // Scripts will be views of these bytes, and a Buffer's `slice` does not copy.
  return { command, payload: new Uint8Array(payload.buffer, payload.byteOffset, payload.length) }
}

function checksumOf(payload: Uint8Array): number {
  return hash('sha256', hash('sha256', payload, 'buffer'), 'buffer').readUInt32BE()
}
