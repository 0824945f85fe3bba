import { addAll } from '@quorate/primitives/long-lists'
import { integerOf } from './http2-frames.ts'
import { textOf } from './segment-words.ts'

const statusNames =
  `OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED
  RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS
  UNAUTHENTICATED`.split(/\s+/)

/** A flag for compression, and the length of the message. */
const prefixBytes = 5
const wireTypes = { varint: 0, fixed64: 1, lengthDelimited: 2, fixed32: 5 }

export function grpcStatusName(code: string): string {
  return statusNames[Number(code)] ?? 'UNKNOWN'
}

/** @param header `grpc-message`, which is percent-encoded */
export function grpcStatusDetail(header: string): string {
  const byteOf = (_: string, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))
  return textOf(header.replace(/%([\da-f]{2})/gi, byteOf)) ?? ''
}

/** The strings in the first message of some data, which may be cut off. Without the schema, numbers mean nothing. */
export function grpcMessageDetail(data: string): string {
  if (data[0] !== '\0' || data.length < prefixBytes) return ''
  const length = integerOf(data.slice(1, prefixBytes))
  const strings = new Set(stringsIn(data.slice(prefixBytes, prefixBytes + length)))
  return textOf([...strings].join(' ')) ?? ''
}

/** Protocol Buffers encode a string and a nested message alike. The tag of a field is rarely printable. */
function stringsIn(bytes: string): string[] {
  if (/^[ -~]+$/.test(bytes)) return [bytes]
  const strings: string[] = []
  let position = 0
  const varint = (): number => {
    let value = 0
    for (let scale = 1; position < bytes.length; scale *= 128) {
      const byte = bytes.charCodeAt(position++)
      value += (byte & 0x7f) * scale
      if (byte < 0x80) break
    }
    return value
  }
  while (position < bytes.length) {
    const wireType = varint() % 8
    if (wireType === wireTypes.varint) varint()
    else if (wireType === wireTypes.fixed64) position += 8
    else if (wireType === wireTypes.fixed32) position += 4
    else if (wireType === wireTypes.lengthDelimited) {
      const length = varint()
      addAll(strings, stringsIn(bytes.slice(position, position + length)))
      position += length
    } else return []
  }
  return strings
}
