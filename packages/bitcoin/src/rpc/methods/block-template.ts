import {
  type Block,
  commitmentScript,
  maxBlockWeight,
  subsidyAt,
  witnessCommitment,
  witnessRootOf,
} from '@quorate/bitcoin-rules'
import { mempoolScriptFlags, signatureCostOf } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'
import { testBlockValidity } from '../../node/block-validation.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { versionAfter } from '../../node/segwit-activation.ts'
import { feesOf, parentsOf } from '../../policy/mempool-graph.ts'
import { RpcError } from '../../rpc-error.ts'
import { blockFrom, identifierFrom } from '../argument-decoding.ts'
import { hexOf, targetOf } from '../block-view.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { transactionHex } from '../transaction-view.ts'
import { waitForTip } from './waiting.ts'

/** A long poll ends with the next block, or after this time, so that new transactions are mined. */
const longPollMs = 60_000

/** Block templates for external miners (BIP22), and their proposals (BIP23). */
export const blockTemplateMethods: Methods = {
  getblocktemplate: {
    parameters: ['template_request: object'],
    run: async ({ node }, args) => {
      const request = RpcArguments.of(args.object('template_request'))
      const mode = request.value('mode') ?? 'template'
      if (mode === 'proposal') {
        if (typeof request.value('data') !== 'string')
          throw new RpcError('typeError', 'Missing data String key for proposal')
        return checkProposal(node, blockFrom(request.text('data')))
      }
      if (mode !== 'template') throw new RpcError('invalidParameter', 'Invalid mode')
      if (!request.texts('rules', []).includes('segwit')) {
        throw new RpcError(
          'invalidParameter',
          'getblocktemplate must be called with the segwit rule set (call with {"rules": ["segwit"]})',
        )
      }
      if (request.has('longpollid')) {
        const known = identifierFrom(request.text('longpollid').slice(0, 64), 'longpollid')
        await waitForTip(node, longPollMs, ({ id }) => id !== known)
      }
      return templateOf(node)
    },
  },
}

/** @returns null if the block is valid but for its proof of work, or else a reason */
function checkProposal({ machine }: RegtestNode, block: Block): string | null {
  if (machine.marks.has(block.id)) return 'duplicate-invalid'
  const known = machine.entryOf(block.id)
  if (known === undefined) return testBlockValidity(machine, block)?.core ?? null
  return known.effects === undefined ? 'duplicate-inconclusive' : 'duplicate'
}

function templateOf(node: RegtestNode): object {
  const { machine, tip, chain } = node
  const chosen = machine.chooseTransactions()
  const bits = machine.requiredBits(tip, machine.candidateTime(tip))
  // A coinbase counts as zero in this tree, so any will do.
  const witnessRoot = witnessRootOf([
    ...chain.genesis.transactions,
    ...chosen.map(({ transaction }) => transaction),
  ])
  return {
    capabilities: ['proposal'],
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
    longpollid: `${tip.id}${machine.pool.size}`,
    target: targetOf(bits),
    mintime: machine.earliestTime(tip),
    mutable: ['time', 'transactions', 'prevblock'],
    noncerange: '00000000ffffffff',
    sigoplimit: 80_000,
    sizelimit: maxBlockWeight,
    weightlimit: maxBlockWeight,
    curtime: machine.candidateTime(tip),
    bits: hexOf(bits),
    height: tip.height + 1,
    default_witness_commitment: toHex(
      commitmentScript(witnessCommitment({ witnessRoot }, new Uint8Array(32))),
    ),
  }
}
