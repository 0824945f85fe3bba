import type { TransactionInput } from '@quorate/core/bitcoin-rules'
import { instructionsOf, op, payToPublicKeyHash, pushOf } from '@quorate/core/bitcoin-rules/script'
import { toHex } from '@quorate/core/model'
import { inScriptHash, inWitnessScriptHash, outputScript } from './output-scripts.ts'
import { scriptKind } from './script-kind.ts'

/** What somebody knows of a locking script: keys, and the scripts behind its hashes. */
export interface Knowledge {
  readonly keys: readonly {
    readonly publicKey: Uint8Array
    readonly privateKey?: Uint8Array | undefined
  }[]
  readonly redeemScript?: Uint8Array | undefined
  readonly witnessScript?: Uint8Array | undefined
}

/** Who must sign for a coin, and how. */
export interface SpendingTerms {
  readonly version: 'legacy' | 'witness' | 'taproot'
  readonly form: 'pubkey' | 'pubkeyhash' | 'multisig'
  /** The script that the signatures cover. */
  readonly code: Uint8Array
  /** In taproot the output's key. */
  readonly publicKeys: readonly Uint8Array[]
  readonly needed: number
  readonly redeemScript?: Uint8Array
  readonly witnessScript?: Uint8Array
}

/** By their public keys in hexadecimal digits. */
export type Signatures = ReadonlyMap<string, Uint8Array>

/** What an input says to spend its coin. */
export type Unlocking = Pick<TransactionInput, 'unlockingScript' | 'witness'>

export const noUnlocking: Unlocking = { unlockingScript: new Uint8Array(0), witness: [] }

/**
 * The terms of one key or of a multisig: bare, within P2SH, P2WSH or both. Of taproot, the key path.
 * @returns undefined for any other script, and where too little is known
 */
export function termsOf(lockingScript: Uint8Array, known: Knowledge): SpendingTerms | undefined {
  const kind = scriptKind(lockingScript)
  if (kind === 'witness_v1_taproot') {
    return {
      version: 'taproot',
      form: 'pubkey',
      code: lockingScript,
      publicKeys: [lockingScript.subarray(2)],
      needed: 1,
    }
  }
  if (kind !== 'scripthash') return witnessTerms(lockingScript, known)
  const redeemScript = [
    known.redeemScript,
    known.witnessScript && inWitnessScriptHash(known.witnessScript),
    ...known.keys.map(({ publicKey }) => outputScript('bech32', publicKey)),
  ].find((script) => script && areEqual(inScriptHash(script), lockingScript))
  const terms = redeemScript && witnessTerms(redeemScript, known)
  return terms && { ...terms, redeemScript }
}

function witnessTerms(script: Uint8Array, known: Knowledge): SpendingTerms | undefined {
  if (scriptKind(script) === 'witness_v0_keyhash') {
    return keyTerms('witness', payToPublicKeyHash(script.subarray(2)), known)
  }
  const { witnessScript } = known
  if (witnessScript && areEqual(inWitnessScriptHash(witnessScript), script)) {
    const terms = keyTerms('witness', witnessScript, known)
    return terms && { ...terms, witnessScript }
  }
  return keyTerms('legacy', script, known)
}

function keyTerms(
  version: SpendingTerms['version'],
  code: Uint8Array,
  { keys }: Knowledge,
): SpendingTerms | undefined {
  const form = scriptKind(code)
  if (form === 'pubkeyhash') {
    const key = keys.find(({ publicKey }) => areEqual(outputScript('legacy', publicKey), code))
    return key && { version, form, code, publicKeys: [key.publicKey], needed: 1 }
  }
  if (form !== 'pubkey' && form !== 'multisig') return undefined
  const needed = form === 'pubkey' ? 1 : (code[0] as number) - op[1] + 1
  return { version, form, code, publicKeys: dataIn(code), needed }
}

/** The signatures that count, in the order in which the script wants them. */
export function usedSignatures(
  { publicKeys, needed }: SpendingTerms,
  signatures: Signatures,
): Uint8Array[] {
  return publicKeys.flatMap((key) => signatures.get(toHex(key)) ?? []).slice(0, needed)
}

/** Signatures that are missing leave empty places, for the next signer. */
export function unlockingOf(terms: SpendingTerms, used: readonly Uint8Array[]): Unlocking {
  const { version, form, publicKeys, needed, redeemScript, witnessScript } = terms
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

/** As long as the real one can be: what a fee is counted by. */
export function longestUnlocking(terms: SpendingTerms): Unlocking {
  const signature = new Uint8Array(terms.version === 'taproot' ? 64 : 72)
  return unlockingOf(
    terms,
    terms.publicKeys.map(() => signature),
  )
}

export function isUnlocked({ unlockingScript, witness }: Unlocking): boolean {
  return unlockingScript.length + witness.length > 0
}

/** The data that a script pushes. */
export function dataIn(script: Uint8Array): Uint8Array[] {
  const pushed = Array.from(instructionsOf(script), ({ data, end }) => script.subarray(data, end))
  return pushed.filter(({ length }) => length > 0)
}

export function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  return Buffer.compare(one, other) === 0
}
