import {
  bytes,
  type Infer,
  list,
  natural,
  shared,
  struct,
  text,
  union,
} from '@quorate/protocol-api'
import { transactionMessage } from '../chains/chain-node.ts'

/** The specification's name for a block's id: its hash, in hexadecimal digits. */
export type Root = string
export type ValidatorIndex = number

/** An epoch, and the last block of a chain at or before the epoch's first slot. */
export const Checkpoint = shared('Checkpoint', { epoch: natural, root: text })
export type Checkpoint = Infer<typeof Checkpoint>

/**
 * Two votes in one: `head` for LMD-GHOST, and the link from `source` to `target` for Casper FFG. A node
 * signs once for all its validators in the slot's committee.
 */
export const Attestation = shared('Attestation', {
  slot: natural,
  head: text,
  source: Checkpoint,
  target: Checkpoint,
  validators: list(natural),
  signature: bytes,
})
export type Attestation = Infer<typeof Attestation>

/** Evidence against the validators that signed both attestations. */
export const AttesterSlashing = shared('AttesterSlashing', {
  first: Attestation,
  second: Attestation,
})
export type AttesterSlashing = Infer<typeof AttesterSlashing>

/** What a proposer signs. */
export const Header = shared('Header', {
  slot: natural,
  proposer: natural,
  root: text,
  signature: bytes,
})
export type Header = Infer<typeof Header>

/** Evidence against a validator that signed two blocks for one slot. */
export const ProposerSlashing = shared('ProposerSlashing', { first: Header, second: Header })
export type ProposerSlashing = Infer<typeof ProposerSlashing>

const blockContent = {
  slot: natural,
  proposer: natural,
  parent: text,
  height: natural,
  /** The proposer may put any number here. */
  graffiti: natural,
  proposerSlashings: list(ProposerSlashing),
  attesterSlashings: list(AttesterSlashing),
  attestations: list(Attestation),
  transactions: list(bytes),
}
export const BlockContent = struct(blockContent)

/** `id` is the hash of the content. */
export const Block = shared('Block', { ...blockContent, id: text, signature: bytes })
export type Block = Infer<typeof Block>
export type BlockContent = Omit<Pick<Block, keyof Block>, 'id' | 'signature'>

export const GasperMessage = union({
  block: { block: Block },
  attestation: { attestation: Attestation },
  /** Asks for a block and its ancestors, `count` in all. */
  getBlocks: { root: text, count: natural },
  /** Newest first. */
  blocks: { blocks: list(Block) },
  ...transactionMessage,
})
export type GasperMessage = Infer<typeof GasperMessage>

export const GasperRecord = union({
  block: { block: Block },
  /** These blocks conflict with the finalised checkpoint. */
  orphaned: { roots: list(text) },
  proposed: { slot: natural },
  attested: { slot: natural, sourceEpoch: natural },
})
export type GasperRecord = Infer<typeof GasperRecord>
