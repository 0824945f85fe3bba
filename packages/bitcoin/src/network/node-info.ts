/**
 * `nodeinfo`, the one message that a private network adds to Bitcoin's. Each side sends it first after `verack`, and
 * then repeats it as a heartbeat. All private networks share one magic, because a joiner does not know its network yet.
 */

import { createHmac } from 'node:crypto'
import {
  type Block,
  decodeBlock,
  encodeBlock,
  hashOf,
  type Identifier,
  WireReader,
} from '@quorate/bitcoin-rules'
import { DecodeError } from '@quorate/protocol-api'
import type { Frame } from '../p2p/frames.ts'
import { countedBytes, int32Bytes, int64Bytes } from '../wire-bytes.ts'
import { decodeName } from './miner-name.ts'

export interface NodeInfo {
  readonly genesis: Block
  readonly name: string
  /** The port at which the sender listens, on the address that this connection comes from; 0 if there is none. */
  readonly port: number
  /** See `proveSide`. */
  readonly sideProof: Identifier
  readonly timeSeconds: number
  /** Whether the sender has finished its own first download. */
  readonly hasChain: boolean
  readonly tip: Identifier
  readonly height: number
  // Nodes of release 0.8 neither send nor read the remaining fields.
  /** Whether the sender has no slot for the receiver. If it frees one, it says so in its next `nodeinfo`. */
  readonly lacksSlot?: boolean | undefined
  readonly peerCount?: number | undefined
}

/** This leaves room for later releases to append fields. */
const maxBytes = 2_000

export function encodeNodeInfo(info: NodeInfo): Frame {
  const payload = Buffer.concat([
    countedBytes(encodeBlock(info.genesis)),
    countedBytes(Buffer.from(info.name)),
    Uint8Array.of(info.port & 0xff, info.port >>> 8),
    hashOf(info.sideProof),
    int64Bytes(info.timeSeconds),
    Uint8Array.of(Number(info.hasChain)),
    hashOf(info.tip),
    int32Bytes(info.height),
    Uint8Array.from(info.peerCount === undefined ? [] : [Number(info.lacksSlot), info.peerCount]),
  ])
  return { command: 'nodeinfo', payload }
}

/** @throws DecodeError */
export function decodeNodeInfo(payload: Uint8Array): NodeInfo {
  if (payload.length > maxBytes) throw new DecodeError(`a nodeinfo of ${payload.length} bytes`)
  const reader = new WireReader(payload)
  return {
    genesis: decodeBlock(reader.counted()),
    name: decodeName(reader.counted()),
    port: reader.uint16(),
    sideProof: reader.identifier(),
    timeSeconds: reader.int64(),
    hasChain: reader.uint8() !== 0,
    tip: reader.identifier(),
    height: reader.uint32(),
    ...(reader.left > 0 && { lacksSlot: reader.uint8() !== 0, peerCount: reader.uint8() }),
  }
}

/** Shows that the sender is on a side of a partition. It depends on both nodes' nonces, so that a stranger cannot echo it. */
export function proveSide(
  side: string | undefined,
  senderNonce: Uint8Array,
  receiverNonce: Uint8Array,
): Identifier {
  return createHmac('sha256', `side ${side ?? ''}`)
    .update(senderNonce)
    .update(receiverNonce)
    .digest('hex')
}
