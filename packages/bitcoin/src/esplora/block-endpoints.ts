import { type Block, encodeBlock, encodeHeader } from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { HttpError } from '../http/http-server.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { difficultyOf } from '../rpc/block-view.ts'
import { type Endpoints, hashIn, notFound, numberIn } from './endpoint.ts'
import { transactionsPerPage, transactionView } from './transaction-view.ts'

const blocksPerPage = 10

export const blockEndpoints: Endpoints = {
  'GET blocks/tip/hash': ({ node }) => node.tip.id,
  'GET blocks/tip/height': ({ node }) => String(node.tip.height),
  'GET blocks': ({ node }) => pageOfBlocks(node, node.tip),
  'GET blocks/:height': ({ node }, height) => pageOfBlocks(node, entryAt(node, height)),
  'GET block-height/:height': ({ node }, height) => entryAt(node, height).id,
  'GET block/:hash': ({ node }, hash) =>
    blockView(node, node.machine.entry(blockIn(node, hash).id)),
  'GET block/:hash/header': ({ node }, hash) => toHex(encodeHeader(blockIn(node, hash).header)),
  'GET block/:hash/raw': ({ node }, hash) => encodeBlock(blockIn(node, hash)),
  'GET block/:hash/status': ({ node }, hash) => {
    const entry = node.machine.entryOf(hashIn(hash))
    if (entry === undefined || !node.machine.isActive(entry))
      return { in_best_chain: false, height: null, next_best: null }
    const { height } = entry
    return { in_best_chain: true, height, next_best: node.blockAt(height + 1)?.id ?? null }
  },
  'GET block/:hash/txids': ({ node }, hash) => blockIn(node, hash).transactions.map(({ id }) => id),
  'GET block/:hash/txid/:index': ({ node }, hash, index) =>
    blockIn(node, hash).transactions[numberIn(index)]?.id ?? notFound('tx index out of range'),
  'GET block/:hash/txs': ({ node }, hash) => pageOfTransactions(node, blockIn(node, hash), 0),
  'GET block/:hash/txs/:start': ({ node }, hash, start) =>
    pageOfTransactions(node, blockIn(node, hash), numberIn(start)),
}

function entryAt(node: RegtestNode, height: string): BlockEntry {
  return node.blockAt(numberIn(height)) ?? notFound('Block not found')
}

function blockIn({ machine }: RegtestNode, hash: string): Block {
  const entry = machine.entryOf(hashIn(hash))
  return (entry && machine.bodyOf(entry)) ?? notFound('Block not found')
}

function pageOfBlocks(node: RegtestNode, newest: BlockEntry): object[] {
  const length = Math.min(blocksPerPage, newest.height + 1)
  return Array.from({ length }, (_, i) => blockView(node, newest.ancestor(newest.height - i)))
}

function pageOfTransactions(node: RegtestNode, { transactions }: Block, start: number): object[] {
  if (start >= transactions.length) notFound('start index out of range')
  if (start % transactionsPerPage !== 0)
    throw new HttpError(400, `start index must be a multiple of ${transactionsPerPage}`)
  const page = transactions.slice(start, start + transactionsPerPage)
  return page.map((transaction) => transactionView(node, transaction))
}

function blockView({ machine }: RegtestNode, entry: BlockEntry): object {
  const { header, transactions, size, weight } = machine.bodyOf(entry) as Block
  return {
    id: entry.id,
    height: entry.height,
    version: header.version,
    timestamp: header.time,
    tx_count: transactions.length,
    size,
    weight,
    merkle_root: header.merkleRoot,
    previousblockhash: entry.parent?.id ?? null,
    mediantime: entry.medianTime,
    nonce: header.nonce,
    bits: header.bits,
    difficulty: difficultyOf(header.bits),
  }
}
