import {
  type Block,
  encodeTransaction,
  merkleBranch,
  type Outpoint,
  outpointOf,
  type Transaction,
} from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import type { ConfirmedTransaction } from '../node/history.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { encodeProof } from '../rpc/merkle-proof.ts'
import { type Endpoints, hashIn, notFound, numberIn } from './endpoint.ts'
import { statusView, transactionView } from './transaction-view.ts'

export const transactionEndpoints: Endpoints = {
  'GET tx/:txid': ({ node }, id) => transactionView(node, transactionIn(node, id)),
  'GET tx/:txid/status': ({ node }, id) => statusView(node, hashIn(id)),
  'GET tx/:txid/hex': ({ node }, id) => toHex(encodeTransaction(transactionIn(node, id))),
  'GET tx/:txid/raw': ({ node }, id) => encodeTransaction(transactionIn(node, id)),
  'GET tx/:txid/merkle-proof': ({ node }, id) => {
    const { block, position } = confirmedIn(node, id)
    const ids = (node.machine.bodyOf(block) as Block).transactions.map((one) => one.id)
    return { block_height: block.height, merkle: merkleBranch(ids, position), pos: position }
  },
  'GET tx/:txid/merkleblock-proof': ({ node }, id) => {
    const { block, transaction } = confirmedIn(node, id)
    return toHex(encodeProof(node.machine.bodyOf(block) as Block, new Set([transaction.id])))
  },
  'GET tx/:txid/outspend/:vout': ({ node }, id, index) =>
    spendView(node, outpointOf(hashIn(id), numberIn(index))),
  'GET tx/:txid/outspends': ({ node }, id) =>
    transactionIn(node, id).creates.map((outpoint) => spendView(node, outpoint)),
}

function transactionIn(node: RegtestNode, id: string): Transaction {
  return node.transaction(hashIn(id)) ?? notFound('Transaction not found')
}

function confirmedIn(node: RegtestNode, id: string): ConfirmedTransaction {
  return node.history.get(hashIn(id)) ?? notFound('Transaction not found or is unconfirmed')
}

function spendView(node: RegtestNode, outpoint: Outpoint): object {
  const txid = node.spenderOf(outpoint)
  if (txid === undefined) return { spent: false }
  const vin = node.transaction(txid)?.spends.indexOf(outpoint)
  return { spent: true, txid, vin, status: statusView(node, txid) }
}
