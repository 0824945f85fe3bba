import type { ChainParameters } from '@quorate/bitcoin-rules/chain-parameters'
import type { HeaderFields } from '@quorate/bitcoin-rules/header'

/**
 * Bitcoin's rules for headers, implemented a second time, as simply as possible, for the auditor.
 * Nothing here calls `bitcoin-rules`, so a mistake there shows up as a difference. The exceptions of
 * test networks are omitted.
 */

/** A header with its height and parent. */
export interface LinkedHeader {
  readonly header: HeaderFields
  readonly height: number
  readonly parent: LinkedHeader | undefined
}

/** Decodes `nBits`: a three-byte mantissa, and an exponent that gives the target's length in bytes. */
export function targetOf(bits: number): bigint {
  const mantissa = BigInt(bits % 2 ** 24)
  const zeros = Math.floor(bits / 2 ** 24) - 3
  return zeros < 0 ? mantissa >> BigInt(-8 * zeros) : mantissa << BigInt(8 * zeros)
}

/** The highest bit is a sign, so that a target which begins with it takes one byte more. */
export function bitsOf(target: bigint): number {
  let bytes = 1
  while (target >> BigInt(8 * bytes - 1) > 0n) bytes += 1
  const mantissa = (target << 24n) >> BigInt(8 * bytes)
  return bytes * 2 ** 24 + Number(mantissa)
}

/** The expected number of hashes needed to meet the target. */
export function workOf(bits: number): bigint {
  return (1n << 256n) / (targetOf(bits) + 1n)
}

/** The difficulty changes with the time that the last period took, from its first block to its last. */
export function bitsAfter(parent: LinkedHeader, chain: ChainParameters): number {
  const { bits, time } = parent.header
  const { retargetInterval, targetSpacingSeconds } = chain
  if (!chain.retargets || (parent.height + 1) % retargetInterval !== 0) return bits
  const planned = BigInt(retargetInterval * targetSpacingSeconds)
  let took = BigInt(time - ancestorOf(parent, parent.height + 1 - retargetInterval).header.time)
  if (took < planned / 4n) took = planned / 4n
  if (took > planned * 4n) took = planned * 4n
  const target = (targetOf(bits) * took) / planned
  return bitsOf(target < chain.limit ? target : chain.limit)
}

/** The middle one of the last eleven times, this header's among them. */
export function medianTimeOf(last: LinkedHeader): number {
  const times: number[] = []
  for (let at: LinkedHeader | undefined = last; at && times.length < 11; at = at.parent) {
    times.push(at.header.time)
  }
  times.sort((left, right) => left - right)
  return times[Math.floor(times.length / 2)] as number
}

export function ancestorOf<Header extends LinkedHeader>(block: Header, height: number): Header {
  let at = block
  while (at.height > height) at = at.parent as Header
  return at
}

/** Why a header is invalid after this parent, in one line; undefined if it is valid. */
export function faultOfHeader(
  { time, bits, version }: HeaderFields,
  parent: LinkedHeader,
  chain: ChainParameters,
  checksDifficulty = true,
): string | undefined {
  const height = parent.height + 1
  const required = checksDifficulty ? bitsAfter(parent, chain) : bits
  if (bits !== required) return `it has nBits ${bits.toString(16)}, not ${required.toString(16)}`
  const median = medianTimeOf(parent)
  if (time <= median) return `its time ${time} is not after ${median}, the median before it`
  const { timewarpGraceSeconds: grace, retargetInterval, activation } = chain
  if (grace !== undefined && height % retargetInterval === 0 && time < parent.header.time - grace) {
    return `its time ${time} begins a period, more than ${grace} s before ${parent.header.time}`
  }
  const retired = [activation.bip34, activation.bip66, activation.bip65]
  const oldest = 1 + retired.filter((from) => height >= from).length
  if (oldest > 1 && version < oldest) return `its version is ${version}, not ${oldest} or more`
  return undefined
}
