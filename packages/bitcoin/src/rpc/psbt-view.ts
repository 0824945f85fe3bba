import { decodeTransaction } from '@quorate/bitcoin-rules'
import { fromHex, toHex } from '@quorate/protocol-api'
import { encodeBase58Check } from '../keys/base58.ts'
import { pathText } from '../keys/extended-key.ts'
import { scriptKind } from '../keys/script-kind.ts'
import {
  chunksOf,
  decodeOrigin,
  decodeOutput,
  decodeProprietaryKey,
  decodeTaprootOrigin,
  decodeTaprootTree,
  decodeUint32,
  decodeWitness,
  type Fields,
  fieldsOfType,
  globalField,
  inputField,
  outputField,
} from '../psbt/fields.ts'
import type { Psbt } from '../psbt/psbt.ts'
import { spentOutputsOf } from '../psbt/roles.ts'
import { Amount } from './amount.ts'
import { scriptText, sighashNames } from './script-text.ts'
import { scriptView } from './script-view.ts'
import { feeOf, transactionView } from './transaction-view.ts'

/** A PSBT as `decodepsbt` shows it. */
export function psbtView(psbt: Psbt): object {
  const spent = spentOutputsOf(psbt)
  return {
    tx: transactionView(psbt.transaction),
    global_xpubs:
      listed(psbt.global, globalField.xpub, (key, value) => ({
        xpub: encodeBase58Check(fromHex(key)),
        ...originView(decodeOrigin(value)),
      })) ?? [],
    psbt_version: 0,
    proprietary: proprietaryView(psbt.global) ?? [],
    unknown: unknownView(psbt.global, globalField) ?? {},
    inputs: psbt.inputs.map(inputView),
    outputs: psbt.outputs.map(outputView),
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
    sighash: shown(
      fields,
      inputField.sighashType,
      (bytes) => sighashNames[decodeUint32(bytes)] ?? '',
    ),
    final_scriptSig: shown(fields, inputField.finalScriptSig, (script) => ({
      asm: scriptText(script, true),
      hex: toHex(script),
    })),
    final_scriptwitness: shown(fields, inputField.finalScriptWitness, (bytes) =>
      decodeWitness(bytes).map((item) => toHex(item)),
    ),
    ripemd160_preimages: hexFields([...fieldsOfType(fields, inputField.ripemd160)]),
    sha256_preimages: hexFields([...fieldsOfType(fields, inputField.sha256)]),
    hash160_preimages: hexFields([...fieldsOfType(fields, inputField.hash160)]),
    hash256_preimages: hexFields([...fieldsOfType(fields, inputField.hash256)]),
    ...taprootInputView(fields),
    ...sharedView(fields, inputField),
  }
}

function taprootInputView(fields: Fields): object {
  const musig2Key = (key: string) => ({
    participant_pubkey: key.slice(0, 66),
    aggregate_pubkey: key.slice(66, 132),
    leaf_hash: key.slice(132) || undefined,
  })
  return {
    taproot_key_path_sig: shown(fields, inputField.tapKeySig, toHex),
    taproot_script_path_sigs: listed(fields, inputField.tapScriptSig, (key, value) => ({
      pubkey: key.slice(0, 64),
      leaf_hash: key.slice(64),
      sig: toHex(value),
    })),
    taproot_scripts: leafScriptsView(fields),
    taproot_merkle_root: shown(fields, inputField.tapMerkleRoot, toHex),
    musig2_pubnonces: listed(fields, inputField.musig2Nonce, (key, value) => ({
      ...musig2Key(key),
      pubnonce: toHex(value),
    })),
    musig2_partial_sigs: listed(fields, inputField.musig2PartialSig, (key, value) => ({
      ...musig2Key(key),
      partial_sig: toHex(value),
    })),
  }
}

/** A script that is in several leaves is shown once, with all its control blocks. */
function leafScriptsView(fields: Fields): object[] | undefined {
  const controlBlocks = new Map<string, string[]>()
  for (const [controlBlock, value] of fieldsOfType(fields, inputField.tapLeafScript))
    controlBlocks.set(toHex(value), [...(controlBlocks.get(toHex(value)) ?? []), controlBlock])
  if (controlBlocks.size === 0) return undefined
  return Array.from(controlBlocks, ([leaf, blocks]) => ({
    script: leaf.slice(0, -2),
    leaf_ver: Number.parseInt(leaf.slice(-2), 16),
    control_blocks: blocks,
  }))
}

function outputView(fields: Fields): object {
  return {
    taproot_tree: shown(fields, outputField.tapTree, (bytes) =>
      decodeTaprootTree(bytes).map(({ depth, version, script }) => ({
        depth,
        leaf_ver: version,
        script: toHex(script),
      })),
    ),
    ...sharedView(fields, outputField),
  }
}

/** The fields that inputs and outputs share. */
function sharedView(fields: Fields, types: typeof inputField | typeof outputField): object {
  const inner = (script: Uint8Array) => ({
    asm: scriptText(script),
    hex: toHex(script),
    type: scriptKind(script),
  })
  return {
    redeem_script: shown(fields, types.redeemScript, inner),
    witness_script: shown(fields, types.witnessScript, inner),
    bip32_derivs: listed(fields, types.bip32Derivation, (pubkey, value) => ({
      pubkey,
      ...originView(decodeOrigin(value)),
    })),
    taproot_bip32_derivs: listed(fields, types.tapBip32Derivation, (pubkey, value) => {
      const origin = decodeTaprootOrigin(value)
      return {
        pubkey,
        ...originView(origin),
        leaf_hashes: origin.leafHashes.map((leaf) => toHex(leaf)),
      }
    }),
    taproot_internal_key: shown(fields, types.tapInternalKey, toHex),
    musig2_participant_pubkeys: listed(fields, types.musig2Participants, (key, value) => ({
      aggregate_pubkey: key,
      participant_pubkeys: chunksOf(value, 33).map((participant) => toHex(participant)),
    })),
    proprietary: proprietaryView(fields),
    unknown: unknownView(fields, types),
  }
}

function originView({ fingerprint, path }: ReturnType<typeof decodeOrigin>): object {
  return { master_fingerprint: toHex(fingerprint), path: `m${pathText(path)}` }
}

function proprietaryView(fields: Fields): object[] | undefined {
  return listed(fields, globalField.proprietary, (key, value) => {
    const { identifier, subtype } = decodeProprietaryKey(fromHex(key))
    return {
      identifier: toHex(identifier),
      subtype,
      key: globalField.proprietary + key,
      value: toHex(value),
    }
  })
}

function unknownView(fields: Fields, types: { readonly [name: string]: string }) {
  return hexFields([...fields].filter(([key]) => !Object.values(types).includes(key.slice(0, 2))))
}

/** Shows each field of a type, or nothing if there is none. */
function listed(
  fields: Fields,
  type: string,
  show: (keyData: string, value: Uint8Array) => object,
): object[] | undefined {
  const all = Array.from(fieldsOfType(fields, type), ([keyData, value]) => show(keyData, value))
  return all.length === 0 ? undefined : all
}

function shown(fields: Fields, type: string, show: (value: Uint8Array) => unknown): unknown {
  const value = fields.get(type)
  return value && show(value)
}

function hexFields(fields: readonly (readonly [string, Uint8Array])[]): object | undefined {
  if (fields.length === 0) return undefined
  return Object.fromEntries(fields.map(([key, value]) => [key, toHex(value)]))
}
