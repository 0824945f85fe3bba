/** A private network's genesis block identifies it, and commits to its one parameter. */

import { randomBytes } from 'node:crypto'
import {
  type Block,
  checkTargetRange,
  encodeBlock,
  encodeCompact,
  fast,
  type HeaderFields,
  meetsTarget,
} from '@quorate/bitcoin-rules'
import { genesisBlock } from '@quorate/bitcoin-rules/chain-parameters'
import { equalBytes } from '@quorate/protocol-api'

export const defaultSpacingSeconds = fast.targetSpacingSeconds
/** Bitcoin's own. The first blocks then take a minute or two to mine, even unthrottled. */
const maxSpacingSeconds = 600
const headlineForm = /Quorate targetSpacingSeconds=([1-9]\d*) [\da-f]{32}$/

/** @throws RangeError */
export function checkSpacing(seconds: number): void {
  if (!Number.isInteger(seconds) || seconds < 1 || seconds > maxSpacingSeconds)
    throw new RangeError(
      `targetSpacingSeconds is ${seconds}: it must be a whole number from 1 to ${maxSpacingSeconds}`,
    )
}

/**
 * A new genesis block, which still lacks its proof of work.
 * @param hashesPerBlock the first difficulty
 */
export function draftGenesis(spacingSeconds: number, hashesPerBlock: number, time: number): Block {
  checkSpacing(spacingSeconds)
  const target = (1n << 256n) / BigInt(hashesPerBlock) - 1n
  // Two networks that are created in the same second must differ.
  const headline = `Quorate targetSpacingSeconds=${spacingSeconds} ${randomBytes(16).toString('hex')}`
  return withHeadline(headline, { time, bits: encodeCompact(target), nonce: 0 })
}

/** The target spacing that a block commits to, or undefined if it is not a private network's genesis block. */
export function spacingOf(block: Block): number | undefined {
  const { header, transactions } = block
  const script = Buffer.from(transactions[0]?.inputs[0]?.unlockingScript ?? [])
  const [headline, digits] = headlineForm.exec(script.toString('latin1')) ?? []
  const isValid =
    headline !== undefined &&
    Number(digits) <= maxSpacingSeconds &&
    equalBytes(encodeBlock(withHeadline(headline, header)), encodeBlock(block)) &&
    checkTargetRange(header.bits, fast.limit) === undefined &&
    meetsTarget(header.id, header.bits)
  return isValid ? Number(digits) : undefined
}

function withHeadline(
  headline: string,
  { time, bits, nonce }: Pick<HeaderFields, 'time' | 'bits' | 'nonce'>,
): Block {
  return genesisBlock(headline, new Uint8Array(33), time, bits, nonce)
}
