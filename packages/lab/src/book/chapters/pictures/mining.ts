import {
  BlockHeader,
  encodeCompact,
  identifierAt,
  meetsTarget,
  merkleRoot,
} from '@quorate/bitcoin-rules'
import { doubleSha256 } from '@quorate/protocol-api'
import { useEffect, useState } from 'preact/hooks'

/** Far slower than the browser could go, so that the reader sees the search. */
const triesPerFrame = 100

/** A Bitcoin header over payments that are plain text, with a target of so many leading zeros. */
export function headerOf(
  previous: string,
  payments: readonly string[],
  zeros: number,
  nonce = 0,
): BlockHeader {
  const leaves = payments.map((payment) =>
    identifierAt(doubleSha256(new TextEncoder().encode(payment)), 0),
  )
  const bits = encodeCompact((1n << BigInt(256 - 4 * zeros)) - 1n)
  return new BlockHeader({
    version: 1,
    previous,
    merkleRoot: merkleRoot(leaves).root,
    time: 0,
    bits,
    nonce,
  })
}

export function isMined({ id, bits }: BlockHeader): boolean {
  return meetsTarget(id, bits)
}

/** Tries the following nonces in turn, and stops at the first that meets the target. */
export function mine(start: BlockHeader, maxTries = Number.POSITIVE_INFINITY): BlockHeader {
  let header = start
  for (let tries = 0; tries < maxTries && !isMined(header); tries += 1)
    header = new BlockHeader({ ...header, nonce: header.nonce + 1 })
  return header
}

/**
 * Mines a header while the figure is on screen, a few tries in each frame.
 * @returns whether it is mining, and a function that starts or stops it
 */
export function useMining(
  header: BlockHeader,
  setNonce: (nonce: number) => void,
  isVisible: boolean,
) {
  const [isWanted, setWanted] = useState(false)
  const isDone = isMined(header)
  useEffect(() => {
    if (isDone) setWanted(false)
    if (isDone || !isWanted || !isVisible) return undefined
    const frame = requestAnimationFrame(() => setNonce(mine(header, triesPerFrame).nonce))
    return () => cancelAnimationFrame(frame)
  }, [header, setNonce, isDone, isWanted, isVisible])
  return [isWanted && !isDone, setWanted] as const
}
