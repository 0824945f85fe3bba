import { toHex } from '@quorate/protocol-api'
import { withChecksum } from '../../descriptors/checksum.ts'
import type { DescribedScript } from '../../descriptors/described-script.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { scriptHashOf } from '../../node/script-hash.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount } from '../amount.ts'
import {
  blockFromArgument,
  bodyOf,
  bytesFrom,
  identifierFrom,
  outpointFrom,
} from '../argument-decoding.ts'
import { describedScriptsFrom } from '../descriptor-arguments.ts'
import { decodeProof, encodeProof } from '../merkle-proof.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'

/** Methods for clients with an external wallet: UTXO scans and transaction proofs. */
export const searchMethods: Methods = {
  scantxoutset: {
    parameters: ['action: string', 'scanobjects?: array'],
    run: ({ node }, args) => {
      const action = args.text('action')
      if (action === 'start' && !args.has('scanobjects'))
        throw new RpcError('misc', 'scanobjects argument is required for the start action')
      if (action === 'start') return scan(node, describedScriptsFrom(args.list('scanobjects')))
      // A scan is over before the next call is read.
      if (action === 'status') return null
      if (action === 'abort') return false
      throw new RpcError('invalidParameter', `Invalid action '${action}'`)
    },
  },
  gettxspendingprevout: {
    parameters: ['outputs: array'],
    run: ({ node }, args) => {
      if (args.list('outputs').length === 0)
        throw new RpcError('invalidParameter', 'Invalid parameter, outputs are missing')
      return args
        .list('outputs')
        .map((output) => RpcArguments.ofExactly(output, { txid: 'string', vout: 'number' }))
        .map((output) => ({
          txid: output.text('txid'),
          vout: output.integer('vout'),
          spendingtxid: node.machine.spenders.get(outpointFrom(output)),
        }))
    },
  },
  gettxoutproof: {
    parameters: ['txids: array', 'blockhash?: string'],
    run: ({ node, features }, args) => {
      const ids = args.list('txids').map((txid) => identifierFrom(txid, 'txid'))
      if (ids.length === 0)
        throw new RpcError('invalidParameter', "Parameter 'txids' cannot be empty")
      const wanted = new Set(ids)
      if (wanted.size < ids.length) {
        const repeated = ids.find((id, i) => ids.indexOf(id) < i)
        throw new RpcError('invalidParameter', `Invalid parameter, duplicated txid: ${repeated}`)
      }
      const entry = args.has('blockhash')
        ? blockFromArgument(node, args)
        : ids.flatMap((id) => blockOf(node, id, features.txindex) ?? [])[0]
      if (entry === undefined)
        throw new RpcError('invalidAddressOrKey', 'Transaction not yet in block')
      const block = bodyOf(node, entry)
      if (block.transactions.filter(({ id }) => wanted.has(id)).length === wanted.size)
        return toHex(encodeProof(block, wanted))
      throw new RpcError(
        'invalidAddressOrKey',
        'Not all transactions found in specified or retrieved block',
      )
    },
  },
  verifytxoutproof: {
    parameters: ['proof: string'],
    run: ({ node }, args) => {
      const { header, transactionCount, proven } = decodeProof(
        bytesFrom(args.text('proof'), 'proof'),
      )
      const entry = node.machine.entryOf(header.id)
      if (entry === undefined || !node.machine.isActive(entry))
        throw new RpcError('invalidAddressOrKey', 'Block not found in chain')
      return bodyOf(node, entry).transactions.length === transactionCount ? proven : []
    },
  },
}

/** Without an index, Bitcoin Core finds a transaction's block only by one of its unspent outputs. */
function blockOf({ history, machine }: RegtestNode, id: string, hasIndex: boolean) {
  const confirmed = history.get(id)
  const isUnspent = confirmed?.transaction.creates.some((outpoint) => machine.coins.get(outpoint))
  return hasIndex || isUnspent ? confirmed?.block : undefined
}

function scan(
  { machine, tip }: RegtestNode,
  scripts: ReadonlyMap<string, DescribedScript>,
): object {
  const coins = [...machine.coins.table]
  const unspents = coins.flatMap(([outpoint, { lockingScript, value, coinbase, height }]) => {
    const script = scripts.get(scriptHashOf(lockingScript))
    if (script === undefined) return []
    const [txid, index] = outpoint.split(':')
    return {
      txid,
      vout: Number(index),
      scriptPubKey: toHex(lockingScript),
      desc: withChecksum(script.text),
      amount: new Amount(value),
      coinbase,
      height,
      blockhash: tip.ancestor(height).id,
      confirmations: tip.height - height + 1,
    }
  })
  const total = new Amount(unspents.reduce((sum, { amount }) => sum + amount.satoshis, 0))
  return {
    success: true,
    txouts: coins.length,
    height: tip.height,
    bestblock: tip.id,
    unspents,
    total_amount: total,
  }
}
