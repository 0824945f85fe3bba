import { Block } from '@quorate/bitcoin-rules/block'
import { BlockHeader } from '@quorate/bitcoin-rules/header'
import { type Identifier, nullIdentifier } from '@quorate/bitcoin-rules/identifier'
import { merkleRoot } from '@quorate/bitcoin-rules/merkle'
import { unlockWith } from '@quorate/bitcoin-rules/ownership'
import { pushOf, pushOfHeight } from '@quorate/bitcoin-rules/script/pushes'
import { subsidyAt } from '@quorate/bitcoin-rules/subsidy'
import { finalSequence, nullIndex, Transaction } from '@quorate/bitcoin-rules/transaction'
import type { NodeId } from '@quorate/protocol-api'
import { lockToNode } from '../node-owner.ts'
import type { ScriptedNetwork } from './scripted-network.ts'

export interface ForgedBlock {
  readonly height: number
  readonly previous: Identifier
  readonly time: number
  readonly bits: number
  /** Transactions after the coinbase. */
  readonly transactions?: readonly Transaction[]
  /** The satoshis claimed in excess of the subsidy. */
  readonly extra?: number
  readonly miner?: NodeId
  /** Distinguishes otherwise identical blocks. */
  readonly salt?: number
}

/** Builds a block with valid proof of work and arbitrary contents. */
function forgeBlock(network: ScriptedNetwork, forged: ForgedBlock): Block {
  const { height, previous, time, bits, miner = 0, salt = 0 } = forged
  const { chain } = network.node(0).index
  const coinbase = new Transaction({
    version: 1,
    inputs: [
      {
        previousId: nullIdentifier,
        previousIndex: nullIndex,
        unlockingScript: Uint8Array.of(...pushOfHeight(height), ...pushOf(Uint8Array.of(7, salt))),
        sequence: finalSequence,
        witness: [],
      },
    ],
    outputs: [
      { value: subsidyAt(height, chain) + (forged.extra ?? 0), lockingScript: lockToNode(miner) },
    ],
    lockTime: 0,
  })
  const transactions = [coinbase, ...(forged.transactions ?? [])]
  const header = new BlockHeader({
    version: 4,
    previous,
    merkleRoot: merkleRoot(transactions.map(({ id }) => id)).root,
    time,
    bits,
    nonce: 0,
  })
  return new Block(network.work(header), transactions)
}

/** Builds a branch of empty blocks on top of a block that all nodes have. */
export function forgeBranch(
  network: ScriptedNetwork,
  parent: { readonly id: Identifier; readonly height: number; readonly header: BlockHeader },
  blocks: readonly Partial<ForgedBlock>[],
): Block[] {
  const branch: Block[] = []
  let previous = parent.id
  let { time, bits } = parent.header
  for (const [i, overrides] of blocks.entries()) {
    time += 10
    const block = forgeBlock(network, {
      height: parent.height + 1 + i,
      previous,
      time,
      bits,
      ...overrides,
    })
    branch.push(block)
    previous = block.id
    bits = block.header.bits
  }
  return branch
}

/** Builds a payment signed by its owner. */
export function forgePayment(
  network: ScriptedNetwork,
  owner: NodeId,
  spends: readonly { readonly id: Identifier; readonly index: number }[],
  pays: readonly { readonly to: NodeId; readonly value: number }[],
): Transaction {
  const fields = (scriptSig: Uint8Array) => ({
    version: 1,
    inputs: spends.map(({ id, index }) => ({
      previousId: id,
      previousIndex: index,
      unlockingScript: scriptSig,
      sequence: finalSequence,
      witness: [],
    })),
    outputs: pays.map(({ to, value }) => ({ value, lockingScript: lockToNode(to) })),
    lockTime: 0,
  })
  const { signatureDigest } = new Transaction(fields(new Uint8Array(0)))
  return new Transaction(fields(unlockWith(network.signatures.sign(owner, signatureDigest))))
}
