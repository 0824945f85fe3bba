/** The roles of BIP174: updater, signer, combiner, finalizer and extractor. */

import {
  decodeTransaction,
  encodeTransaction,
  type Outpoint,
  outpointOf,
  Transaction,
  type TransactionOutput,
} from '@quorate/bitcoin-rules'
import { hashType, witnessProgramOf } from '@quorate/bitcoin-rules/script'
import { fromHex, toHex } from '@quorate/protocol-api'
import type { DescribedScript } from '../descriptors/described-script.ts'
import { scriptKind } from '../keys/script-kind.ts'
import { satisfactionByScript } from '../keys/script-paths.ts'
import { Signer, type SpentOutputs } from '../keys/signing.ts'
import {
  conditionsOf,
  emptySatisfaction,
  hasSatisfaction,
  type Satisfaction,
  type SigningData,
  type SpendingConditions,
  satisfactionOf,
  usedSignatures,
} from '../keys/spending-conditions.ts'
import { RpcError } from '../rpc-error.ts'
import { countedBytes, int32Bytes, int64Bytes, listBytes } from '../wire-bytes.ts'
import {
  decodeOutput,
  decodeUint32,
  decodeWitness,
  type Fields,
  fieldsOfType,
  inputField,
  outputField,
} from './fields.ts'
import type { Psbt } from './psbt.ts'
import {
  addTaprootFields,
  encodeOrigin,
  secretsIn,
  signatureFieldsOf,
  signingDataIn,
} from './script-fields.ts'

/** The length of a Schnorr signature. A sighash type other than the default adds one byte. */
const schnorrBytes = 64

/** Looks up what a wallet or a list of descriptors knows about a script. */
export type Describe = (scriptPubKey: Uint8Array) => DescribedScript | undefined

/** What an updater can look up. */
export interface UpdateSources {
  readonly describe: Describe
  readonly findTransaction: (id: string) => Transaction | undefined
  /** For an input whose transaction is not at hand. That suffices only if it is a segwit input. */
  readonly findCoin?: (outpoint: Outpoint) => TransactionOutput | undefined
}

/** Adds the UTXOs that the inputs spend, and the known scripts and key derivations. */
export function update(
  psbt: Psbt,
  { describe, findTransaction, findCoin }: UpdateSources,
  withOrigins: boolean,
): void {
  const given = spentOutputsOf(psbt)
  for (const [i, { previousId, previousIndex }] of psbt.transaction.inputs.entries()) {
    const fields = psbt.inputs[i] as Fields
    const previous = findTransaction(previousId)
    const spent =
      previous === undefined
        ? (given[i] ?? findCoin?.(outpointOf(previousId, previousIndex)))
        : previous.outputs[previousIndex]
    if (spent === undefined || isFinal(fields)) continue
    if (previous) fields.set(inputField.nonWitnessUtxo, encodeTransaction(previous))
    addScript(fields, inputField, describe(spent.lockingScript), withOrigins)
    if (witnessProgramOf(fields.get(inputField.redeemScript) ?? spent.lockingScript)) {
      fields.set(
        inputField.witnessUtxo,
        Buffer.concat([int64Bytes(spent.value), countedBytes(spent.lockingScript)]),
      )
    }
  }
  for (const [i, { lockingScript }] of psbt.transaction.outputs.entries()) {
    addScript(psbt.outputs[i] as Fields, outputField, describe(lockingScript), withOrigins)
  }
  if (psbt.inputs.every(commitsToAllCoins))
    for (const fields of psbt.inputs) fields.delete(inputField.nonWitnessUtxo)
}

/** A taproot signature covers the amounts of all inputs, so its signer needs no previous transactions. */
function commitsToAllCoins(fields: Fields): boolean {
  const spent = fields.get(inputField.witnessUtxo)
  const [type = hashType.default] = fields.get(inputField.sighashType) ?? []
  const program = spent && witnessProgramOf(decodeOutput(spent).lockingScript)
  return program !== undefined && program.version > 0 && (type & hashType.anyoneCanPay) === 0
}

function addScript(
  fields: Fields,
  types: typeof inputField | typeof outputField,
  script: DescribedScript | undefined,
  withOrigins: boolean,
): void {
  if (script === undefined) return
  if (script.redeemScript) fields.set(types.redeemScript, script.redeemScript)
  if (script.witnessScript) fields.set(types.witnessScript, script.witnessScript)
  if (scriptKind(script.scriptPubKey) === 'witness_v1_taproot')
    addTaprootFields(fields, types, script, withOrigins)
  else if (withOrigins)
    for (const key of script.keys)
      fields.set(types.bip32Derivation + toHex(key.publicKey), encodeOrigin(key))
}

/**
 * Adds the signatures of these keys, also to a script that only the PSBT describes.
 * @throws RpcError if an input names another sighash type than `type`
 */
export function sign(
  psbt: Psbt,
  signingDataOf: (scriptPubKey: Uint8Array, namesTaprootKeys: boolean) => SigningData,
  type: number,
): void {
  const spent = spentOutputsOf(psbt)
  const signer = new Signer(psbt.transaction, spent)
  for (const [i, fields] of psbt.inputs.entries()) {
    const coin = spent[i]
    if (coin === undefined || isFinal(fields)) continue
    const namesTaprootKeys =
      fields.has(inputField.tapInternalKey) ||
      fieldsOfType(fields, inputField.tapBip32Derivation).size > 0
    const own = signingDataOf(coin.lockingScript, namesTaprootKeys)
    const known = signingDataIn(fields, coin.lockingScript, own)
    const conditions = pendingConditions(fields, coin, known.keys)
    const isTaproot = conditions?.version === 'taproot'
    checkSighashType(fields, type === hashType.default && !isTaproot ? hashType.all : type)
    const added: Fields = new Map()
    for (const [key, signature] of conditions ? signer.sign(i, conditions, known, type) : [])
      added.set(isTaproot ? inputField.tapKeySig : inputField.partialSig + key, signature)
    for (const path of known.paths ?? []) {
      const fieldOf = signatureFieldsOf(path)
      for (const [key, signature] of signer.signPath(i, path, known, type))
        added.set(fieldOf(key), signature)
    }
    if (added.size > 0 && type !== hashType.default)
      added.set(inputField.sighashType, int32Bytes(type))
    for (const [key, value] of added) fields.set(key, value)
  }
}

/** A signer must ask for the type that an input names, so that a PSBT cannot weaken a signature. */
function checkSighashType(fields: Fields, type: number): void {
  const named = fields.get(inputField.sighashType)
  if (named === undefined || decodeUint32(named) === type) return
  throw new RpcError(
    'deserialization',
    'Specified sighash value does not match value stored in PSBT',
  )
}

/**
 * One PSBT with the inputs and outputs of several, in their order. Their signatures are dropped, because
 * they do not cover the new transaction.
 */
export function joined(psbts: readonly Psbt[]): Psbt {
  const { partialSig, finalScriptSig, finalScriptWitness, tapKeySig, tapScriptSig } = inputField
  const transactions = psbts.map(({ transaction }) => transaction)
  const inputs = psbts.flatMap((psbt) => psbt.inputs).map((fields) => new Map(fields))
  for (const fields of inputs)
    removeTypes(fields, [partialSig, finalScriptSig, finalScriptWitness, tapKeySig, tapScriptSig])
  return {
    transaction: new Transaction({
      version: transactions.reduce((max, { version }) => Math.max(max, version), 1),
      inputs: transactions.flatMap((transaction) => transaction.inputs),
      outputs: transactions.flatMap((transaction) => transaction.outputs),
      lockTime: transactions.reduce((min, { lockTime }) => Math.min(min, lockTime), 2 ** 32 - 1),
    }),
    global: new Map(psbts.toReversed().flatMap(({ global }) => [...global])),
    inputs,
    outputs: psbts.flatMap(({ outputs }) => outputs),
  }
}

/** All fields of two PSBTs of the same transaction. */
export function combined(one: Psbt, other: Psbt): Psbt {
  const both = (first: Fields, second: Fields = new Map()) => new Map([...second, ...first])
  return {
    transaction: one.transaction,
    global: both(one.global, other.global),
    inputs: one.inputs.map((fields, i) => both(fields, other.inputs[i])),
    outputs: one.outputs.map((fields, i) => both(fields, other.outputs[i])),
  }
}

/**
 * Writes the script and the witness of each input that has enough signatures, and removes their parts.
 * @param describe supplies keys that a miniscript names by their hashes, if the PSBT has no origins
 */
export function finalize(psbt: Psbt, describe?: Describe): void {
  const {
    nonWitnessUtxo: _previous,
    witnessUtxo: _spent,
    proprietary: _kept,
    ...parts
  } = inputField
  const spent = spentOutputsOf(psbt)
  for (const [i, fields] of psbt.inputs.entries()) {
    const coin = spent[i]
    if (coin === undefined || isFinal(fields) || !signaturesHaveNamedType(fields)) continue
    const { conditions, used } = progressOf(fields, coin)
    const known = signingDataIn(fields, coin.lockingScript, describe?.(coin.lockingScript))
    const satisfaction =
      conditions !== undefined && used.length >= conditions.needed
        ? satisfactionOf(conditions, used)
        : satisfactionByScript(psbt.transaction, i, known, (path) => secretsIn(fields, path))
    if (satisfaction === undefined) continue
    removeTypes(fields, Object.values(parts))
    const { unlockingScript, witness } = satisfaction
    if (unlockingScript.length > 0) fields.set(inputField.finalScriptSig, unlockingScript)
    if (witness.length > 0)
      fields.set(inputField.finalScriptWitness, listBytes(witness.map(countedBytes)))
  }
}

/** Whether every signature has the input's sighash type, or the default if it names none (BIP174). */
function signaturesHaveNamedType(fields: Fields): boolean {
  const [named] = fields.get(inputField.sighashType) ?? []
  const signaturesOf = (type: string) => [...fieldsOfType(fields, type).values()]
  const schnorr = [inputField.tapKeySig, inputField.tapScriptSig].flatMap(signaturesOf)
  return (
    signaturesOf(inputField.partialSig).every((one) => one.at(-1) === (named || hashType.all)) &&
    schnorr.every((one) => (one[schnorrBytes] ?? hashType.default) === (named ?? hashType.default))
  )
}

/** The spending conditions of a non-final input according to the PSBT, and its usable signatures. */
export function progressOf(fields: Fields, spent: TransactionOutput | undefined) {
  const signatures = fieldsOfType(fields, inputField.partialSig)
  const named = [...signatures.keys(), ...fieldsOfType(fields, inputField.bip32Derivation).keys()]
  const conditions = pendingConditions(
    fields,
    spent,
    named.map((key) => ({ publicKey: fromHex(key) })),
  )
  if (conditions?.version === 'taproot')
    return { conditions, used: [...fieldsOfType(fields, inputField.tapKeySig).values()] }
  return { conditions, used: conditions ? usedSignatures(conditions, signatures) : [] }
}

function removeTypes(fields: Fields, types: readonly string[]): void {
  for (const key of fields.keys())
    if (types.some((type) => key.startsWith(type))) fields.delete(key)
}

/** @returns undefined unless all inputs are final */
export function extracted({ transaction, inputs: fields }: Psbt): Transaction | undefined {
  const inputs = transaction.inputs.map((input, i) => ({
    ...input,
    ...finalSatisfaction(fields[i] as Fields),
  }))
  return inputs.every(hasSatisfaction) ? new Transaction({ ...transaction, inputs }) : undefined
}

/** Empty while the input is not final. */
export function finalSatisfaction(fields: Fields): Satisfaction {
  const witness = fields.get(inputField.finalScriptWitness)
  const scriptSig = fields.get(inputField.finalScriptSig) ?? emptySatisfaction.unlockingScript
  return { unlockingScript: scriptSig, witness: witness ? decodeWitness(witness) : [] }
}

export function spentOutputsOf({ transaction, inputs }: Psbt): SpentOutputs {
  return transaction.inputs.map(({ previousIndex }, i) => {
    const whole = inputs[i]?.get(inputField.nonWitnessUtxo)
    const output = inputs[i]?.get(inputField.witnessUtxo)
    if (whole === undefined) return output && decodeOutput(output)
    return decodeTransaction(whole).outputs[previousIndex]
  })
}

/** The spending conditions of an input that is not final yet. */
function pendingConditions(
  fields: Fields,
  spent: TransactionOutput | undefined,
  keys: SigningData['keys'],
): SpendingConditions | undefined {
  if (spent === undefined || isFinal(fields)) return undefined
  return conditionsOf(spent.lockingScript, {
    keys,
    redeemScript: fields.get(inputField.redeemScript),
    witnessScript: fields.get(inputField.witnessScript),
  })
}

export function isFinal(fields: Fields): boolean {
  return fields.has(inputField.finalScriptSig) || fields.has(inputField.finalScriptWitness)
}
