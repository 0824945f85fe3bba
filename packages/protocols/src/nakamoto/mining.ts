/**
 * Block assembly. The miner tells the host to start mining (`mineOn` in `nakamoto.ts`). The host calls
 * `template` when it needs the candidate block, and `mined` when it has found the proof of work.
 */

import { Block, witnessRootOf } from '@quorate/bitcoin-rules/block'
import { BlockHeader, decodeHeader, encodeHeader } from '@quorate/bitcoin-rules/header'
import { nullIdentifier } from '@quorate/bitcoin-rules/identifier'
import { merkleRoot } from '@quorate/bitcoin-rules/merkle'
import { pushOf, pushOfHeight } from '@quorate/bitcoin-rules/script/pushes'
import { finalSequence, nullIndex, Transaction } from '@quorate/bitcoin-rules/transaction'
import { commitmentScript, witnessCommitment } from '@quorate/bitcoin-rules/witness-commitment'
import { digestBytes } from '@quorate/primitives/sha256'
import type { BlockEntry } from './block-index.ts'
import type { Nakamoto } from './nakamoto.ts'
import { lockToNode } from './node-owner.ts'

/** Signals for no new soft fork (BIP9), and is high enough for all old ones. */
const blockVersion = 0x2000_0000
const twoTo32 = 0x1_0000_0000

/** Options for the next block. */
export interface BlockOrder {
  /** The scriptPubKey that receives the reward (default: this node's). */
  readonly payTo?: Uint8Array
  /**
   * These transactions, in this order, with their fees unclaimed (default: the mempool's highest fee
   * rates).
   */
  readonly transactions?: readonly Transaction[]
  /** The block to build on (default: the tip). */
  readonly parent?: BlockEntry
}

/** Schedules a refresh of the candidate block, which lacks the newest transactions. */
export function mempoolGrew(node: Nakamoto): void {
  if (node.candidate === undefined || node.refreshDue) return
  node.refreshDue = true
  node.host.setTimer('refresh', Math.round(node.parameters.templateRefreshMs * 1_000))
}

export function refreshCandidate(node: Nakamoto): void {
  node.refreshDue = false
  node.mineOn(node.tip)
}

/**
 * Makes the block after `parent` with these transactions the candidate.
 * @param fees what the transactions leave to the miner, in satoshis
 * @param payTo the script that gets the reward, if it is not this node's
 * @returns the header that the host works on
 */
export function assemble(
  node: Nakamoto,
  parent: BlockEntry,
  chosen: readonly Transaction[],
  fees: number,
  payTo?: Uint8Array,
): Uint8Array {
  const coinbase = node.coinbase(parent.height + 1, fees, payTo)
  const isCommitted = node.commitsToWitnesses(parent, chosen)
  const transactions = [isCommitted ? committing(coinbase, chosen) : coinbase, ...chosen]
  const time = node.candidateTime(parent)
  const header = new BlockHeader({
    version: blockVersion,
    previous: parent.id,
    merkleRoot: merkleRoot(transactions.map(({ id }) => id)).root,
    time,
    bits: node.requiredBits(parent, time),
    nonce: 0,
  })
  node.candidate = new Block(header, transactions)
  return encodeHeader(header)
}

/** The candidate, with the work that was found for it. */
export function foundBlock(node: Nakamoto, bytes: Uint8Array): Block | undefined {
  const header = decodeHeader(bytes)
  const { candidate } = node
  // The work may be for an earlier candidate.
  if (candidate === undefined || candidate.header.merkleRoot !== header.merkleRoot) return undefined
  return new Block(header, candidate.transactions)
}

/**
 * Builds the coinbase, which pays the miner. The extra nonce makes it unique, even among those that one
 * node builds in the same second.
 * @param value in satoshis
 */
export function coinbaseOf(
  node: Nakamoto,
  height: number,
  value: number,
  payTo?: Uint8Array,
): Transaction {
  const { self } = node.host
  const extraNonce = Math.floor(node.host.random() * twoTo32)
  const mark = new Uint8Array(8)
  const view = new DataView(mark.buffer)
  view.setUint32(0, self, true)
  view.setUint32(4, extraNonce, true)
  return new Transaction({
    version: 1,
    inputs: [
      {
        previousId: nullIdentifier,
        previousIndex: nullIndex,
        unlockingScript: Uint8Array.of(...pushOfHeight(height), ...pushOf(mark)),
        sequence: finalSequence,
        witness: [],
      },
    ],
    outputs: [{ value, lockingScript: payTo ?? lockToNode(self) }],
    lockTime: 0,
  })
}

/** The witness reserved value, which future soft forks may give a meaning (BIP141). */
const reservedValue = new Uint8Array(digestBytes)

/**
 * Adds the witness commitment to a coinbase. As in Bitcoin Core, every block of a real chain gets one,
 * whether or not it has witnesses.
 */
function committing(coinbase: Transaction, others: readonly Transaction[]): Transaction {
  const root = witnessRootOf([coinbase, ...others])
  const commitment = commitmentScript(witnessCommitment({ witnessRoot: root }, reservedValue))
  const { version, inputs, outputs, lockTime } = coinbase
  return new Transaction({
    version,
    inputs: inputs.map((input) => ({ ...input, witness: [reservedValue] })),
    outputs: [...outputs, { value: 0, lockingScript: commitment }],
    lockTime,
  })
}
