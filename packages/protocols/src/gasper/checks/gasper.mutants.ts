import type { Mutant } from '@quorate/protocol-api'
import type { Attestation, Checkpoint, Root } from '../gasper.messages.ts'
import type { BlockEntry } from '../gasper.state.ts'
import { Gasper } from '../gasper.ts'

class NoBoost extends Gasper {
  override getProposerScore(): number {
    return 0
  }
}

class BoostAtHalf extends Gasper {
  override getProposerScore(): number {
    return this.host.self % 2 === 0 ? super.getProposerScore() : 0
  }
}

class CountsEquivocators extends Gasper {
  override isEquivocating(): boolean {
    return false
  }
}

class NoUnrealizedCheckpoints extends Gasper {
  override computePulledUpTip(): void {}

  override isViable(leaf: Root): boolean {
    return this.entryOf(leaf).state.currentJustified.epoch === this.justified.epoch
  }
}

class AlwaysBuildsOnHead extends Gasper {
  override proposalParent(): BlockEntry {
    return this.entryOf(this.head)
  }
}

class VotesFromMemory extends Gasper {
  override recordAttestation(slot: number, sourceEpoch: number): void {
    this.apply({ kind: 'attested', slot, sourceEpoch })
  }
}

class JustifiedIsFinal extends Gasper {
  override updateCheckpoints(justified: Checkpoint): void {
    super.updateCheckpoints(justified, justified)
  }
}

class TrustsAttestations extends Gasper {
  override isValidGossip({ slot, validators }: Attestation): boolean {
    return validators.every((index) => this.duties.isInCommittee(index, slot))
  }
}

export const gasperMutants: readonly Mutant<Gasper>[] = [
  {
    name: 'no-boost',
    bug: 'a timely block has no extra weight, as in Ethereum until 2022: one withheld vote suffices for an ex-ante reorg',
    breaks: ['fork choice'],
    node: NoBoost,
  },
  {
    name: 'boost-at-half',
    bug: 'only every second node applies the proposer boost, as in Ethereum’s seven-block reorg of 25 May 2022',
    breaks: ['fork choice'],
    node: BoostAtHalf,
  },
  {
    name: 'equivocators-count',
    bug: 'the fork choice still counts a validator that has voted twice, as in Ethereum until 2022: balancing works despite the boost',
    breaks: ['fork choice', 'finality resumes'],
    node: CountsEquivocators,
  },
  {
    name: 'no-unrealized-checkpoints',
    bug: 'a leaf is viable only if its own state has the justified checkpoint, as in Ethereum until 2023: the first proposer of an epoch can remove up to nine blocks',
    breaks: ['fork choice'],
    node: NoUnrealizedCheckpoints,
  },
  {
    name: 'always-builds-on-head',
    bug: 'when a slashing has left no viable leaf, proposers build on the justified block, and the chain never grows again',
    breaks: ['chain growth', 'finality resumes', 'progress'],
    node: AlwaysBuildsOnHead,
    scenario: { byzantine: ['0=votes-on-both-sides'] },
  },
  {
    name: 'votes-not-persisted',
    bug: 'a node forgets its attestations in a crash, and attests again in the same slot',
    breaks: ['no correct validator is slashable'],
    node: VotesFromMemory,
    // A late block changes the head between the two attestations.
    scenario: { byzantine: ['0=ex-ante-reorg'], faults: ['crash:1@every:7s+10ms'] },
  },
  {
    name: 'justified-is-final',
    bug: 'a checkpoint is final as soon as it is justified, after one round of votes instead of two',
    breaks: ['supermajority links', 'finalised checkpoints agree'],
    node: JustifiedIsFinal,
  },
  {
    name: 'attestation-signature-unchecked',
    bug: 'a node accepts a gossiped attestation without verifying its signature, so anyone can vote for any validator',
    breaks: ['no correct validator is slashable'],
    node: TrustsAttestations,
    scenario: { byzantine: ['0=lying:20%'] },
  },
]
