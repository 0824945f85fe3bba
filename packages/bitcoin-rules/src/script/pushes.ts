import { op } from './opcodes.ts'
import { encodeNumber } from './script-number.ts'

const maxPushBytes = 0xffff

/** The script that pushes these bytes, with the shortest encoding except for single small numbers. */
export function pushOf(bytes: Uint8Array): Uint8Array {
  const { length } = bytes
  if (length > maxPushBytes) {
    throw new RangeError(`a push of ${length} bytes: at most ${maxPushBytes} fit`)
  }
  const prefix =
    length < op.PUSHDATA1
      ? [length]
      : length <= 0xff
        ? [op.PUSHDATA1, length]
        : [op.PUSHDATA2, length & 0xff, length >>> 8]
  const script = new Uint8Array(prefix.length + length)
  script.set(prefix)
  script.set(bytes, prefix.length)
  return script
}

/** The script that pushes a natural number, such as the height at the start of a coinbase (BIP34). */
export function pushOfHeight(height: number): Uint8Array {
  if (height === 0) return Uint8Array.of(op[0])
  if (height <= 16) return Uint8Array.of(op[1] + height - 1)
  return pushOf(encodeNumber(height))
}

/** Whether this is the shortest push of these bytes (MINIMALDATA in BIP62). */
export function isShortestPush(opcode: number, data: Uint8Array): boolean {
  const { length } = data
  const [first = 0] = data
  if (length === 1 && ((first >= 1 && first <= 16) || first === 0x81)) return false
  if (length < op.PUSHDATA1) return opcode === length
  if (length <= 0xff) return opcode === op.PUSHDATA1
  return length > 0xffff || opcode === op.PUSHDATA2
}
