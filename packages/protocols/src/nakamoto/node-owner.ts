import { lockTo, ownerOf } from '@quorate/bitcoin-rules/ownership'
import type { NodeId } from '@quorate/protocol-api'

/**
 * Coins belong to nodes. The public key in a scriptPubKey is a node id, as four little-endian bytes, and
 * the host verifies that node's signatures.
 */
const ownerBytes = 4

/** The script that locks a coin to a node. */
export function lockToNode(node: NodeId): Uint8Array {
  return lockTo(Uint8Array.of(node, node >>> 8, node >>> 16, node >>> 24))
}

/** The node that owns a scriptPubKey, or -1 if no node does. */
export function ownerNode(scriptPubKey: Uint8Array): NodeId {
  const owner = ownerOf(scriptPubKey)
  return owner === undefined ? -1 : nodeOfKey(owner)
}

/** The node with this public key, or -1 if there cannot be one. */
export function nodeOfKey(key: Uint8Array): NodeId {
  if (key.length !== ownerBytes) return -1
  const [a, b, c, d] = key as unknown as readonly [number, number, number, number]
  return (a | (b << 8) | (c << 16) | (d << 24)) >>> 0
}
