import {
  type Identifier,
  type Transaction,
  transactionSize,
  transactionWeight,
} from '@quorate/bitcoin-rules'
import { ephemeralDustOf } from '../../policy/ephemeral-dust.ts'
import { virtualSize } from '../../policy/fees.ts'
import type { Entry, Mempool } from '../../policy/mempool.ts'
import {
  ancestorsOf,
  childrenOf,
  descendantsOf,
  feesOf,
  parentsFirst,
  parentsOf,
} from '../../policy/mempool-graph.ts'
import { rollingMinFeeRate } from '../../policy/size-limit.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount } from '../amount.ts'
import { identifier } from '../argument-decoding.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods, RpcContext } from '../rpc-context.ts'
import { transactionHex } from '../transaction-view.ts'
import { signalsReplacement } from '../wallet-history.ts'

/** Methods that inspect the mempool, or change the priority of its transactions. */
export const mempoolMethods: Methods = {
  getmempoolinfo: {
    parameters: [],
    run: ({ node }) => infoView(node.machine.mempool),
  },
  getrawmempool: {
    parameters: ['verbose?: bool', 'mempool_sequence?: bool'],
    run: ({ node }, args) => {
      const { mempool } = node.machine
      const entries = parentsFirst(mempool, mempool.pool.values())
      if (!args.flag('mempool_sequence', false)) return listView(mempool, entries, args)
      if (args.flag('verbose', false))
        throw new RpcError(
          'invalidParameter',
          'Verbose results cannot contain mempool sequence values.',
        )
      return { txids: idsOf(entries), mempool_sequence: mempool.sequence }
    },
  },
  getmempoolentry: {
    parameters: ['txid: string'],
    run: ({ node: { machine } }, args) =>
      entryView(machine.mempool, entryOf(machine.mempool, args)),
  },
  getmempoolancestors: {
    parameters: ['txid: string', 'verbose?: bool'],
    run: ({ node }, args) => {
      const { mempool } = node.machine
      return listView(mempool, ancestorsOf(mempool, entryOf(mempool, args)), args)
    },
  },
  getmempooldescendants: {
    parameters: ['txid: string', 'verbose?: bool'],
    run: ({ node }, args) => {
      const { mempool } = node.machine
      return listView(mempool, descendantsOf(mempool, entryOf(mempool, args)), args)
    },
  },
  getorphantxs: {
    parameters: ['verbosity?: number'],
    run: (context, args) => {
      const verbosity = args.integer('verbosity', 0)
      if (verbosity >= 0 && verbosity <= 2) return orphansView(context, verbosity)
      throw new RpcError('invalidParameter', `Invalid verbosity value ${verbosity}`)
    },
  },
  prioritisetransaction: {
    parameters: ['txid: string', 'dummy?: number', 'fee_delta: number'],
    run: ({ node }, args) => {
      prioritise(node.machine.mempool, args)
      return true
    },
  },
  getprioritisedtransactions: {
    parameters: [],
    run: ({ node }) => {
      const { feeDeltas, pool } = node.machine.mempool
      const views = Array.from(feeDeltas, ([id, delta]) => {
        const entry = pool.get(id)
        const modified = entry && { modified_fee: entry.fee + delta }
        return [id, { fee_delta: delta, in_mempool: entry !== undefined, ...modified }]
      })
      return Object.fromEntries(views)
    },
  },
}

function prioritise(mempool: Mempool, args: RpcArguments): void {
  const id = identifier(args, 'txid')
  const feeDelta = args.integer('fee_delta')
  if (args.number('dummy', 0) !== 0) {
    throw new RpcError(
      'invalidParameter',
      'Priority is no longer supported, dummy argument to prioritisetransaction must be 0.',
    )
  }
  const entry = mempool.pool.get(id)
  if (entry !== undefined && ephemeralDustOf(entry.transaction, mempool.policy).length > 0)
    throw new RpcError(
      'invalidParameter',
      'Priority is not supported for transactions with dust outputs.',
    )
  mempool.prioritise(id, feeDelta)
}

function orphansView({ node, peers }: RpcContext, verbosity: number): unknown[] {
  const peerIds = new Map(peers.all.map(({ id, wirePeer }) => [wirePeer.nodeId, id]))
  const byWtxid = new Map<Identifier, { transaction: Transaction; from: number[] }>()
  for (const { transaction, from } of node.machine.orphanage.orphans) {
    const senders = byWtxid.get(transaction.witnessId)?.from ?? []
    byWtxid.set(transaction.witnessId, {
      transaction,
      from: senders.concat(peerIds.get(from) ?? []),
    })
  }
  return Array.from(byWtxid.values(), ({ transaction, from }) =>
    verbosity === 0
      ? transaction.id
      : {
          txid: transaction.id,
          wtxid: transaction.witnessId,
          bytes: transactionSize(transaction),
          vsize: virtualSize(transaction),
          weight: transactionWeight(transaction),
          from,
          ...(verbosity === 2 && { hex: transactionHex(transaction) }),
        },
  )
}

function infoView(mempool: Mempool): object {
  const { policy } = mempool
  const entries = [...mempool.pool.values()]
  return {
    loaded: true,
    size: entries.length,
    bytes: mempool.total(entries).size,
    usage: mempool.bytes,
    total_fee: new Amount(feesOf(entries)),
    maxmempool: policy.maxMempoolBytes,
    mempoolminfee: new Amount(Math.max(rollingMinFeeRate(mempool), policy.minRelayFeeRate)),
    minrelaytxfee: new Amount(policy.minRelayFeeRate),
    incrementalrelayfee: new Amount(policy.incrementalRelayFeeRate),
    unbroadcastcount: 0,
    fullrbf: true,
    permitbaremultisig: policy.permitBareMultisig,
    maxdatacarriersize: policy.maxDataCarrierBytes,
  }
}

function entryOf({ pool }: Mempool, args: RpcArguments): Entry {
  const entry = pool.get(identifier(args, 'txid'))
  if (entry === undefined) throw new RpcError('invalidAddressOrKey', 'Transaction not in mempool')
  return entry
}

function idsOf(entries: readonly Entry[]): Identifier[] {
  return entries.map(({ transaction }) => transaction.id)
}

function listView(mempool: Mempool, entries: readonly Entry[], args: RpcArguments): unknown {
  if (!args.flag('verbose', false)) return idsOf(entries)
  return Object.fromEntries(
    entries.map((entry) => [entry.transaction.id, entryView(mempool, entry)]),
  )
}

function entryView(mempool: Mempool, entry: Entry): object {
  const ancestors = mempool.withAncestors(entry)
  const descendants = mempool.withDescendants(entry)
  return {
    vsize: entry.size,
    weight: entry.weight,
    time: entry.timeSeconds,
    height: entry.height,
    descendantcount: descendants.length,
    descendantsize: mempool.total(descendants).size,
    ancestorcount: ancestors.length,
    ancestorsize: mempool.total(ancestors).size,
    wtxid: entry.transaction.witnessId,
    fees: {
      base: new Amount(entry.fee),
      modified: new Amount(mempool.total([entry]).fee),
      ancestor: new Amount(mempool.total(ancestors).fee),
      descendant: new Amount(mempool.total(descendants).fee),
    },
    depends: idsOf(parentsOf(mempool, entry)).sort(),
    spentby: idsOf(childrenOf(mempool, entry)),
    'bip125-replaceable': ancestors.some((one) => signalsReplacement(one.transaction)),
    unbroadcast: false,
  }
}
