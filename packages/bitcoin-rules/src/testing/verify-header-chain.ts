import type { ChainParameters } from '../chain-parameters.ts'
import {
  HeaderChainCheck,
  type HeaderChainStart,
  type HeaderChainVerdict,
} from '../header-chain.ts'

/**
 * Verifies consecutive headers, 80 bytes each without anything between: their links, work, difficulty
 * and times.
 * @param nowSeconds the observer's clock; infinity to accept any future
 * @throws RangeError if the bytes are not a whole number of headers
 */
export function verifyHeaderChain(
  headers: Uint8Array,
  start: HeaderChainStart,
  parameters: ChainParameters,
  nowSeconds: number,
): HeaderChainVerdict {
  const check = new HeaderChainCheck(headers, start, parameters, nowSeconds)
  check.advance(check.count)
  return check.verdict
}
