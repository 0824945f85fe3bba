import { decodeBlock, pushOfHeight } from '@quorate/bitcoin-rules'
import { DecodeError, equalBytes } from '@quorate/protocol-api'

const opcode1 = 0x51
/** Enough for 160 years of blocks. Early blocks push their difficulty here, which takes four bytes. */
const maxPushBytes = 3

/** The height that a block gives for itself, at the beginning of its coinbase (BIP34); undefined if it gives none. */
export function coinbaseHeightOf(bytes: Uint8Array): number | undefined {
  const script = coinbaseScriptOf(bytes)
  const [first = 0] = script
  if (first >= opcode1 && first < opcode1 + 16) return first - opcode1 + 1
  if (first === 0 || first > maxPushBytes) return undefined
  const height = script.slice(1, 1 + first).reduceRight((sum, byte) => sum * 256 + byte, 0)
  const push = pushOfHeight(height)
  return equalBytes(push, script.slice(0, push.length)) ? height : undefined
}

function coinbaseScriptOf(bytes: Uint8Array): Uint8Array {
  try {
    return decodeBlock(bytes).transactions[0]?.inputs[0]?.unlockingScript ?? new Uint8Array(0)
  } catch (error) {
    if (error instanceof DecodeError) return new Uint8Array(0)
    throw error
  }
}
