import { inScriptHash } from '../../keys/output-scripts.ts'
import { decodePrivateKey } from '../../keys/private-key.ts'
import { scriptKind } from '../../keys/script-kind.ts'
import { signed } from '../../keys/signing.ts'
import { areEqual, type Knowledge } from '../../keys/spending-conditions.ts'
import type { RegtestNode } from '../../node/regtest-node.ts'
import { Amount, satoshisOf } from '../amount.ts'
import { bytesFrom, draftOrTransactionFrom, outpointFrom, transactionFrom } from '../argument-decoding.ts'
import { draftFrom, fundAsAsked, hashTypeFrom } from '../payment-arguments.ts'
import { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { RpcError } from '../../rpc-error.ts'
import { signingResult } from '../signing-result.ts'
import { transactionHex } from '../transaction-view.ts'
import { keyFinder } from './psbt.ts'

/** A raw transaction step by step: made, funded, signed. */
export const draftMethods: Methods = {
  createrawtransaction: {
    parameters: ['inputs', 'outputs', 'locktime', 'replaceable', 'version'],
    run: (_context, given) => transactionHex(draftFrom(given)),
  },
  fundrawtransaction: {
    parameters: ['hexstring', 'options', 'iswitness'],
    run: ({ wallet }, given) => {
      const { transaction, fee, changePosition } = fundAsAsked(
        wallet(),
        draftOrTransactionFrom(given.text('hexstring')),
        given,
        true,
      )
      return { hex: transactionHex(transaction), fee: new Amount(fee), changepos: changePosition }
    },
  },
  signrawtransactionwithkey: {
    parameters: ['hexstring', 'privkeys', 'prevtxs', 'sighashtype'],
    run: ({ node }, given) => {
      const keys = given.list('privkeys').map((text) => decodePrivateKey(String(text)))
      return signDraft(node, given, () => ({ keys }))
    },
  },
  signrawtransactionwithwallet: {
    parameters: ['hexstring', 'prevtxs', 'sighashtype'],
    run: ({ node, wallet }, given) => {
      const { keys } = wallet()
      const keysFor = keyFinder(keys.scripts)
      return signDraft(node, given, (script) => keys.ofScript(script) ?? { keys: keysFor(script) })
    },
  },
}

function signDraft(
  node: RegtestNode,
  given: RpcArguments,
  knowledgeOf: (lockingScript: Uint8Array) => Knowledge,
): object {
  const transaction = transactionFrom(given.text('hexstring'))
  const told = given.list('prevtxs', []).map((one) => toldCoin(node, RpcArguments.of(one)))
  const spent = transaction.spends.map(
    (outpoint) => told.find((coin) => coin.outpoint === outpoint) ?? node.coin(outpoint),
  )
  const known = (script: Uint8Array) => ({
    ...told.find(({ lockingScript }) => areEqual(lockingScript, script)),
    ...knowledgeOf(script),
  })
  return signingResult(signed(transaction, spent, known, hashTypeFrom(given)), spent)
}

/** A coin as an element of `prevtxs` describes it. */
function toldCoin(node: RegtestNode, given: RpcArguments) {
  const script = (name: string) => (given.has(name) ? bytesFrom(given.text(name), name) : undefined)
  const outpoint = outpointFrom(given)
  const lockingScript = bytesFrom(given.text('scriptPubKey'), 'scriptPubKey')
  const redeemScript = script('redeemScript')
  const value = given.has('amount') ? satoshisOf(given.value('amount')) : node.coin(outpoint)?.value
  // Only the signatures of before segwit do not cover the amount.
  const inner =
    redeemScript && areEqual(inScriptHash(redeemScript), lockingScript)
      ? redeemScript
      : lockingScript
  if (value === undefined && /witness|scripthash/.test(scriptKind(inner)))
    throw new RpcError('typeError', `Missing amount for ${outpoint}`)
  // `createmultisig` calls a witness script `redeemScript` too.
  return {
    outpoint,
    value: value ?? 0,
    lockingScript,
    redeemScript,
    witnessScript: script('witnessScript') ?? redeemScript,
  }
}
