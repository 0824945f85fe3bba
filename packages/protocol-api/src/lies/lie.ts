import type { Random } from '@quorate/primitives/random'
import { encode, equalBytes, type NodeId, type Type, toHex } from '../contract/index.ts'
import { changeOnePart, type Knowledge, type Lie } from './changes.ts'
import { partsOfMessage, withPart } from './parts.ts'
import type { Rehearsal } from './rehearsal.ts'

/** A Byzantine node that is about to send a message to one receiver. */
export interface LyingSender extends Knowledge {
  readonly type: Type<unknown>
  readonly random: Random
  /** Signs as a Byzantine node. Undefined for any other signer. */
  signAs(signer: NodeId, bytes: Uint8Array): Uint8Array | undefined
  /** Tries a message on the receiver. */
  rehearse(message: unknown): Rehearsal
}

/** A signature may cover a digest of something that holds another signature. */
const maxRepairs = 5

/**
 * Makes up a well-formed variant of a message, to which the receiver reacts. Undefined if this attempt fails.
 *
 * The sender does not know what the protocol signs or hashes, so it watches the receiver check the lie. It signs
 * the bytes for which its own signature was rejected, and replaces each digest that came out differently.
 */
export function lieAbout(truth: unknown, sender: LyingSender): Lie | undefined {
  const { type, random } = sender
  const target = random.pick(['any', 'any', 'value'] as const)
  const first = changeOnePart(type, truth, target, sender, random)
  if (!first) return undefined
  const alone = accepted(first, truth, sender)
  if (alone) return alone
  // Another value mostly needs a second change, to the certificate that would give it away.
  for (let tries = target === 'value' ? 4 : random.below(2); tries > 0; tries -= 1) {
    const second = changeOnePart(
      type,
      first.message,
      random.pick(['any', 'list', 'list'] as const),
      sender,
      random,
    )
    const both =
      second &&
      accepted(
        { message: second.message, changes: [...first.changes, ...second.changes] },
        truth,
        sender,
      )
    if (both) return both
  }
  return undefined
}

/** The lie with its signatures and digests repaired. Undefined if it is malformed, or the receiver ignores it. */
export function accepted(lie: Lie, truth: unknown, sender: LyingSender): Lie | undefined {
  if (!isWellFormed(sender.type, lie.message)) return undefined
  const result = repaired(lie, truth, sender)
  return result && !sender.type.equal(result.message, truth) ? result : undefined
}

/**
 * Another node's message as the sender's own, so that the sender votes for whatever others vote for. Undefined if the
 * receiver ignores it.
 */
export function echoOf(original: unknown, author: NodeId, sender: LyingSender): Lie | undefined {
  // The node ids in a list belong to a certificate, whose signers must stay.
  const own = partsOfMessage(sender.type, original)
    .filter(
      ({ type, value, name }) => type.name === 'nodeId' && value === author && !name.includes('[]'),
    )
    .reduce((message, { path }) => withPart(sender.type, message, path, sender.self), original)
  return repaired({ message: own, changes: [] }, original, sender)
}

function repaired(lie: Lie, truth: unknown, sender: LyingSender): Lie | undefined {
  let { message } = lie
  let known: readonly Uint8Array[] | undefined
  for (let repairs = 0; repairs <= maxRepairs; repairs += 1) {
    const { hasReacted, digests, rejected } = sender.rehearse(message)
    const before = known ?? (digests.length > 0 ? sender.rehearse(truth).digests : [])
    const fixes = [
      ...digests.map((digest, i) => [before[i], digest] as const),
      ...rejected.map((one) => [one.signature, sender.signAs(one.signer, one.bytes)] as const),
    ]
    if (digests.length > 0) known = before.map((digest, i) => digests[i] ?? digest)
    const next = withBytesReplaced(sender.type, message, fixes)
    if (next === message)
      return hasReacted ? { ...lie, message, hasRejectedSignature: rejected.length > 0 } : undefined
    message = next
  }
  return undefined
}

function withBytesReplaced(
  type: Type<unknown>,
  message: unknown,
  fixes: readonly (readonly [old: Uint8Array | undefined, fixed: Uint8Array | undefined])[],
): unknown {
  let result = message
  for (const { value, path } of fixes.length === 0 ? [] : partsOfMessage(type, message)) {
    // Some protocols keep digests as hexadecimal text.
    const isSame = (bytes: Uint8Array) =>
      typeof value === 'string' ? toHex(bytes) === value : equalBytes(bytes, value as Uint8Array)
    if (typeof value !== 'string' && !(value instanceof Uint8Array)) continue
    const [, fixed] = fixes.find(([old, fix]) => old && fix && isSame(old) && !isSame(fix)) ?? []
    if (fixed)
      result = withPart(type, result, path, typeof value === 'string' ? toHex(fixed) : fixed)
  }
  return result
}

/** Some types allow less than their parts do, such as a list of nodes in ascending order. */
function isWellFormed(type: Type<unknown>, message: unknown): boolean {
  try {
    encode(type, message)
    return true
  } catch {
    return false
  }
}
