/** ZeroMQ's wire protocol, ZMTP 3.1 with the NULL mechanism: https://rfc.zeromq.org/spec/37/ */

import { DecodeError } from '@quorate/protocol-api'

const greetingBytes = 64
const flag = { more: 1, long: 2, command: 4 } as const
/** A subscriber sends nothing but its handshake, subscriptions and heartbeats. */
const maxFrameBytes = 4_096

/** What a subscriber sends. */
export type Frame =
  | { readonly kind: 'command'; readonly name: string; readonly data: Buffer }
  | { readonly kind: 'message'; readonly data: Buffer }

export function encodeGreeting(): Buffer {
  const greeting = Buffer.alloc(greetingBytes)
  greeting.set([0xff, 0, 0, 0, 0, 0, 0, 0, 1, 0x7f, 3, 1])
  greeting.write('NULL', 12)
  return greeting
}

export function encodeCommand(name: string, data: Uint8Array): Buffer {
  return encodeFrame(flag.command, Buffer.concat([shortText(name), data]))
}

/** The `READY` command, which ends the handshake. */
export function encodeReady(socketType: string): Buffer {
  const length = Uint8Array.of(0, 0, 0, socketType.length)
  return encodeCommand(
    'READY',
    Buffer.concat([shortText('Socket-Type'), length, Buffer.from(socketType)]),
  )
}

/**
 * The socket type among the properties of a `READY` command.
 * @throws DecodeError
 */
export function socketTypeOf(properties: Buffer): string | undefined {
  for (let at = 0; at < properties.length; ) {
    const nameEnd = at + 1 + properties.readUInt8(at)
    if (nameEnd + 4 > properties.length) throw new DecodeError('a property is cut off')
    const end = nameEnd + 4 + properties.readUInt32BE(nameEnd)
    if (properties.toString('latin1', at + 1, nameEnd).toLowerCase() === 'socket-type')
      return properties.toString('latin1', nameEnd + 4, end)
    at = end
  }
  return undefined
}

export function encodeMessage(parts: readonly Uint8Array[]): Buffer {
  return Buffer.concat(
    parts.map((part, i) => encodeFrame(i < parts.length - 1 ? flag.more : 0, part)),
  )
}

function encodeFrame(flags: number, body: Uint8Array): Buffer {
  if (body.length < 256) return Buffer.concat([Uint8Array.of(flags, body.length), body])
  const header = Buffer.alloc(9)
  header.writeUInt8(flags | flag.long)
  header.writeBigUInt64BE(BigInt(body.length), 1)
  return Buffer.concat([header, body])
}

function shortText(text: string): Buffer {
  return Buffer.concat([Uint8Array.of(text.length), Buffer.from(text)])
}

/** Splits a peer's bytes into frames, after checking its greeting. */
export class FrameReader {
  #pending: Buffer = Buffer.alloc(0)
  #greeted = false;

  /** @throws DecodeError */
  *read(chunk: Buffer): Generator<Frame> {
    this.#pending = Buffer.concat([this.#pending, chunk])
    if (!this.#greeted && !this.#readGreeting()) return
    for (let frame = this.#readFrame(); frame !== undefined; frame = this.#readFrame()) yield frame
  }

  #readGreeting(): boolean {
    const bytes = this.#pending
    // Older peers wait for an answer in their own version, so they are refused as soon as it shows.
    if ((bytes[0] ?? 0xff) !== 0xff || (bytes[9] ?? 0x7f) !== 0x7f || (bytes[10] ?? 3) < 3)
      throw new DecodeError('not ZMTP 3')
    if (bytes.length < greetingBytes) return false
    if (bytes.toString('latin1', 12, 17) !== 'NULL\0')
      throw new DecodeError('not the NULL mechanism')
    this.#pending = bytes.subarray(greetingBytes)
    this.#greeted = true
    return true
  }

  #readFrame(): Frame | undefined {
    const bytes = this.#pending
    const flags = bytes[0] ?? 0
    const start = flags & flag.long ? 9 : 2
    if (bytes.length < start) return undefined
    const length = flags & flag.long ? Number(bytes.readBigUInt64BE(1)) : bytes.readUInt8(1)
    if (length > maxFrameBytes) throw new DecodeError(`a frame of ${length} bytes`)
    if (bytes.length < start + length) return undefined
    this.#pending = bytes.subarray(start + length)
    const body = bytes.subarray(start, start + length)
    if ((flags & flag.command) === 0) return { kind: 'message', data: body }
    const nameEnd = 1 + (body[0] ?? 0)
    if (nameEnd > length) throw new DecodeError('a command is cut off')
    return {
      kind: 'command',
      name: body.toString('latin1', 1, nameEnd),
      data: body.subarray(nameEnd),
    }
  }
}
