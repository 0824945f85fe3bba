import { type Block, decodeCompact } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import type { RegtestNode } from '../node/regtest-node.ts'

/** A header as `getblockheader` shows it. */
export function headerView(node: RegtestNode, entry: BlockEntry): object {
  const { header, height } = entry
  const isActive = node.blockAt(height) === entry
  return {
    hash: entry.id,
    confirmations: isActive ? node.tip.height - height + 1 : -1,
    height,
    version: header.version,
    versionHex: hexOf(header.version),
    merkleroot: header.merkleRoot,
    time: header.time,
    mediantime: entry.medianTime,
    nonce: header.nonce,
    ...difficultyView(header.bits),
    chainwork: entry.chainWork.toString(16).padStart(64, '0'),
    nTx: node.machine.bodyOf(entry)?.transactions.length ?? 0,
    previousblockhash: entry.parent?.id,
    nextblockhash: isActive ? node.blockAt(height + 1)?.id : undefined,
  }
}

export function difficultyView(bits: number): object {
  return { bits: hexOf(bits), target: targetOf(bits), difficulty: difficultyOf(bits) }
}

export function tipView({ tip }: RegtestNode): object {
  return { hash: tip.id, height: tip.height }
}

export function sizesOf(block: Block): object {
  return { strippedsize: block.strippedSize, size: block.size, weight: block.weight }
}

export function hexOf(number: number): string {
  return (number >>> 0).toString(16).padStart(8, '0')
}

export function targetOf(bits: number): string {
  return decodeCompact(bits).value.toString(16).padStart(64, '0')
}

/** The difficulty, as a multiple of Bitcoin's minimum. */
export function difficultyOf(bits: number): number {
  const exponent = bits >>> 24
  const mantissa = bits & 0xff_ffff
  // With 16 digits, as Bitcoin Core writes it.
  return Number(((0xffff / mantissa) * 256 ** (29 - exponent)).toPrecision(16))
}
