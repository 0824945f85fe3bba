import { decodeNumber, instructionsOf, op } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'

/** Data of up to this many bytes is shown as a number. */
const numberBytes = 4

export const sighashNames: { readonly [hashType: number]: string } = {
  1: 'ALL',
  2: 'NONE',
  3: 'SINGLE',
  129: 'ALL|ANYONECANPAY',
  130: 'NONE|ANYONECANPAY',
  131: 'SINGLE|ANYONECANPAY',
}

/** Small numbers are shown as such, all other instructions by their names. */
const names: ReadonlyMap<number, string> = new Map(
  Object.entries(op).map(([name, code]) => {
    if (name === '1NEGATE') return [code, '-1']
    return [code, /^\d+$/.test(name) ? name : `OP_${name}`]
  }),
)

/**
 * Disassembles a script, as in Bitcoin Core's `asm` field.
 * @param isScriptSig whether to decode the sighash type of signatures
 */
export function scriptText(script: Uint8Array, isScriptSig = false): string {
  const words: string[] = []
  let end = 0
  for (const instruction of instructionsOf(script)) {
    end = instruction.end
    const { opcode } = instruction
    const data = script.subarray(instruction.data, instruction.end)
    if (opcode > 0 && opcode <= op.PUSHDATA4) words.push(dataText(data, isScriptSig))
    else words.push(names.get(opcode) ?? 'OP_UNKNOWN')
  }
  if (end < script.length) words.push('[error]')
  return words.join(' ')
}

function dataText(data: Uint8Array, isScriptSig: boolean): string {
  if (data.length <= numberBytes) return String(decodeNumber(data, false))
  const hashType = isScriptSig && isSignature(data) ? sighashNames[data.at(-1) ?? 0] : undefined
  return hashType === undefined ? toHex(data) : `${toHex(data.subarray(0, -1))}[${hashType}]`
}

/** Whether the data has the shape of a DER signature followed by a sighash type. */
function isSignature(data: Uint8Array): boolean {
  return data.length >= 9 && data.length <= 73 && data[0] === 0x30 && data[1] === data.length - 3
}
