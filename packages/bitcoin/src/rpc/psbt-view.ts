import { decodeTransaction, WireReader } from '@quorate/core/bitcoin-rules'
import { toHex } from '@quorate/core/model'
import { pathText } from '../keys/extended-key.ts'
import { scriptKind } from '../keys/script-kind.ts'
import { type Fields, fieldsOfType, inputField, outputField, type Psbt } from '../psbt/psbt.ts'
import { decodeOutput, decodeWitness, spentOutputsOf } from '../psbt/roles.ts'
import { Amount } from './amount.ts'
import { scriptText, sighashNames } from './script-text.ts'
import { scriptView } from './script-view.ts'
import { feeOf, transactionView } from './transaction-view.ts'

/** A PSBT as `decodepsbt` shows it. */
export function psbtView(psbt: Psbt): object {
  const spent = spentOutputsOf(psbt)
  return {
    tx: transactionView(psbt.transaction),
    global_xpubs: [],
    psbt_version: 0,
    proprietary: [],
    unknown: hexFields([...psbt.global]) ?? {},
    inputs: psbt.inputs.map(inputView),
    outputs: psbt.outputs.map((fields) => sharedView(fields, outputField)),
    fee: spent.every((coin) => coin !== undefined)
      ? new Amount(feeOf(psbt.transaction, spent))
      : undefined,
  }
}

function inputView(fields: Fields): object {
  return {
    witness_utxo: shown(fields, inputField.witnessUtxo, (bytes) => {
      const { value, lockingScript } = decodeOutput(bytes)
      return { amount: new Amount(value), scriptPubKey: scriptView(lockingScript) }
    }),
    non_witness_utxo: shown(fields, inputField.nonWitnessUtxo, (bytes) =>
      transactionView(decodeTransaction(bytes)),
    ),
    partial_signatures: hexFields([...fieldsOfType(fields, inputField.partialSig)]),
    sighash: shown(fields, inputField.sighashType, ([type = 0]) => sighashNames[type]),
    final_scriptSig: shown(fields, inputField.finalScriptSig, (script) => ({
      asm: scriptText(script, true),
      hex: toHex(script),
    })),
    final_scriptwitness: shown(fields, inputField.finalScriptWitness, (bytes) =>
      decodeWitness(bytes).map((item) => toHex(item)),
    ),
    taproot_key_path_sig: shown(fields, inputField.tapKeySig, toHex),
    ...sharedView(fields, inputField),
  }
}

/** The fields that inputs and outputs share. */
function sharedView(fields: Fields, types: typeof inputField | typeof outputField): object {
  const inner = (script: Uint8Array) => ({
    asm: scriptText(script),
    hex: toHex(script),
    type: scriptKind(script),
  })
  const isKnown = (key: string) => Object.values(types).some((type) => key.startsWith(type))
  return {
    redeem_script: shown(fields, types.redeemScript, inner),
    witness_script: shown(fields, types.witnessScript, inner),
    bip32_derivs: originsView(fieldsOfType(fields, types.bip32Derivation), false),
    taproot_bip32_derivs: originsView(fieldsOfType(fields, types.tapBip32Derivation), true),
    taproot_internal_key: shown(fields, types.tapInternalKey, toHex),
    unknown: hexFields([...fields].filter(([key]) => !isKnown(key))),
  }
}

function originsView(origins: Fields, hasLeaves: boolean): object[] | undefined {
  if (origins.size === 0) return undefined
  return Array.from(origins, ([pubkey, bytes]) => {
    const reader = new WireReader(bytes)
    const leaves = hasLeaves
      ? Array.from({ length: reader.count(32) }, () => toHex(reader.raw(32)))
      : undefined
    const fingerprint = toHex(reader.raw(4))
    const path = Array.from({ length: Math.ceil(reader.left / 4) }, () => reader.uint32())
    return {
      pubkey,
      master_fingerprint: fingerprint,
      path: `m${pathText(path)}`,
      leaf_hashes: leaves,
    }
  })
}

function shown(fields: Fields, type: string, show: (value: Uint8Array) => unknown): unknown {
  const value = fields.get(type)
  return value && show(value)
}

function hexFields(fields: readonly (readonly [string, Uint8Array])[]): object | undefined {
  if (fields.length === 0) return undefined
  return Object.fromEntries(fields.map(([key, value]) => [key, toHex(value)]))
}
