import type { TransactionInput } from '@quorate/bitcoin-rules'
import { instructionsOf, payToPublicKeyHash, pushOf } from '@quorate/bitcoin-rules/script'
import { equalBytes, toHex } from '@quorate/protocol-api'
import { inScriptHash, inWitnessScriptHash, outputScript } from './output-scripts.ts'
import { multisigOf, scriptKind } from './script-kind.ts'

/** The keys and inner scripts that a signer knows for a scriptPubKey. */
export interface SigningData {
  readonly keys: readonly {
    readonly publicKey: Uint8Array
    readonly privateKey?: Uint8Array | undefined
  }[]
  readonly redeemScript?: Uint8Array | undefined
  readonly witnessScript?: Uint8Array | undefined
  /** The x-only key and the script tree that a taproot output commits to. */
  readonly internalKey?: Uint8Array | undefined
  readonly merkleRoot?: Uint8Array | undefined
  /** The miniscript of P2WSH, or the leaves of a taproot tree from left to right. */
  readonly paths?: readonly ScriptPath[] | undefined
}

/** A script by which a coin can be spent: P2WSH miniscript, or a leaf of a taproot tree. */
export interface ScriptPath {
  readonly script: Uint8Array
  /** As the script has them: 32 bytes each in a taproot leaf. */
  readonly publicKeys: readonly Uint8Array[]
  /** Only for a taproot leaf. */
  readonly controlBlock?: Uint8Array
  /** The ways to satisfy the script with these secrets that nobody else can alter. */
  solve(secrets: Secrets): Solution[]
}

export interface Secrets {
  readonly signatures: Signatures
  readonly preimageOf: (hashFunction: HashFunction, digest: string) => Uint8Array | undefined
}

export type HashFunction = 'sha256' | 'hash256' | 'ripemd160' | 'hash160'

/** The witness items below the script, and the time locks that the transaction must meet. */
export interface Solution {
  readonly stack: readonly Uint8Array[]
  readonly sequence: number | undefined
  readonly lockTime: number | undefined
}

/** Which keys must sign to spend a coin, and how. */
export interface SpendingConditions {
  readonly version: 'legacy' | 'witness' | 'taproot'
  readonly form: 'pubkey' | 'pubkeyhash' | 'multisig'
  /** The scriptCode that the signatures cover. */
  readonly code: Uint8Array
  /** For taproot, the output key. */
  readonly publicKeys: readonly Uint8Array[]
  readonly needed: number
  readonly redeemScript?: Uint8Array
  readonly witnessScript?: Uint8Array
}

/** Signatures by hex-encoded public key. */
export type Signatures = ReadonlyMap<string, Uint8Array>

/** The scriptSig and witness that spend a coin. */
export type Satisfaction = Pick<TransactionInput, 'unlockingScript' | 'witness'>

export const emptySatisfaction: Satisfaction = { unlockingScript: new Uint8Array(0), witness: [] }

/**
 * The spending conditions of a single key or a multisig (bare, P2SH, P2WSH or nested), or of a taproot
 * key path.
 * @returns undefined for any other script, or if too little is known
 */
export function conditionsOf(
  scriptPubKey: Uint8Array,
  known: SigningData,
): SpendingConditions | undefined {
  const kind = scriptKind(scriptPubKey)
  if (kind === 'witness_v1_taproot') {
    return {
      version: 'taproot',
      form: 'pubkey',
      code: scriptPubKey,
      publicKeys: [scriptPubKey.subarray(2)],
      needed: 1,
    }
  }
  if (kind !== 'scripthash') return witnessConditions(scriptPubKey, known)
  const redeemScript = [
    known.redeemScript,
    known.witnessScript && inWitnessScriptHash(known.witnessScript),
    ...known.keys.map(({ publicKey }) => outputScript('bech32', publicKey)),
  ].find((script) => script && equalBytes(inScriptHash(script), scriptPubKey))
  const conditions = redeemScript && witnessConditions(redeemScript, known)
  return conditions && { ...conditions, redeemScript }
}

function witnessConditions(script: Uint8Array, known: SigningData): SpendingConditions | undefined {
  if (scriptKind(script) === 'witness_v0_keyhash') {
    return keyConditions('witness', payToPublicKeyHash(script.subarray(2)), known)
  }
  const { witnessScript } = known
  if (witnessScript && equalBytes(inWitnessScriptHash(witnessScript), script)) {
    const conditions = keyConditions('witness', witnessScript, known)
    return conditions && { ...conditions, witnessScript }
  }
  return keyConditions('legacy', script, known)
}

function keyConditions(
  version: SpendingConditions['version'],
  code: Uint8Array,
  { keys }: SigningData,
): SpendingConditions | undefined {
  const form = scriptKind(code)
  if (form === 'pubkeyhash') {
    const key = keys.find(({ publicKey }) => equalBytes(outputScript('legacy', publicKey), code))
    return key && { version, form, code, publicKeys: [key.publicKey], needed: 1 }
  }
  if (form === 'pubkey') return { version, form, code, publicKeys: dataIn(code), needed: 1 }
  const multisig = multisigOf(code)
  return multisig && { version, form: 'multisig', code, ...multisig }
}

/** The signatures that count, in the order in which the script wants them. */
export function usedSignatures(
  { publicKeys, needed }: SpendingConditions,
  signatures: Signatures,
): Uint8Array[] {
  return publicKeys.flatMap((key) => signatures.get(toHex(key)) ?? []).slice(0, needed)
}

/** Builds the scriptSig and witness. Missing signatures leave empty items for the next signer. */
export function satisfactionOf(
  conditions: SpendingConditions,
  used: readonly Uint8Array[],
): Satisfaction {
  const { version, form, publicKeys, needed, redeemScript, witnessScript } = conditions
  const empty = new Uint8Array(0)
  const stack = [
    // OP_CHECKMULTISIG takes one element too many.
    ...(form === 'multisig' ? [empty] : []),
    ...Array.from({ length: needed }, (_, i) => used[i] ?? empty),
    ...(form === 'pubkeyhash' ? publicKeys : []),
    ...(witnessScript ? [witnessScript] : []),
  ]
  const pushed = [...(version === 'legacy' ? stack : []), ...(redeemScript ? [redeemScript] : [])]
  return {
    unlockingScript: Uint8Array.from(Buffer.concat(pushed.map(pushOf))),
    witness: version === 'legacy' ? [] : stack,
  }
}

/** A placeholder of the maximum size, for estimating fees. */
export function maxSatisfaction(conditions: SpendingConditions): Satisfaction {
  const signature = new Uint8Array(conditions.version === 'taproot' ? 64 : 72)
  return satisfactionOf(
    conditions,
    conditions.publicKeys.map(() => signature),
  )
}

export function hasSatisfaction({ unlockingScript, witness }: Satisfaction): boolean {
  return unlockingScript.length + witness.length > 0
}

/** The data that a script pushes. */
export function dataIn(script: Uint8Array): Uint8Array[] {
  const pushed = Array.from(instructionsOf(script), ({ data, end }) => script.subarray(data, end))
  return pushed.filter(({ length }) => length > 0)
}
