import {
  commitmentScript,
  maxBlockWeight,
  subsidyAt,
  witnessCommitment,
  witnessRootOf,
} from '@quorate/core/bitcoin-rules'
import { mempoolScriptFlags, signatureCostOf } from '@quorate/core/bitcoin-rules/script'
import { toHex } from '@quorate/core/model'
import { feesOf, parentsOf } from '../../node/mempool-graph.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { versionAfter } from '../../node/segwit-activation.ts'
import { RpcError } from '../../rpc-error.ts'
import { hexOf, targetOf } from '../block-view.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { transactionHex } from '../transaction-view.ts'

/** Block templates for external miners (BIP22), without long polling. */
export const blockTemplateMethods: Methods = {
  getblocktemplate: {
    parameters: ['template_request'],
    run: ({ node }, args) => {
      const request = RpcArguments.of(args.object('template_request'))
      if (request.text('mode', 'template') !== 'template')
        throw new RpcError('invalidParameter', 'Invalid mode')
      if (request.list('rules', []).includes('segwit')) return templateOf(node)
      throw new RpcError(
        'invalidParameter',
        'getblocktemplate must be called with the segwit rule set (call with {"rules": ["segwit"]})',
      )
    },
  },
}

function templateOf(node: RegtestNode): object {
  const { machine, tip, chain } = node
  const chosen = machine.chooseTransactions()
  // A coinbase counts as zero in this tree, so any will do.
  const witnessRoot = witnessRootOf([
    ...chain.genesis.transactions,
    ...chosen.map(({ transaction }) => transaction),
  ])
  return {
    capabilities: [],
    version: versionAfter(tip),
    rules: ['csv', '!segwit', 'taproot'],
    vbavailable: {},
    vbrequired: 0,
    previousblockhash: tip.id,
    transactions: chosen.map((pooled) => {
      const { transaction, fee, weight } = pooled
      return {
        data: transactionHex(transaction),
        txid: transaction.id,
        hash: transaction.witnessId,
        depends: parentsOf(machine, pooled).map((parent) => chosen.indexOf(parent) + 1),
        fee,
        sigops: signatureCostOf(transaction, node.spentBy(transaction), mempoolScriptFlags),
        weight,
      }
    }),
    coinbaseaux: {},
    coinbasevalue: subsidyAt(tip.height + 1, chain) + feesOf(chosen),
    target: targetOf(tip.header.bits),
    mintime: machine.earliestTime(tip),
    mutable: ['time', 'transactions', 'prevblock'],
    noncerange: '00000000ffffffff',
    sigoplimit: 80_000,
    sizelimit: maxBlockWeight,
    weightlimit: maxBlockWeight,
    curtime: machine.candidateTime(tip),
    bits: hexOf(tip.header.bits),
    height: tip.height + 1,
    default_witness_commitment: toHex(
      commitmentScript(witnessCommitment({ witnessRoot }, new Uint8Array(32))),
    ),
  }
}
