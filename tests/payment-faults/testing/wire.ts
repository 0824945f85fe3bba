/** As much of Bitcoin's wire format as the judge's peer needs. */

import { hash } from 'node:crypto'

function doubleHash(bytes: Buffer): Buffer {
  return hash('sha256', hash('sha256', bytes, 'buffer'), 'buffer')
}

/** A little-endian integer. */
export function integer(value: number, length: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64LE(BigInt(value))
  return bytes.subarray(0, length)
}

/** Bytes after their length, which must be below 253. */
export function withLength(bytes: Buffer): Buffer {
  return Buffer.concat([integer(bytes.length, 1), bytes])
}

/** Items after their number, which must be below 253. */
export function listOf(items: readonly Buffer[]): Buffer {
  return Buffer.concat([integer(items.length, 1), ...items])
}

export function frameOf(command: string, payload: Buffer): Buffer {
  const checksum = doubleHash(payload).subarray(0, 4)
  const name = Buffer.from(`fast${command.padEnd(12, '\0')}`)
  return Buffer.concat([name, integer(payload.length, 4), checksum, payload])
}

export interface Block {
  readonly hash: Buffer
  readonly header: Buffer
  readonly bytes: Buffer
}

/** Mines a block at the lowest difficulty, whose only transaction pays 50 coins to a script. */
export function mineBlock(
  parent: Buffer,
  timeSeconds: number,
  coinbaseScript: Buffer,
  payTo: Buffer,
  version = 4,
): Block {
  const input = [Buffer.alloc(32), integer(-1, 4), withLength(coinbaseScript), integer(-1, 4)]
  const output = [integer(50e8, 8), withLength(payTo)]
  const coinbase = Buffer.concat([
    integer(1, 4),
    listOf([Buffer.concat(input)]),
    listOf([Buffer.concat(output)]),
    integer(0, 4),
  ])
  const fields = [integer(version, 4), parent, doubleHash(coinbase), integer(timeSeconds, 4)]
  for (let nonce = 0; ; nonce += 1) {
    const header = Buffer.concat([...fields, integer(0x207fffff, 4), integer(nonce, 4)])
    const blockHash = doubleHash(header)
    if (blockHash.readUInt8(31) < 0x7f)
      return { hash: blockHash, header, bytes: Buffer.concat([header, listOf([coinbase])]) }
  }
}
