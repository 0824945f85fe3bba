import { encodeBlock, type Transaction } from '@quorate/core/bitcoin-rules'
import { toHex } from '@quorate/core/model'
import { descriptorOf, isRanged } from '../../descriptors/descriptor.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { RpcError } from '../../rpc-error.ts'
import { blockFrom, scriptFrom, transactionFrom } from '../argument-decoding.ts'
import { difficultyOf, hexOf, targetOf } from '../block-view.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { hashesPerSecond } from './statistics.ts'

/**
 * Every six blocks advance the median time by a second, and no block may be two hours ahead of the
 * clock.
 */
const maxBlocks = 40_000
/** Yield to the event loop after this many blocks. */
const blocksInRow = 100

/** Blocks on demand. */
export const miningMethods: Methods = {
  generatetoaddress: {
    parameters: ['nblocks', 'address', 'maxtries'],
    run: async ({ node }, args) => {
      const payTo = scriptFrom(args.text('address'))
      return await generate(node, args.integer('nblocks'), payTo)
    },
  },
  generatetodescriptor: {
    parameters: ['num_blocks', 'descriptor', 'maxtries'],
    run: ({ node }, args) =>
      generate(node, args.integer('num_blocks'), payeeOf(args.text('descriptor'))),
  },
  // Bitcoin Core has dropped it, but many tests still call it.
  generate: {
    parameters: ['nblocks', 'maxtries'],
    run: ({ node, wallet }, args) =>
      generate(node, args.integer('nblocks'), wallet().keys.next(undefined).scriptPubKey),
  },
  generateblock: {
    parameters: ['output', 'transactions', 'submit'],
    run: ({ node }, args) => generateBlock(node, args),
  },
  submitblock: {
    parameters: ['hexdata', 'dummy'],
    run: ({ node }, args) => {
      const block = blockFrom(args.text('hexdata'))
      const known = node.machine.entryOf(block.id)
      if (node.machine.marks.has(block.id)) return 'duplicate-invalid'
      if (known !== undefined && node.machine.isStored(known)) return 'duplicate'
      const broken = node.submitBlock(block)
      return broken === undefined ? null : broken.core
    },
  },
  getmininginfo: {
    parameters: [],
    run: ({ node }) => {
      const { bits } = node.tip.header
      return {
        blocks: node.tip.height,
        bits: hexOf(bits),
        difficulty: difficultyOf(bits),
        target: targetOf(bits),
        networkhashps: hashesPerSecond(node.tip),
        pooledtx: node.machine.pool.size,
        chain: 'regtest',
        warnings: [],
      }
    },
  },
}

/** @returns the block hashes */
export async function generate(
  node: RegtestNode,
  count: number,
  payTo: Uint8Array,
): Promise<string[]> {
  if (!Number.isInteger(count) || count < 0 || count > maxBlocks) {
    throw new RpcError('invalidParameter', `nblocks is ${count}: it must be 0 to ${maxBlocks}`)
  }
  const ids: string[] = []
  for (let i = 0; i < count; i += 1) {
    if (i % blocksInRow === blocksInRow - 1) await new Promise(setImmediate)
    ids.push(node.mine({ payTo }).id)
  }
  return ids
}

/** The script of an address or of a descriptor. */
function payeeOf(text: string): Uint8Array {
  if (!text.includes('(')) return scriptFrom(text)
  const descriptor = descriptorOf(text)
  if (!isRanged(descriptor)) return descriptor.at(0).scriptPubKey
  throw new RpcError(
    'invalidParameter',
    'Ranged descriptor not accepted. Maybe pass through deriveaddresses first?',
  )
}

function generateBlock(node: RegtestNode, args: RpcArguments): object {
  const payTo = payeeOf(args.text('output'))
  const transactions = args.list('transactions').map((one) => wanted(node, String(one)))
  const block = node.makeBlock({ payTo, transactions })
  if (!args.flag('submit', true)) return { hash: block.id, hex: toHex(encodeBlock(block)) }
  const broken = node.submitBlock(block)
  if (broken === undefined) return { hash: block.id }
  throw new RpcError('verify', `TestBlockValidity failed: ${broken.core}`)
}

/** A transaction given by its txid in the mempool, or as hex. */
function wanted(node: RegtestNode, text: string): Transaction {
  if (text.length !== 64) return transactionFrom(text)
  const pooled = node.machine.pool.get(text)
  if (pooled !== undefined) return pooled.transaction
  throw new RpcError('invalidAddressOrKey', `Transaction ${text} not in mempool.`)
}
