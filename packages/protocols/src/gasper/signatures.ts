/** What validators sign, and the checks of a message that need no chain. */
import { encode, list, natural, sha256, text, toHex, union } from '@quorate/protocol-api'
import { fitsInBlock } from '../chains/mempool.ts'
import {
  Attestation,
  Block,
  BlockContent,
  Checkpoint,
  Header,
  type Root,
} from './gasper.messages.ts'
import type { Gasper } from './gasper.ts'

/** The kind is the signature's domain: no signature is valid for both. */
const Signed = union({
  header: { slot: natural, proposer: natural, root: text },
  attestation: {
    slot: natural,
    head: text,
    source: Checkpoint,
    target: Checkpoint,
    validators: list(natural),
  },
})

export type AttestationData = Pick<Attestation, 'slot' | 'head' | 'source' | 'target'>

/** A root is 64 bits of a SHA-256 digest. That is enough in a simulation, where nobody searches for collisions. */
export const rootLength = 16

/**
 * The signed bytes of each message, so that the nodes of a simulation encode it only once. Every node still
 * verifies the signature. A block is here only if its id is its hash.
 */
function signedBytesOf({ host }: Gasper): WeakMap<Attestation | Block, Uint8Array> {
  if (!host.arena.has('gasper signed bytes')) host.arena.set('gasper signed bytes', new WeakMap())
  return host.arena.get('gasper signed bytes') as WeakMap<Attestation | Block, Uint8Array>
}

function attestationBytes(
  { slot, head, source, target }: AttestationData,
  validators: readonly number[],
): Uint8Array {
  return encode(Signed, { kind: 'attestation', slot, head, source, target, validators })
}

function headerBytes(
  { slot, proposer }: Pick<Header, 'slot' | 'proposer'>,
  root: Root,
): Uint8Array {
  return encode(Signed, { kind: 'header', slot, proposer, root })
}

function rootOf(content: BlockContent): Root {
  return toHex(sha256(encode(BlockContent, content as never)).subarray(0, rootLength / 2))
}

export function headerOf({ slot, proposer, id, signature }: Block): Header {
  return Header({ slot, proposer, root: id, signature })
}

export function signBlock(node: Gasper, content: BlockContent): Block {
  const id = rootOf(content)
  const signed = headerBytes(content, id)
  const block = Block({ ...content, id, signature: node.host.sign(signed) })
  signedBytesOf(node).set(block, signed)
  return block
}

export function signAttestation(
  node: Gasper,
  data: AttestationData,
  validators: readonly number[],
): Attestation {
  const { slot, head, source, target } = data
  const signed = attestationBytes(data, validators)
  const attestation = Attestation({
    slot,
    head,
    source,
    target,
    validators,
    signature: node.host.sign(signed),
  })
  signedBytesOf(node).set(attestation, signed)
  return attestation
}

/** Its validators are in the slot's committee, in ascending order, and the node that has them all has signed. */
export function isValidAttestation(node: Gasper, attestation: Attestation): boolean {
  const { slot, head, source, target, validators, signature } = attestation
  if (Math.max(head.length, source.root.length, target.root.length) > rootLength) return false
  const { duties } = node
  const signer = duties.ownerOf(validators[0] ?? node.parameters.validators)
  if (signer < 0 || duties.ownerOf(validators.at(-1) as number) !== signer) return false
  let last = -1
  for (const index of validators) {
    if (index <= last || !duties.isInCommittee(index, slot)) return false
    last = index
  }
  const signed = signedBytesOf(node).get(attestation) ?? attestationBytes(attestation, validators)
  return node.host.verify(signer, signed, signature)
}

function isValidHeader(node: Gasper, header: Header): boolean {
  return (
    header.root.length === rootLength &&
    isSignedByProposer(node, header, headerBytes(header, header.root))
  )
}

function isSignedByProposer(
  node: Gasper,
  { proposer, signature }: Header | Block,
  signed: Uint8Array,
): boolean {
  const signer = node.ownerOf(proposer)
  return signer >= 0 && node.host.verify(signer, signed, signature)
}

/** The block is within the limits, its id is its hash, and it and all that it carries are signed. */
export function isWellFormed(node: Gasper, block: Block): boolean {
  const { attestations, attesterSlashings, proposerSlashings } = block
  const known = signedBytesOf(node).get(block)
  return (
    block.parent.length === rootLength &&
    attesterSlashings.length + proposerSlashings.length <= 1 &&
    attestations.length <= maxAttestationsPerBlock(node) &&
    fitsInBlock(node, block.transactions) &&
    isSignedByProposer(node, block, known ?? headerBytes(block, block.id)) &&
    (known !== undefined || rootOf(block) === block.id) &&
    attestations.every((one) => isValidAttestation(node, one)) &&
    attesterSlashings.every(
      ({ first, second }) => isValidAttestation(node, first) && isValidAttestation(node, second),
    ) &&
    proposerSlashings.every(
      ({ first, second }) => isValidHeader(node, first) && isValidHeader(node, second),
    )
  )
}

/** Enough for two epochs, even if no two validators share an attestation. */
export function maxAttestationsPerBlock({ parameters }: Gasper): number {
  return 2 * parameters.validators
}
