import type { Attestation, Block, Checkpoint, ValidatorIndex } from '../gasper.messages.ts'

/** Two votes of one validator that break a slashing condition. With a surround vote, `first` is the outer one. */
interface Offence {
  readonly kind: 'double vote' | 'surround vote'
  readonly first: Attestation
  readonly second: Attestation
}

/** Every vote and block that has reached a correct node. The checkers of one run share it. */
export class VoteLedger {
  readonly blocks = new Map<string, Block>()
  /** The first offence of each validator that has committed one. */
  readonly offences = new Map<ValidatorIndex, Offence>()
  /** By validator and target epoch: its first vote. */
  private readonly history: (Attestation | undefined)[][] = []
  /** By target epoch. */
  private readonly votes: Attestation[][] = []

  addBlock(block: Block): void {
    this.blocks.set(block.id, block)
    for (const attestation of block.attestations) this.addVote(attestation)
  }

  addVote(vote: Attestation): void {
    const { epoch } = vote.target
    let isNew = false
    for (const index of vote.validators) {
      this.history[index] ??= []
      const history = this.history[index]
      const known = history[epoch]
      if (known !== undefined && (known === vote || voteText(known) === voteText(vote))) continue
      isNew = true
      const offence = known
        ? { kind: 'double vote' as const, first: known, second: vote }
        : surroundIn(history, vote)
      if (offence && !this.offences.has(index)) this.offences.set(index, offence)
      history[epoch] ??= vote
    }
    if (!isNew) return
    this.votes[epoch] ??= []
    this.votes[epoch].push(vote)
  }

  /** The number of validators with a vote of this target epoch that has the checkpoint as source or target. */
  countVoters(epoch: number, end: 'source' | 'target', checkpoint: Checkpoint): number {
    const voters = new Set<ValidatorIndex>()
    for (const vote of this.votes[epoch] ?? []) {
      if (vote[end].epoch !== checkpoint.epoch || vote[end].root !== checkpoint.root) continue
      for (const index of vote.validators) voters.add(index)
    }
    return voters.size
  }
}

/** Until a validator's first offence its sources rise with its targets, so the nearest two votes suffice. */
function surroundIn(
  history: readonly (Attestation | undefined)[],
  vote: Attestation,
): Offence | undefined {
  let earlier: Attestation | undefined
  let later: Attestation | undefined
  for (let epoch = vote.target.epoch - 1; !earlier && epoch > vote.source.epoch; epoch -= 1)
    earlier = history[epoch]
  for (let epoch = vote.target.epoch + 1; !later && epoch < history.length; epoch += 1)
    later = history[epoch]
  if (earlier && earlier.source.epoch > vote.source.epoch)
    return { kind: 'surround vote', first: vote, second: earlier }
  if (later && later.source.epoch < vote.source.epoch)
    return { kind: 'surround vote', first: later, second: vote }
  return undefined
}

function voteText({ slot, head, source, target }: Attestation): string {
  return `${slot} ${head} ${source.epoch} ${source.root} ${target.root}`
}

export function offenceText({ kind, first, second }: Offence): string {
  if (kind === 'double vote') return `a double vote in epoch ${first.target.epoch}`
  const link = ({ source, target }: Attestation) => `${source.epoch} → ${target.epoch}`
  return `a surround vote, ${link(first)} around ${link(second)}`
}
