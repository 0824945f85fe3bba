/** Transactions in Esplora's JSON. Amounts are in satoshis. */

import {
  type Identifier,
  type Transaction,
  type TransactionInput,
  type TransactionOutput,
  transactionSize,
  transactionWeight,
} from '@quorate/bitcoin-rules'
import { instructionsOf, op } from '@quorate/bitcoin-rules/script'
import { toHex } from '@quorate/protocol-api'
import { addressOf } from '../keys/address.ts'
import { type ScriptKind, scriptKind } from '../keys/script-kind.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { feeOf } from '../rpc/transaction-view.ts'
import { scriptAsm } from './script-asm.ts'

export const transactionsPerPage = 25

const scriptTypes: { readonly [kind in ScriptKind]?: string } = {
  anchor: 'anchor',
  pubkey: 'p2pk',
  pubkeyhash: 'p2pkh',
  scripthash: 'p2sh',
  witness_v0_keyhash: 'v0_p2wpkh',
  witness_v0_scripthash: 'v0_p2wsh',
  witness_v1_taproot: 'v1_p2tr',
}

export function statusView({ history }: RegtestNode, id: Identifier): object {
  const block = history.get(id)?.block
  if (block === undefined) return { confirmed: false }
  return {
    confirmed: true,
    block_height: block.height,
    block_hash: block.id,
    block_time: block.header.time,
  }
}

export function transactionView(node: RegtestNode, transaction: Transaction): object {
  const { id, inputs, spends, isCoinbase } = transaction
  const spent = spends.map((outpoint) => node.output(outpoint))
  return {
    txid: id,
    version: transaction.version,
    locktime: transaction.lockTime,
    vin: inputs.map((input, i) => inputView(input, spent[i], isCoinbase)),
    vout: transaction.outputs.map(outputView),
    size: transactionSize(transaction),
    weight: transactionWeight(transaction),
    fee:
      !isCoinbase && spent.every((output) => output !== undefined) ? feeOf(transaction, spent) : 0,
    status: statusView(node, id),
  }
}

function inputView(
  input: TransactionInput,
  spent: TransactionOutput | undefined,
  isCoinbase: boolean,
): object {
  const { unlockingScript, witness } = input
  const redeemScript = isKind(spent?.lockingScript, 'scripthash')
    ? lastPush(unlockingScript)
    : undefined
  const hasWitnessScript = isKind(redeemScript ?? spent?.lockingScript, 'witness_v0_scripthash')
  const witnessScript = hasWitnessScript ? witness.at(-1) : undefined
  return {
    txid: input.previousId,
    vout: input.previousIndex,
    prevout: spent === undefined ? null : outputView(spent),
    scriptsig: toHex(unlockingScript),
    scriptsig_asm: scriptAsm(unlockingScript),
    witness: witness.length > 0 ? witness.map((item) => toHex(item)) : undefined,
    is_coinbase: isCoinbase,
    sequence: input.sequence,
    inner_redeemscript_asm: redeemScript && scriptAsm(redeemScript),
    inner_witnessscript_asm: witnessScript && scriptAsm(witnessScript),
  }
}

function outputView({ lockingScript, value }: TransactionOutput): object {
  return {
    scriptpubkey: toHex(lockingScript),
    scriptpubkey_asm: scriptAsm(lockingScript),
    scriptpubkey_type: typeOf(lockingScript),
    scriptpubkey_address: addressOf(lockingScript, 'regtest'),
    value,
  }
}

function typeOf(script: Uint8Array): string {
  if (script.length === 0) return 'empty'
  return script[0] === op.RETURN ? 'op_return' : (scriptTypes[scriptKind(script)] ?? 'unknown')
}

function isKind(script: Uint8Array | undefined, kind: ScriptKind): boolean {
  return script !== undefined && scriptKind(script) === kind
}

function lastPush(script: Uint8Array): Uint8Array | undefined {
  const last = [...instructionsOf(script)].at(-1)
  return last && script.subarray(last.data, last.end)
}
