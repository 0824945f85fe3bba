import {
  type Block,
  checkBlock,
  encodeBlock,
  encodeHeader,
  outpointOf,
} from '@quorate/bitcoin-rules'
import { toHex } from '@quorate/protocol-api'
import { type BlockEntry, prefer } from '@quorate/protocols/nakamoto'
import { branchesOf, statusOf } from '../../node/branches.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount } from '../amount.ts'
import { blockFromArgument, bodyOf, identifier } from '../argument-decoding.ts'
import { difficultyOf, difficultyView, headerView, sizesOf } from '../block-view.ts'
import type { Methods } from '../rpc-context.ts'
import { scriptView } from '../script-view.ts'
import { transactionView } from '../transaction-view.ts'

const defaultCheckDepth = 6

/** The chain: its blocks, its branches and its coins. */
export const blockchainMethods: Methods = {
  getblockchaininfo: {
    parameters: [],
    run: ({ node, features }) => {
      const { tip } = node
      const best = node.machine.entry(node.machine.bestHeader)
      return {
        chain: 'regtest',
        blocks: tip.height,
        headers: best.height,
        bestblockhash: tip.id,
        ...difficultyView(tip.header.bits),
        time: tip.header.time,
        mediantime: tip.medianTime,
        verificationprogress: 1,
        initialblockdownload: node.isInInitialDownload,
        chainwork: tip.chainWork.toString(16).padStart(64, '0'),
        size_on_disk: node.machine.blocks.reduce((sum, { size }) => sum + size, 0),
        pruned: false,
        warnings: features.warningLists ? [] : '',
      }
    },
  },
  getblockcount: { parameters: [], run: ({ node }) => node.tip.height },
  getbestblockhash: { parameters: [], run: ({ node }) => node.tip.id },
  getdifficulty: { parameters: [], run: ({ node }) => difficultyOf(node.tip.header.bits) },
  getblockhash: {
    parameters: ['height: number'],
    run: ({ node }, args) => {
      const entry = node.blockAt(args.integer('height'))
      if (entry === undefined) throw new RpcError('invalidParameter', 'Block height out of range')
      return entry.id
    },
  },
  getblockheader: {
    parameters: ['blockhash: string', 'verbose?: bool'],
    run: ({ node }, args) => {
      const entry = blockFromArgument(node, args)
      return args.flag('verbose', true)
        ? headerView(node, entry)
        : toHex(encodeHeader(entry.header))
    },
  },
  getblock: {
    parameters: ['blockhash: string', 'verbosity|verbose?: any'],
    run: ({ node }, args) => {
      const entry = blockFromArgument(node, args)
      const block = bodyOf(node, entry)
      const verbosity = args.verbosity('verbosity', 1)
      if (verbosity <= 0) return toHex(encodeBlock(block))
      return {
        ...headerView(node, entry),
        ...sizesOf(block),
        tx: transactionsOf(node, entry, block, verbosity),
      }
    },
  },
  getchaintips: {
    parameters: [],
    run: ({ node }) =>
      branchesOf(node).map(({ end, fork }) => ({
        height: end.height,
        hash: end.id,
        branchlen: end.height - fork.height,
        status: statusOf(node, end),
      })),
  },
  getdeploymentinfo: {
    parameters: ['blockhash?: string'],
    run: ({ node }, args) => {
      const entry = args.has('blockhash') ? blockFromArgument(node, args) : node.tip
      const deployments = Object.entries({ ...node.chain.activation, taproot: 0 }).map(
        ([name, height]) => [name, { type: 'buried', active: entry.height + 1 >= height, height }],
      )
      return { hash: entry.id, height: entry.height, deployments: Object.fromEntries(deployments) }
    },
  },
  getindexinfo: {
    parameters: ['index_name'],
    run: ({ node, features }, args) =>
      Object.fromEntries(
        Object.entries({
          txindex: features.txindex,
          'basic block filter index': features.blockFilters,
        })
          .filter(([name, isOn]) => isOn && args.text('index_name', name) === name)
          .map(([name]) => [name, { synced: true, best_block_height: node.tip.height }]),
      ),
  },
  gettxout: {
    parameters: ['txid: string', 'n: number', 'include_mempool?: bool'],
    run: ({ node }, args) => {
      const outpoint = outpointOf(identifier(args, 'txid'), args.integer('n'))
      const includeMempool = args.flag('include_mempool', true)
      const coin = includeMempool ? node.coin(outpoint) : node.machine.coins.get(outpoint)
      if (coin === undefined || (includeMempool && node.machine.spenders.has(outpoint))) return null
      return {
        bestblock: node.tip.id,
        confirmations: node.tip.height - coin.height + 1,
        value: new Amount(coin.value),
        scriptPubKey: scriptView(coin.lockingScript),
        coinbase: coin.coinbase,
      }
    },
  },
  getchainstates: {
    parameters: [],
    run: ({ node: { machine, tip } }) => ({
      headers: machine.entry(machine.bestHeader).height,
      chainstates: [
        {
          blocks: tip.height,
          bestblockhash: tip.id,
          ...difficultyView(tip.header.bits),
          verificationprogress: 1,
          // All coins are in memory, so there is no cache.
          coins_db_cache_bytes: 0,
          coins_tip_cache_bytes: 0,
          validated: true,
        },
      ],
    }),
  },
  verifychain: {
    parameters: ['checklevel?: number', 'nblocks?: number'],
    // Blocks stay in memory as they were validated, so the levels that look for damage on disk add nothing.
    run: ({ node }, args) => {
      const { tip, chain } = node
      const depth = args.integer('nblocks', defaultCheckDepth)
      const length = depth > 0 ? Math.min(depth, tip.height) : tip.height
      const entries = Array.from({ length }, (_, i) => tip.ancestor(tip.height - i))
      return entries.every((entry) => checkBlock(bodyOf(node, entry), chain) === undefined)
    },
  },
  invalidateblock: {
    parameters: ['blockhash: string'],
    run: ({ node }, args) => {
      const entry = blockFromArgument(node, args)
      if (entry.height === 0)
        throw new RpcError('misc', 'Invalidating the genesis block is not possible')
      node.judge('invalidate', entry.id)
      return null
    },
  },
  preciousblock: {
    parameters: ['blockhash: string'],
    run: ({ node }, args) => {
      const entry = blockFromArgument(node, args)
      node.host.step(() => prefer(node.machine, entry))
      return null
    },
  },
  reconsiderblock: {
    parameters: ['blockhash: string'],
    run: ({ node }, args) => {
      node.judge('reconsider', blockFromArgument(node, args).id)
      return null
    },
  },
}

function transactionsOf(
  node: RegtestNode,
  entry: BlockEntry,
  { transactions }: Block,
  verbosity: number,
): unknown[] {
  if (verbosity === 1) return transactions.map(({ id }) => id)
  const isActive = node.blockAt(entry.height) === entry
  return transactions.map((transaction) =>
    transactionView(transaction, {
      withHex: true,
      ...(isActive && { spent: node.history.get(transaction.id)?.spent }),
      withPrevious: verbosity >= 3,
    }),
  )
}
