import type { Identifier } from '@quorate/core/bitcoin-rules'
import type { MempoolEntry } from '@quorate/core/protocols/nakamoto'
import {
  ancestorsOf,
  childrenOf,
  descendantsOf,
  feesOf,
  parentsOf,
} from '../../node/mempool-graph.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { minRelayFeeRate as lowestSatoshis, virtualSize } from '../../policy/fees.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount } from '../amount.ts'
import { identifier } from '../argument-decoding.ts'
import type { Methods } from '../rpc-context.ts'
import { signalsReplacement } from '../wallet-history.ts'

const minRelayFeeRate = new Amount(lowestSatoshis)

/** Methods that inspect the mempool. */
export const mempoolMethods: Methods = {
  getmempoolinfo: {
    parameters: [],
    run: ({ node: { machine } }) => {
      const pooled = [...machine.pool.values()]
      return {
        loaded: true,
        size: pooled.length,
        bytes: pooled.reduce((sum, { transaction }) => sum + virtualSize(transaction), 0),
        usage: machine.poolBytes,
        total_fee: new Amount(pooled.reduce((sum, { fee }) => sum + fee, 0)),
        maxmempool: machine.parameters.mempoolBytes,
        mempoolminfee: minRelayFeeRate,
        minrelaytxfee: minRelayFeeRate,
        incrementalrelayfee: minRelayFeeRate,
        unbroadcastcount: 0,
        fullrbf: true,
      }
    },
  },
  getrawmempool: {
    parameters: ['verbose', 'mempool_sequence'],
    run: ({ node }, args) => {
      const ids = [...node.machine.pool.keys()]
      if (!args.flag('verbose', false)) return ids
      return Object.fromEntries(ids.map((id) => [id, entryView(node, mempoolEntryOf(node, id))]))
    },
  },
  getmempoolentry: {
    parameters: ['txid'],
    run: ({ node }, args) => entryView(node, mempoolEntryOf(node, identifier(args, 'txid'))),
  },
  getmempoolancestors: {
    parameters: ['txid', 'verbose'],
    run: ({ node }, args) => {
      const pooled = mempoolEntryOf(node, identifier(args, 'txid'))
      return relatives(node, ancestorsOf(node.machine, pooled), args.flag('verbose', false))
    },
  },
  getmempooldescendants: {
    parameters: ['txid', 'verbose'],
    run: ({ node }, args) => {
      const pooled = mempoolEntryOf(node, identifier(args, 'txid'))
      return relatives(node, descendantsOf(node.machine, pooled), args.flag('verbose', false))
    },
  },
}

function relatives(node: RegtestNode, found: readonly MempoolEntry[], verbose: boolean): unknown {
  if (!verbose) return found.map(({ transaction }) => transaction.id)
  return Object.fromEntries(found.map((pooled) => [pooled.transaction.id, entryView(node, pooled)]))
}

function mempoolEntryOf({ machine }: RegtestNode, id: Identifier): MempoolEntry {
  const pooled = machine.pool.get(id)
  if (pooled === undefined) throw new RpcError('invalidAddressOrKey', 'Transaction not in mempool')
  return pooled
}

function entryView(node: RegtestNode, pooled: MempoolEntry): object {
  const { transaction, fee, weight } = pooled
  const seen = node.sightings.get(transaction.id)
  const ancestors = [pooled, ...ancestorsOf(node.machine, pooled)]
  const descendants = [pooled, ...descendantsOf(node.machine, pooled)]
  return {
    vsize: virtualSize(transaction),
    weight,
    time: seen?.timeSeconds ?? node.clock.seconds,
    height: seen?.height ?? node.tip.height,
    descendantcount: descendants.length,
    descendantsize: sizeOf(descendants),
    ancestorcount: ancestors.length,
    ancestorsize: sizeOf(ancestors),
    wtxid: transaction.witnessId,
    fees: {
      base: new Amount(fee),
      modified: new Amount(fee),
      ancestor: new Amount(feesOf(ancestors)),
      descendant: new Amount(feesOf(descendants)),
    },
    depends: parentsOf(node.machine, pooled).map((parent) => parent.transaction.id),
    spentby: childrenOf(node.machine, pooled).map((child) => child.transaction.id),
    'bip125-replaceable': ancestors.some((one) => signalsReplacement(one.transaction)),
    unbroadcast: false,
  }
}

function sizeOf(pooled: readonly MempoolEntry[]): number {
  return pooled.reduce((sum, { transaction }) => sum + virtualSize(transaction), 0)
}
