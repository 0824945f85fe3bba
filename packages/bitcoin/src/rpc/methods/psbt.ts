import { Transaction } from '@quorate/bitcoin-rules'
import { hashType } from '@quorate/bitcoin-rules/script'
import type { DescribedScript } from '../../descriptors/described-script.ts'
import { scriptKind } from '../../keys/script-kind.ts'
import {
  emptySatisfaction,
  hasSatisfaction,
  type SigningData,
} from '../../keys/spending-conditions.ts'
import { scriptHashOf } from '../../node/script-hash.ts'
import { decodePsbt, emptyPsbt, encodePsbt, type Psbt } from '../../psbt/psbt.ts'
import { combined, finalize, joined, sign, type UpdateSources, update } from '../../psbt/roles.ts'
import { RpcError } from '../../rpc-error.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { Amount } from '../amount.ts'
import { draftOrTransactionFrom } from '../argument-decoding.ts'
import { describedScriptsFrom } from '../descriptor-arguments.ts'
import { fundingOptions, fundWithOptions } from '../funding-options.ts'
import { draftFrom, draftParameters, hashTypeFrom } from '../payment-arguments.ts'
import { psbtAnalysis } from '../psbt-analysis.ts'
import { psbtView } from '../psbt-view.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods, RpcContext } from '../rpc-context.ts'
import { completed } from '../signing-result.ts'
import { transactionHex } from '../transaction-view.ts'

/** Scripts by their script hashes: a wallet's, or those of some descriptors. */
type KnownScripts = ReadonlyMap<string, DescribedScript>

/** What an updater can add to a PSBT. */
interface Knowledge extends Omit<UpdateSources, 'describe'> {
  readonly scripts: KnownScripts
}

/** Methods for partially signed transactions (BIP174). */
export const psbtMethods: Methods = {
  createpsbt: {
    parameters: draftParameters,
    run: (_context, args) => encodePsbt(emptyPsbt(draftFrom(args))),
  },
  converttopsbt: {
    parameters: ['hexstring: string', 'permitsigdata?: bool', 'iswitness?: bool'],
    run: (_context, args) => {
      const transaction = draftOrTransactionFrom(args)
      if (transaction.inputs.some(hasSatisfaction) && !args.flag('permitsigdata', false)) {
        throw new RpcError('deserialization', 'Inputs must not have scriptSigs and scriptWitnesses')
      }
      const inputs = transaction.inputs.map((input) => ({ ...input, ...emptySatisfaction }))
      return encodePsbt(emptyPsbt(new Transaction({ ...transaction, inputs })))
    },
  },
  decodepsbt: {
    parameters: ['psbt: string'],
    run: (_context, args) => psbtView(decodePsbt(args.text('psbt'))),
  },
  analyzepsbt: {
    parameters: ['psbt: string'],
    run: (_context, args) => psbtAnalysis(decodePsbt(args.text('psbt'))),
  },
  combinepsbt: {
    parameters: ['txs: array'],
    run: (_context, args) => {
      const all = args.texts('txs').map(decodePsbt)
      if (all.length === 0)
        throw new RpcError('invalidParameter', "Parameter 'txs' cannot be empty")
      if (new Set(all.map(({ transaction }) => transaction.id)).size > 1)
        throw new RpcError('invalidParameter', 'PSBTs not compatible (different transactions)')
      return encodePsbt(all.reduce(combined))
    },
  },
  joinpsbts: {
    parameters: ['txs: array'],
    run: (_context, args) => {
      if (args.list('txs').length < 2)
        throw new RpcError('invalidParameter', 'At least two PSBTs are required to join PSBTs.')
      const psbt = joined(args.texts('txs').map(decodePsbt))
      const seen = new Set<string>()
      for (const outpoint of psbt.transaction.spends) {
        if (seen.has(outpoint))
          throw new RpcError('invalidParameter', `Input ${outpoint} exists in multiple PSBTs`)
        seen.add(outpoint)
      }
      return encodePsbt(psbt)
    },
  },
  finalizepsbt: {
    parameters: ['psbt: string', 'extract?: bool'],
    run: (_context, args) => {
      const psbt = decodePsbt(args.text('psbt'))
      finalize(psbt)
      const transaction = completed(psbt)
      if (transaction && args.flag('extract', true))
        return { hex: transactionHex(transaction), complete: true }
      return { psbt: encodePsbt(psbt), complete: transaction !== undefined }
    },
  },
  utxoupdatepsbt: {
    parameters: ['psbt: string', 'descriptors?: array'],
    run: (context, args) =>
      encodePsbt(updated(decodePsbt(args.text('psbt')), descriptorKnowledge(context, args), true)),
  },
  descriptorprocesspsbt: {
    parameters: [
      'psbt: string',
      'descriptors: array',
      'sighashtype?: string',
      'bip32derivs?: bool',
      'finalize?: bool',
    ],
    run: (context, args) => processPsbt(descriptorKnowledge(context, args), args),
  },
  walletprocesspsbt: {
    parameters: [
      'psbt: string',
      'sign?: bool',
      'sighashtype?: string',
      'bip32derivs?: bool',
      'finalize?: bool',
    ],
    run: ({ wallet }, args) => processPsbt(walletKnowledge(wallet()), args),
  },
  walletcreatefundedpsbt: {
    parameters: [
      'inputs?: array',
      'outputs: any',
      'locktime?: number',
      'options?: object',
      'bip32derivs?: bool',
      'version?: number',
    ],
    options: fundingOptions,
    run: ({ wallet }, args) => {
      const draft = draftFrom(args, wallet().settings.replaceable)
      const { transaction, fee, changePosition } = fundWithOptions(
        wallet(),
        draft,
        args,
        draft.inputs.length === 0,
      )
      const psbt = walletPsbt(wallet(), transaction, args.flag('bip32derivs', true))
      return { psbt: encodePsbt(psbt), fee: new Amount(fee), changepos: changePosition }
    },
  },
}

/** A new PSBT with all that a wallet knows, but without signatures. */
export function walletPsbt(wallet: Wallet, transaction: Transaction, withOrigins = true): Psbt {
  return updated(emptyPsbt(transaction), walletKnowledge(wallet), withOrigins)
}

/** The same, signed and finalized as far as the wallet can. */
export function signedPsbt(wallet: Wallet, transaction: Transaction): Psbt {
  const psbt = walletPsbt(wallet, transaction)
  sign(psbt, signingDataLookup(wallet.keys.scripts), hashType.default)
  finalize(psbt, (script) => wallet.keys.ofScript(script))
  return psbt
}

/** What to sign a script with. Any of the keys may be in a foreign P2SH, P2WSH or taproot output. */
export function signingDataLookup(
  scripts: KnownScripts,
): (scriptPubKey: Uint8Array, namesTaprootKeys?: boolean) => SigningData {
  const all = [...scripts.values()].flatMap(({ keys }) => keys)
  return (scriptPubKey, namesTaprootKeys) =>
    scripts.get(scriptHashOf(scriptPubKey)) ?? {
      keys: namesTaprootKeys || scriptKind(scriptPubKey).endsWith('scripthash') ? all : [],
    }
}

/** As in Bitcoin Core, a wallet knows only its own transactions, although the node has them all. */
function walletKnowledge(wallet: Wallet): Knowledge {
  return {
    scripts: wallet.keys.scripts,
    findTransaction: (id) => {
      const transaction = wallet.node.transaction(id)
      return transaction && wallet.hasPartIn(transaction) ? transaction : undefined
    },
  }
}

function descriptorKnowledge({ node, features }: RpcContext, args: RpcArguments): Knowledge {
  return {
    scripts: describedScriptsFrom(args.list('descriptors', [])),
    findTransaction: (id) =>
      features.txindex || node.machine.pool.has(id) ? node.transaction(id) : undefined,
    findCoin: (outpoint) => node.coin(outpoint),
  }
}

function updated(psbt: Psbt, knowledge: Knowledge, withOrigins: boolean): Psbt {
  const describe = (script: Uint8Array) => knowledge.scripts.get(scriptHashOf(script))
  update(psbt, { ...knowledge, describe }, withOrigins)
  return psbt
}

function processPsbt(knowledge: Knowledge, args: RpcArguments): object {
  const { scripts } = knowledge
  const psbt = updated(decodePsbt(args.text('psbt')), knowledge, args.flag('bip32derivs', true))
  if (args.flag('sign', true)) sign(psbt, signingDataLookup(scripts), hashTypeFrom(args))
  if (args.flag('finalize', true)) finalize(psbt, (script) => scripts.get(scriptHashOf(script)))
  const transaction = completed(psbt)
  return {
    psbt: encodePsbt(psbt),
    complete: transaction !== undefined,
    hex: transaction && transactionHex(transaction),
  }
}
