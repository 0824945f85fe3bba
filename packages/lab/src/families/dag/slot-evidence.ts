import type { PictureItems } from '@quorate/protocol-api'

export type DagBlock = Extract<PictureItems['dag'], { kind: 'block' }>
export type DagSlot = Extract<PictureItems['dag'], { kind: 'slot' }>

/** The part that a block plays in deciding a slot. */
export type Role = 'proposal' | 'vote' | 'non-vote' | 'certificate' | 'anchor' | 'path'

/** The blocks and references by which a slot is decided. */
export interface Evidence {
  readonly roles: ReadonlyMap<number, Role>
  /** One or two sentences that explain the slot's status. */
  readonly text: string
}

export const statusWords = { commit: 'committed', skip: 'skipped', undecided: 'undecided' } as const

export function evidenceFor(
  slot: DagSlot,
  slots: readonly DagSlot[],
  blocks: readonly DagBlock[],
): Evidence {
  const roles = new Map<number, Role>()
  const anchor = slots.find(({ round }) => round === slot.anchor)?.proposal
  if (anchor !== undefined) {
    for (const id of pathTo(slot.certificates, anchor, blocks)) roles.set(id, 'path')
    roles.set(anchor, 'anchor')
  }
  if (slot.proposal !== undefined) roles.set(slot.proposal, 'proposal')
  for (const id of slot.nonVotes) roles.set(id, 'non-vote')
  for (const id of slot.votes) roles.set(id, 'vote')
  for (const id of slot.certificates) roles.set(id, 'certificate')
  return { roles, text: explain(slot, blocks) }
}

/** A chain of references from a block to one of the targets; empty if there is none. */
function pathTo(targets: readonly number[], from: number, blocks: readonly DagBlock[]): number[] {
  const paths = new Map([[from, [from]]])
  for (const [id, path] of paths) {
    if (targets.includes(id)) return path
    for (const next of blocks.find((block) => block.id === id)?.references ?? []) {
      if (!paths.has(next)) paths.set(next, [...path, next])
    }
  }
  return []
}

function explain(slot: DagSlot, blocks: readonly DagBlock[]): string {
  const { round, leader, quorum, status, anchor } = slot
  const authorsOf = (ids: readonly number[]) =>
    new Set(blocks.filter(({ id }) => ids.includes(id)).map(({ author }) => author)).size
  const block = `node ${leader}’s block`
  if (anchor !== undefined) {
    const finding = status === 'commit' ? 'a certificate' : 'no certificate'
    return `Neither direct rule applies, so its anchor decides: the committed block of round ${anchor}, whose history has ${finding} for ${block}.`
  }
  switch (status) {
    case 'commit':
      return `In round ${round + 1}, the blocks of ${authorsOf(slot.votes)} authors refer to ${block}: they are its votes. In round ${round + 2}, those of ${authorsOf(slot.certificates)} authors each refer to ${quorum} or more votes: they are its certificates.`
    case 'skip':
      return `In round ${round + 1}, the blocks of ${authorsOf(slot.nonVotes)} authors refer to no block in this slot, so none can ever get ${quorum} votes.`
    case 'undecided':
      return `Votes for ${block}: ${authorsOf(slot.votes)}. Certificates: ${authorsOf(slot.certificates)}. The slot needs ${quorum} certificates, ${quorum} blocks that do not vote, or a committed anchor in round ${round + 3} or later.`
  }
}
