import { op } from './opcodes.ts'

/** One instruction of a script, as offsets into the script. */
export interface Instruction {
  readonly opcode: number
  /** Where the data that it pushes begins; the same as `end` if it pushes none. */
  readonly data: number
  readonly end: number
}

/** The instruction at `offset`; `undefined` if it is truncated. */
export function instructionAt(script: Uint8Array, offset: number): Instruction | undefined {
  const opcode = script[offset] as number
  const widthOfLength =
    opcode === op.PUSHDATA1 ? 1 : opcode === op.PUSHDATA2 ? 2 : opcode === op.PUSHDATA4 ? 4 : 0
  const data = offset + 1 + widthOfLength
  if (data > script.length) return undefined
  let length = opcode < op.PUSHDATA1 ? opcode : 0
  for (let i = widthOfLength; i > 0; i -= 1) length = length * 256 + (script[offset + i] as number)
  const end = data + length
  return end > script.length ? undefined : { opcode, data, end }
}

/** The instructions of a script from the first on, up to a truncated one. */
export function* instructionsOf(script: Uint8Array): Generator<Instruction> {
  for (let offset = 0; offset < script.length; ) {
    const instruction = instructionAt(script, offset)
    if (instruction === undefined) return
    yield instruction
    offset = instruction.end
  }
}

/** Whether the script only pushes data. OP_RESERVED counts as a push, although it fails when executed. */
export function isPushOnly(script: Uint8Array): boolean {
  let end = 0
  for (const instruction of instructionsOf(script)) {
    if (instruction.opcode > op[16]) return false
    end = instruction.end
  }
  return end === script.length
}

/**
 * The script without these bytes, wherever an instruction begins with them (FindAndDelete in Bitcoin
 * Core); the same object if it has none.
 */
export function withoutInstruction(script: Uint8Array, removed: Uint8Array): Uint8Array {
  const left = new Uint8Array(script.length)
  let length = 0
  let offset = 0
  while (offset < script.length) {
    if (removed.length > 0 && startsWith(script, offset, removed)) {
      offset += removed.length
      continue
    }
    const end = instructionAt(script, offset)?.end ?? script.length
    left.set(script.subarray(offset, end), length)
    length += end - offset
    offset = end
  }
  return length === script.length ? script : left.subarray(0, length)
}

function startsWith(script: Uint8Array, offset: number, bytes: Uint8Array): boolean {
  if (offset + bytes.length > script.length) return false
  return bytes.every((byte, i) => script[offset + i] === byte)
}
