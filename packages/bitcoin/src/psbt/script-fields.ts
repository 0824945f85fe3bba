/** The fields of a PSBT for taproot trees (BIP371) and miniscript. */

import { hashOfLeaf, tapscriptLeaf } from '@quorate/bitcoin-rules/script'
import { equalBytes, fromHex, toHex } from '@quorate/protocol-api'
import type { DescribedScript } from '../descriptors/described-script.ts'
import type { DerivedKey } from '../descriptors/key-expression.ts'
import { scriptPathOf } from '../descriptors/miniscript.ts'
import { inScriptHash, inWitnessScriptHash, xOnly } from '../keys/output-scripts.ts'
import { scriptKind } from '../keys/script-kind.ts'
import type { ScriptPath, Secrets, SigningData } from '../keys/spending-conditions.ts'
import { countedBytes, int32Bytes, listBytes } from '../wire-bytes.ts'
import { type Fields, fieldsOfType, inputField, type outputField } from './fields.ts'

/** A control block has this many bytes before the hashes of its proof. */
const controlHeaderBytes = 33

export function addTaprootFields(
  fields: Fields,
  types: typeof inputField | typeof outputField,
  { keys, internalKey, merkleRoot, paths = [] }: DescribedScript,
  withOrigins: boolean,
): void {
  if (internalKey) fields.set(types.tapInternalKey, internalKey)
  const signersByLeaf = paths.map(({ script, publicKeys }) => ({
    hash: hashOfLeaf(script),
    signers: new Set(publicKeys.map((key) => toHex(key))),
  }))
  for (const key of withOrigins ? keys : []) {
    const publicKey = toHex(xOnly(key.publicKey))
    const leafHashes = signersByLeaf
      .filter(({ signers }) => signers.has(publicKey))
      .map(({ hash }) => hash)
    fields.set(
      types.tapBip32Derivation + publicKey,
      Buffer.concat([listBytes(leafHashes), encodeOrigin(key)]),
    )
  }
  if (merkleRoot === undefined) return
  const leaves = paths.flatMap(({ script, controlBlock }) =>
    controlBlock ? { script, controlBlock } : [],
  )
  if ('tapTree' in types) {
    const encoded = leaves.flatMap(({ script, controlBlock }) => [
      Uint8Array.of((controlBlock.length - controlHeaderBytes) / 32, tapscriptLeaf),
      countedBytes(script),
    ])
    fields.set(types.tapTree, Buffer.concat(encoded))
    return
  }
  fields.set(types.tapMerkleRoot, merkleRoot)
  for (const { script, controlBlock } of leaves)
    fields.set(
      types.tapLeafScript + toHex(controlBlock),
      Uint8Array.from([...script, tapscriptLeaf]),
    )
}

export function encodeOrigin({ fingerprint, path }: DerivedKey): Uint8Array {
  return Buffer.concat([fingerprint, ...path.map(int32Bytes)])
}

/** What the signer knows about an input's script, completed with what the input's fields tell. */
export function signingDataIn(
  fields: Fields,
  scriptPubKey: Uint8Array,
  known: SigningData = { keys: [] },
): SigningData {
  if (known.paths !== undefined) return known
  const publicKeys = known.keys.map(({ publicKey }) => publicKey)
  if (scriptKind(scriptPubKey) === 'witness_v1_taproot') {
    return {
      ...known,
      internalKey: known.internalKey ?? fields.get(inputField.tapInternalKey),
      merkleRoot: fields.get(inputField.tapMerkleRoot),
      paths: leavesIn(fields, publicKeys.map(xOnly)),
    }
  }
  const witnessScript = fields.get(inputField.witnessScript)
  if (witnessScript === undefined) return known
  const program = inWitnessScriptHash(witnessScript)
  const isNested = equalBytes(inScriptHash(program), scriptPubKey)
  if (!isNested && !equalBytes(program, scriptPubKey)) return known
  const named = keysIn(fields, [inputField.partialSig, inputField.bip32Derivation], 33)
  const path = scriptPathOf(witnessScript, false, [...named, ...publicKeys])
  return { ...known, redeemScript: isNested ? program : undefined, paths: path && [path] }
}

function leavesIn(fields: Fields, signers: readonly Uint8Array[]): ScriptPath[] {
  const named = keysIn(fields, [inputField.tapScriptSig, inputField.tapBip32Derivation], 32)
  return [...fieldsOfType(fields, inputField.tapLeafScript)].flatMap(([controlBlock, leaf]) => {
    if (leaf.at(-1) !== tapscriptLeaf) return []
    const path = scriptPathOf(leaf.subarray(0, -1), true, [...named, ...signers])
    return path ? { ...path, controlBlock: fromHex(controlBlock) } : []
  })
}

/** The public keys with which the keys of these fields begin. */
function keysIn(fields: Fields, types: readonly string[], keyBytes: number): Uint8Array[] {
  return types
    .flatMap((type) => [...fieldsOfType(fields, type).keys()])
    .map((keyData) => fromHex(keyData).subarray(0, keyBytes))
}

/** Maps a public key, in hex, to the key of the field that holds its signature for this script. */
export function signatureFieldsOf({
  script,
  controlBlock,
}: ScriptPath): (publicKey: string) => string {
  if (controlBlock === undefined) return (publicKey) => inputField.partialSig + publicKey
  const leafHash = toHex(hashOfLeaf(script))
  return (publicKey) => inputField.tapScriptSig + publicKey + leafHash
}

/** The signatures and preimages that an input has for a script. */
export function secretsIn(fields: Fields, path: ScriptPath): Secrets {
  const signatures = new Map<string, Uint8Array>()
  const fieldOf = signatureFieldsOf(path)
  for (const publicKey of path.publicKeys.map((key) => toHex(key))) {
    const signature = fields.get(fieldOf(publicKey))
    if (signature !== undefined) signatures.set(publicKey, signature)
  }
  return { signatures, preimageOf: (name, digest) => fields.get(inputField[name] + digest) }
}
