import { equalBytes } from '@quorate/protocol-api'
import { inScriptHash, inWitnessScriptHash } from '../../keys/output-scripts.ts'
import { decodePrivateKey } from '../../keys/private-key.ts'
import { scriptKind } from '../../keys/script-kind.ts'
import { signed, withSignaturesOf } from '../../keys/signing.ts'
import type { SigningData } from '../../keys/spending-conditions.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount, satoshisOf } from '../amount.ts'
import {
  bytesFrom,
  draftOrTransactionFrom,
  outpointFrom,
  transactionFrom,
} from '../argument-decoding.ts'
import { fundingOptions, fundWithOptions } from '../funding-options.ts'
import { draftFrom, draftParameters, hashTypeFrom } from '../payment-arguments.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { signingResult } from '../signing-result.ts'
import { transactionHex } from '../transaction-view.ts'
import { signingDataLookup } from './psbt.ts'

/** Methods that create, fund and sign raw transactions. */
export const rawTransactionMethods: Methods = {
  createrawtransaction: {
    parameters: draftParameters,
    run: (_context, args) => transactionHex(draftFrom(args)),
  },
  combinerawtransaction: {
    parameters: ['txs: array'],
    run: ({ node }, args) => {
      const [first, ...others] = args.texts('txs').map(transactionFrom)
      if (first === undefined) throw new RpcError('deserialization', 'Missing transactions')
      const spent = first.spends.flatMap((outpoint) => node.coin(outpoint) ?? [])
      if (spent.length < first.spends.length)
        throw new RpcError('verify', 'Input not found or already spent')
      return transactionHex(withSignaturesOf([first, ...others], spent))
    },
  },
  fundrawtransaction: {
    parameters: ['hexstring: string', 'options?: any', 'iswitness?: bool'],
    options: fundingOptions,
    run: ({ wallet }, args) => {
      const { transaction, fee, changePosition } = fundWithOptions(
        wallet(),
        draftOrTransactionFrom(args),
        args,
        true,
      )
      return { hex: transactionHex(transaction), fee: new Amount(fee), changepos: changePosition }
    },
  },
  signrawtransactionwithkey: {
    parameters: ['hexstring: string', 'privkeys: array', 'prevtxs?: array', 'sighashtype?: string'],
    run: ({ node }, args) => {
      const keys = args.texts('privkeys').map(decodePrivateKey)
      for (const prevout of args.list('prevtxs', [])) checkInnerScripts(RpcArguments.of(prevout))
      return signDraft(node, args, () => ({ keys }))
    },
  },
  signrawtransactionwithwallet: {
    parameters: ['hexstring: string', 'prevtxs?: array', 'sighashtype?: string'],
    run: ({ node, wallet }, args) =>
      signDraft(node, args, signingDataLookup(wallet().keys.scripts)),
  },
}

function signDraft(
  node: RegtestNode,
  args: RpcArguments,
  signingDataOf: (scriptPubKey: Uint8Array) => SigningData,
): object {
  const transaction = transactionFrom(args.text('hexstring'))
  const prevouts = args.list('prevtxs', []).map((one) => prevoutFrom(node, RpcArguments.of(one)))
  const spent = transaction.spends.map(
    (outpoint) => prevouts.find((coin) => coin.outpoint === outpoint) ?? node.coin(outpoint),
  )
  const known = (script: Uint8Array) => ({
    ...prevouts.find(({ lockingScript }) => equalBytes(lockingScript, script)),
    ...signingDataOf(script),
  })
  return signingResult(signed(transaction, spent, known, hashTypeFrom(args)), spent)
}

/** @throws RpcError if an element of `prevtxs` has scripts that its coin does not commit to */
function checkInnerScripts(args: RpcArguments): void {
  const [redeemScript, witnessScript] = ['redeemScript', 'witnessScript'].map((name) =>
    args.has(name) ? bytesFrom(args.text(name), name) : undefined,
  )
  const scriptPubKey = bytesFrom(args.text('scriptPubKey'), 'scriptPubKey')
  const script = witnessScript ?? redeemScript
  if (script === undefined || !scriptKind(scriptPubKey).endsWith('scripthash')) return
  const program = inWitnessScriptHash(script)
  if (redeemScript && ![script, program].some((one) => equalBytes(one, redeemScript)))
    throw new RpcError('invalidParameter', 'redeemScript does not correspond to witnessScript')
  const forms = [program, inScriptHash(program), inScriptHash(script)]
  if (!forms.some((one) => equalBytes(one, scriptPubKey)))
    throw new RpcError('invalidParameter', 'redeemScript/witnessScript does not match scriptPubKey')
}

/** A coin as an element of `prevtxs` describes it. */
function prevoutFrom(node: RegtestNode, args: RpcArguments) {
  const script = (name: string) => (args.has(name) ? bytesFrom(args.text(name), name) : undefined)
  const outpoint = outpointFrom(args)
  const scriptPubKey = bytesFrom(args.text('scriptPubKey'), 'scriptPubKey')
  const redeemScript = script('redeemScript')
  const value = args.has('amount') ? satoshisOf(args.value('amount')) : node.coin(outpoint)?.value
  // Only legacy signatures do not commit to the amount.
  const inner =
    redeemScript && equalBytes(inScriptHash(redeemScript), scriptPubKey)
      ? redeemScript
      : scriptPubKey
  if (value === undefined && /witness|scripthash/.test(scriptKind(inner)))
    throw new RpcError('typeError', `Missing amount for ${outpoint}`)
  // `createmultisig` calls a witness script `redeemScript` too.
  return {
    outpoint,
    value: value ?? 0,
    lockingScript: scriptPubKey,
    redeemScript,
    witnessScript: script('witnessScript') ?? redeemScript,
  }
}
