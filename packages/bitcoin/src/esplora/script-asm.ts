import { instructionsOf, op } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'

const otherNames: { readonly [name: string]: string } = {
  0: '0',
  '1NEGATE': 'PUSHNUM_NEG1',
  CHECKLOCKTIMEVERIFY: 'CLTV',
  CHECKSEQUENCEVERIFY: 'CSV',
}

const names: ReadonlyMap<number, string> = new Map(
  Object.entries(op).map(([name, code]) => [
    code,
    otherNames[name] ?? (/^\d+$/.test(name) ? `PUSHNUM_${name}` : name),
  ]),
)

/** Disassembles a script in Esplora's notation, which is rust-bitcoin's and not Bitcoin Core's. */
export function scriptAsm(script: Uint8Array): string {
  const words: string[] = []
  let read = 0
  for (const { opcode, data, end } of instructionsOf(script)) {
    const isShortPush = opcode > 0 && opcode < op.PUSHDATA1
    words.push(
      `OP_${isShortPush ? `PUSHBYTES_${opcode}` : (names.get(opcode) ?? `RETURN_${opcode}`)}`,
    )
    if (end > data) words.push(toHex(script.subarray(data, end)))
    read = end
  }
  if (read < script.length) words.push('<push past end>')
  return words.join(' ')
}
