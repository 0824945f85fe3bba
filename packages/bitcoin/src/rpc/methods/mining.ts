import {
  type Block,
  checkBlock,
  encodeBlock,
  type RuleViolation,
  regtest,
  type Transaction,
} from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import { BlockEntry } from '@quorate/protocols/nakamoto'
import { descriptorOf, isRanged } from '../../descriptors/descriptor.ts'
import {
  submitHeader,
  testBlockValidity,
  withWitnessReservedValue,
} from '../../node/block-validation.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount } from '../amount.ts'
import { blockFrom, headerFrom, scriptFrom, transactionFrom } from '../argument-decoding.ts'
import { difficultyView } from '../block-view.ts'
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
const defaultMaxTries = 1_000_000

/** Blocks on demand. */
export const miningMethods: Methods = {
  generatetoaddress: {
    parameters: ['nblocks: number', 'address: string', 'maxtries?: number'],
    run: ({ node }, args) => {
      const payTo = scriptFrom(args.text('address'), 'Error: Invalid address')
      return generate(node, args.integer('nblocks'), payTo, maxTriesFrom(args))
    },
  },
  generatetodescriptor: {
    parameters: ['num_blocks: number', 'descriptor: string', 'maxtries?: number'],
    run: ({ node }, args) =>
      generate(
        node,
        args.integer('num_blocks'),
        payeeOf(args.text('descriptor')),
        maxTriesFrom(args),
      ),
  },
  // Bitcoin Core has dropped it, but many tests still call it.
  generate: {
    parameters: ['nblocks: number', 'maxtries?: number'],
    run: ({ node, wallet }, args) =>
      generate(
        node,
        args.integer('nblocks'),
        wallet().keys.next(undefined).scriptPubKey,
        maxTriesFrom(args),
      ),
  },
  generateblock: {
    parameters: ['output: string', 'transactions: array', 'submit?: bool'],
    run: ({ node }, args) => generateBlock(node, args),
  },
  submitblock: {
    parameters: ['hexdata: string', 'dummy?: string'],
    run: ({ node }, args) => submit(node, blockFrom(args.text('hexdata'))),
  },
  submitheader: {
    parameters: ['hexdata: string'],
    run: ({ node: { machine, host } }, args) => {
      const header = headerFrom(args.text('hexdata'))
      if (!machine.isKnown(header.previous) && !machine.marks.has(header.previous))
        throw new RpcError('verify', `Must submit previous header (${header.previous}) first`)
      const verdict = host.step(() => submitHeader(machine, header))
      if (verdict instanceof BlockEntry) return null
      throw new RpcError('verify', verdict.core)
    },
  },
  getmininginfo: {
    parameters: [],
    run: ({ node, features }) => {
      const nextBits = node.machine.requiredBits(node.tip, node.machine.candidateTime(node.tip))
      return {
        blocks: node.tip.height,
        ...difficultyView(node.tip.header.bits),
        networkhashps: hashesPerSecond(node.tip),
        pooledtx: node.machine.pool.size,
        blockmintxfee: new Amount(node.machine.mempool.policy.blockMinFeeRate),
        chain: 'regtest',
        next: { height: node.tip.height + 1, ...difficultyView(nextBits) },
        warnings: features.warningLists ? [] : '',
      }
    },
  },
}

/**
 * @param maxTries mining ends early after this many nonces have failed
 * @returns the block hashes
 */
export async function generate(
  node: RegtestNode,
  count: number,
  payTo: Uint8Array,
  maxTries = defaultMaxTries,
): Promise<string[]> {
  if (!Number.isInteger(count) || count < 0 || count > maxBlocks) {
    throw new RpcError('invalidParameter', `nblocks is ${count}: it must be 0 to ${maxBlocks}`)
  }
  const ids: string[] = []
  let tries = 0
  for (let i = 0; i < count; i += 1) {
    if (i % blocksInRow === blocksInRow - 1) await new Promise(setImmediate)
    const block = node.makeBlock({ payTo })
    tries += block.header.nonce
    if (tries >= maxTries) break
    ids.push(submitMined(node, block))
  }
  return ids
}

function maxTriesFrom(args: RpcArguments): number {
  return args.integer('maxtries', defaultMaxTries)
}

/** @returns the block's hash */
function submitMined(node: RegtestNode, block: Block): string {
  checkValidity(node.submitBlock(block))
  return block.id
}

function checkValidity(broken: RuleViolation | undefined): void {
  if (broken === undefined) return
  const { spender } = broken
  const details = spender ? `, CheckTxInputs: inputs missing/spent in transaction ${spender}` : ''
  throw new RpcError('verify', `TestBlockValidity failed: ${broken.core}${details}`)
}

/** The script of an address or of a descriptor. */
function payeeOf(text: string): Uint8Array {
  if (!text.includes('(')) return scriptFrom(text, 'Error: Invalid address or descriptor')
  const descriptor = descriptorOf(text)
  if (!isRanged(descriptor)) return descriptor.at(0).scriptPubKey
  throw new RpcError(
    'invalidParameter',
    'Ranged descriptor not accepted. Maybe pass through deriveaddresses first?',
  )
}

function generateBlock(node: RegtestNode, args: RpcArguments): object {
  const payTo = payeeOf(args.text('output'))
  const transactions = args.texts('transactions').map((one) => wanted(node, one))
  const block = node.makeBlock({ payTo, transactions })
  checkValidity(testBlockValidity(node.machine, block))
  if (args.flag('submit', true)) return { hash: submitMined(node, block) }
  return { hash: block.id, hex: toHex(encodeBlock(block)) }
}

/** @returns the result that BIP22 defines: null if the block was connected, or else a reason */
function submit(node: RegtestNode, given: Block): string | null {
  const { machine } = node
  const block = withWitnessReservedValue(machine, given)
  // Like Bitcoin Core, check a block by itself before its header is stored, and remember no failure.
  const malformed = checkBlock(block, regtest)
  if (malformed !== undefined) return malformed.core
  const isDuplicate = machine.blockOf(block.id) !== undefined
  const broken = node.submitBlock(block)
  if (broken !== undefined) return broken.core
  if (isDuplicate) return 'duplicate'
  return machine.isActive(machine.entry(block.id)) ? null : 'inconclusive'
}

/** A transaction given by its txid in the mempool, or as hex. */
function wanted(node: RegtestNode, text: string): Transaction {
  if (text.length !== 64) return transactionFrom(text)
  const pooled = node.machine.pool.get(text)
  if (pooled !== undefined) return pooled.transaction
  throw new RpcError('invalidAddressOrKey', `Transaction ${text} not in mempool.`)
}
