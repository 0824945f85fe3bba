import { sha256 } from '@quorate/primitives/sha256'
import type { ExpiringKeys } from '../contract/expiring-keys.ts'
import type { Micros, NodeId } from '../contract/identity.ts'
import { bytes, encode, natural, struct } from '../contract/schema/index.ts'
import type { VerifiableLottery } from '../contract/verifiable-lottery.ts'
import type { IdealSignatures } from './signatures.ts'

// The lottery and the expiring keys are ideal signatures under other signers' numbers, which `Host.sign`
// cannot reach.
const lotterySigners = 1 << 24
const expiringSigners = 2 << 24

const Numbered = struct({ number: natural, bytes })

/** An ideal signature is unique and unpredictable, so its hash is a verifiable random function. */
export function idealLottery(signatures: IdealSignatures, self: NodeId): VerifiableLottery {
  return {
    draw(seed, round) {
      const input = encode(Numbered, { number: round, bytes: seed })
      const proof = signatures.sign(lotterySigners + self, input)
      return { value: valueOfProof(proof), proof }
    },
    verify(node, seed, round, proof) {
      const input = encode(Numbered, { number: round, bytes: seed })
      return signatures.verify(lotterySigners + node, input, proof)
        ? valueOfProof(proof)
        : undefined
    },
  }
}

/** The first 48 bits of the proof's hash, as a fraction. */
function valueOfProof(proof: Uint8Array): number {
  const digest = sha256(proof)
  let value = 0
  for (let i = 5; i >= 0; i--) value = (value + (digest[i] as number)) / 256
  return value
}

/** @param erasedUntil the node has erased the keys that expire at or before the time that this returns */
export function idealExpiringKeys(
  signatures: IdealSignatures,
  self: NodeId,
  erasedUntil: () => Micros,
): ExpiringKeys {
  return {
    sign(expiryMicros, content) {
      if (expiryMicros <= erasedUntil()) return undefined
      const input = encode(Numbered, { number: expiryMicros, bytes: content })
      return signatures.sign(expiringSigners + self, input)
    },
    verify(signer, expiryMicros, content, signature) {
      const input = encode(Numbered, { number: expiryMicros, bytes: content })
      return signatures.verify(expiringSigners + signer, input, signature)
    },
  }
}
