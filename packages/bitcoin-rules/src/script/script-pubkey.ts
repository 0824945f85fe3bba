import { equalBytes } from '@quorate/primitives/equal-bytes'
import { op } from './opcodes.ts'
import { pushOf } from './pushes.ts'
import { joined } from './serialization.ts'

/** The scriptPubKey forms that the consensus rules recognise. */

/** A script longer than this fails whenever it is run. */
export const maxScriptBytes = 10_000
const hashBytes = 20

/** Whether an output is provably unspendable, and so is kept out of the UTXO set. */
export function isUnspendable(scriptPubKey: Uint8Array): boolean {
  return scriptPubKey[0] === op.RETURN || scriptPubKey.length > maxScriptBytes
}

/** P2PK: <key> CHECKSIG. The earliest blocks use this form. */
export function payToPublicKey(publicKey: Uint8Array): Uint8Array {
  return joined([pushOf(publicKey), Uint8Array.of(op.CHECKSIG)])
}

/** P2PKH: DUP HASH160 <20 bytes> EQUALVERIFY CHECKSIG. */
export function payToPublicKeyHash(keyHash: Uint8Array): Uint8Array {
  return joined([
    Uint8Array.of(op.DUP, op.HASH160, hashBytes),
    keyHash,
    Uint8Array.of(op.EQUALVERIFY, op.CHECKSIG),
  ])
}

/** The key hash of a P2PKH script. */
export function publicKeyHashOf(script: Uint8Array): Uint8Array | undefined {
  const keyHash = script.subarray(3, 3 + hashBytes)
  if (keyHash.length < hashBytes) return undefined
  return equalBytes(script, payToPublicKeyHash(keyHash)) ? keyHash : undefined
}

/** P2SH: HASH160 <20 bytes> EQUAL (BIP16). */
export function payToScriptHash(scriptHash: Uint8Array): Uint8Array {
  return joined([Uint8Array.of(op.HASH160, hashBytes), scriptHash, Uint8Array.of(op.EQUAL)])
}

/** Whether a scriptPubKey is P2SH (BIP16). */
export function isPayToScriptHash(script: Uint8Array): boolean {
  return (
    script.length === hashBytes + 3 &&
    script[0] === op.HASH160 &&
    script[1] === hashBytes &&
    script[hashBytes + 2] === op.EQUAL
  )
}

/** The version and program of a segwit output (BIP141). */
export interface WitnessProgram {
  /** 0 to 16. */
  readonly version: number
  readonly program: Uint8Array
}

/** A version and one push of 2 to 40 bytes: the coin is unlocked by a witness (BIP141). */
export function payToWitnessProgram({ version, program }: WitnessProgram): Uint8Array {
  const opcode = version === 0 ? op[0] : op[1] + version - 1
  return joined([Uint8Array.of(opcode, program.length), program])
}

/** The witness program of a script, if it is one. */
export function witnessProgramOf(script: Uint8Array): WitnessProgram | undefined {
  const [first = 0, length = 0] = script
  if (script.length < 4 || script.length > 42 || length !== script.length - 2) return undefined
  if (first !== op[0] && (first < op[1] || first > op[16])) return undefined
  return { version: first === op[0] ? 0 : first - op[1] + 1, program: script.subarray(2) }
}

/** Version 1 and the bytes 4e73: an anchor, which anyone may spend with an empty witness. */
export function isAnchor({ version, program }: WitnessProgram): boolean {
  return version === 1 && program.length === 2 && program[0] === 0x4e && program[1] === 0x73
}
