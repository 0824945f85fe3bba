import { equalBytes, type NodeId } from '@quorate/protocol-api'
import type { Block, Reference } from './mysticeti.messages.ts'

/** Blocks by round. Those of a round are sorted by author and id. */
export type Dag = ReadonlyMap<number, readonly Block[]>

export function blocksOf(dag: Dag, round: number): readonly Block[] {
  return dag.get(round) ?? []
}

/** The author's block of this round. Of an equivocator's blocks, the one with the lowest id. */
export function blockBy(dag: Dag, author: NodeId, round: number): Block | undefined {
  return blocksOf(dag, round).find((block) => block.author === author)
}

export function resolve(dag: Dag, { author, round, id }: Reference): Block | undefined {
  for (const block of blocksOf(dag, round)) {
    if (block.author === author && equalBytes(block.id, id)) return block
  }
  return undefined
}

export function referenceTo({ author, round, id }: Block): Reference {
  return { author, round, id }
}

/** The block's reference to a block of this author, if it has one. */
export function referenceOf({ references }: Block, author: NodeId): Reference | undefined {
  // Authors ascend, so the reference is at this index or before it.
  for (let i = Math.min(author, references.length - 1); i >= 0; i -= 1) {
    const reference = references[i] as Reference
    if (reference.author <= author) return reference.author === author ? reference : undefined
  }
  return undefined
}

export function refersTo(block: Block, { author, round, id }: Reference): boolean {
  const reference = referenceOf(block, author)
  return reference?.round === round && equalBytes(reference.id, id)
}

/** Quorums count authors and never blocks, or an equivocator would count twice. The blocks must be sorted. */
export function countAuthors(blocks: readonly Block[]): number {
  let authors = 0
  let last = -1
  for (const { author } of blocks) {
    if (author !== last) authors += 1
    last = author
  }
  return authors
}

/** Orders blocks by round, author and id, so that every block comes after its history. */
export function compareBlocks(left: Block, right: Block): number {
  const order = left.round - right.round || left.author - right.author
  if (order !== 0) return order
  const at = left.id.findIndex((byte, index) => byte !== right.id[index])
  return at < 0 ? 0 : (left.id[at] as number) - (right.id[at] as number)
}

/** Adds a block to a sorted list, unless it is there already. Returns whether it was added. */
export function insertSorted(blocks: Block[], block: Block): boolean {
  const before = blocks.findLastIndex((other) => compareBlocks(other, block) <= 0)
  if (before >= 0 && compareBlocks(blocks[before] as Block, block) === 0) return false
  blocks.splice(before + 1, 0, block)
  return true
}

/**
 * The causal history of a block: itself, and all that it refers to, directly or not.
 * @param follows whether to follow a reference. The DAG must hold every block that it accepts
 */
export function historyOf(
  dag: Dag,
  block: Block,
  follows: (reference: Reference) => boolean,
): Block[] {
  const history = new Set([block])
  for (const { references } of history) {
    for (const reference of references) {
      if (!follows(reference)) continue
      const ancestor = resolve(dag, reference)
      if (ancestor === undefined) {
        throw new Error(
          `the DAG lacks the block of node ${reference.author} in round ${reference.round}`,
        )
      }
      history.add(ancestor)
    }
  }
  return [...history]
}
