import type { Transaction, TransactionOutput } from '@quorate/bitcoin-rules'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptHashOf } from '../node/script-hash.ts'
import { sumOf } from '../policy/fees.ts'
import { scriptFrom } from '../rpc/argument-decoding.ts'
import { type Endpoints, type EsploraRequest, hashIn } from './endpoint.ts'
import { statusView, transactionsPerPage, transactionView } from './transaction-view.ts'

const maxMempoolTransactions = 50

export const addressEndpoints: Endpoints = {
  ...endpointsFor('address', (address) => scriptHashOf(scriptFrom(address))),
  // Esplora writes a script's SHA-256 as it is, and Electrum, whose index this is, reverses it.
  ...endpointsFor('scripthash', (hash) =>
    Buffer.from(hashIn(hash), 'hex').reverse().toString('hex'),
  ),
}

/** @param hashOf gives the index's key for the name of a script */
function endpointsFor(kind: string, hashOf: (name: string) => string): Endpoints {
  const list =
    (find: (request: EsploraRequest, scriptHash: string, lastSeen?: string) => Transaction[]) =>
    (request: EsploraRequest, name: string, lastSeen?: string) =>
      find(request, hashOf(name), lastSeen).map((one) => transactionView(request.node, one))
  return {
    [`GET ${kind}/:name`]: ({ node, mempool }, name) => {
      const scriptHash = hashOf(name)
      return {
        [kind]: name,
        chain_stats: statistics(node, scriptHash, node.history.ofScript(scriptHash)),
        mempool_stats: statistics(node, scriptHash, mempool.of(scriptHash)),
      }
    },
    [`GET ${kind}/:name/txs`]: list((request, scriptHash) => [
      ...mempoolPage(request, scriptHash),
      ...chainPage(request, scriptHash),
    ]),
    [`GET ${kind}/:name/txs/mempool`]: list(mempoolPage),
    [`GET ${kind}/:name/txs/chain`]: list(chainPage),
    [`GET ${kind}/:name/txs/chain/:lastSeen`]: list(chainPage),
    [`GET ${kind}/:name/utxo`]: ({ node }, name) =>
      node.unspent(hashOf(name)).map(({ id, index, coin }) => ({
        txid: id,
        vout: index,
        status: statusView(node, id),
        value: coin.value,
      })),
  }
}

/** Newest first. */
function mempoolPage({ mempool }: EsploraRequest, scriptHash: string): Transaction[] {
  const page = mempool.of(scriptHash).slice(-maxMempoolTransactions)
  return page.reverse().map(({ transaction }) => transaction)
}

/** Newest first, after the last one seen. If the script's history lacks that one, the page is empty. */
function chainPage({ node }: EsploraRequest, scriptHash: string, lastSeen?: string): Transaction[] {
  const history = node.history.ofScript(scriptHash)
  const last = lastSeen === undefined ? undefined : hashIn(lastSeen)
  const end = last
    ? history.findLastIndex(({ transaction }) => transaction.id === last)
    : history.length
  const page = history.slice(Math.max(0, end - transactionsPerPage), Math.max(0, end))
  return page.reverse().map(({ transaction }) => transaction)
}

function statistics(
  node: RegtestNode,
  scriptHash: string,
  entries: readonly { readonly transaction: Transaction }[],
): object {
  const isOwn = ({ lockingScript }: TransactionOutput) => scriptHashOf(lockingScript) === scriptHash
  const funded = entries.flatMap(({ transaction }) => transaction.outputs).filter(isOwn)
  const spent = entries.flatMap(({ transaction }) => node.spentBy(transaction)).filter(isOwn)
  return {
    funded_txo_count: funded.length,
    funded_txo_sum: sumOf(funded),
    spent_txo_count: spent.length,
    spent_txo_sum: sumOf(spent),
    tx_count: entries.length,
  }
}
