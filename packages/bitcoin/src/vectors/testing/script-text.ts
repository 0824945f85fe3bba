import { encodeNumber, op, pushOf } from '@quorate/bitcoin-rules/script'

/**
 * Parses Bitcoin Core's script notation: opcode names with or without OP_, numbers, 'text' to push, and raw
 * bytes after 0x.
 */
export function scriptOf(text: string): Uint8Array {
  return Buffer.concat(text.split(' ').filter(Boolean).map(partOf))
}

function partOf(word: string): Uint8Array {
  if (/^-?\d+$/.test(word)) return numberOf(Number(word))
  if (word.startsWith('0x')) return Buffer.from(word.slice(2), 'hex')
  if (word.startsWith("'")) return pushOf(Buffer.from(word.slice(1, -1)))
  const opcode: number | undefined = (op as Record<string, number>)[word.replace(/^OP_/, '')]
  if (opcode === undefined) throw new Error(`no instruction is called ${word}`)
  return Uint8Array.of(opcode)
}

function numberOf(value: number): Uint8Array {
  if (value === 0) return Uint8Array.of(op[0])
  if (value >= -1 && value <= 16) return Uint8Array.of(op[1] + value - 1)
  return pushOf(encodeNumber(value))
}
