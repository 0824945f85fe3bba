import type { Mutant } from '@quorate/protocol-api'
import type { CommitRule } from '../commit-rule.ts'
import { historyOf } from '../dag.ts'
import type { Block } from '../mysticeti.messages.ts'
import { Mysticeti } from '../mysticeti.ts'
import {
  AnchorTooEarly,
  AnyPathCommits,
  CertificateOutsideAnchor,
  FewNonVotesSkip,
  OneCertificateCommits,
  PassesUndecidedSlots,
  VotesCommit,
} from './wrong-commit-rules.ts'

class JumpsRounds extends Mysticeti {
  override get round(): number {
    const { highestRound } = this
    return Math.max(super.round, this.holdsQuorum(highestRound) ? highestRound + 1 : highestRound)
  }
}

class CollectsByHighestRound extends Mysticeti {
  override newHistoryOf(leader: Block): Block[] {
    const gcRound = this.highestRound - this.parameters.gcDepth
    return historyOf(this.dag, leader, (block) => block.round > gcRound && this.awaitsOutput(block))
  }
}

class SendsBeforeSync extends Mysticeti {
  override sendBlock(block: Block): void {
    for (const peer of this.host.peers) this.host.sendEagerly(peer, { kind: 'block', block })
  }
}

class TrustsParents extends Mysticeti {
  override areEnoughParents(): boolean {
    return true
  }
}

class TrustsRequests extends Mysticeti {
  override isGenuine(): boolean {
    return true
  }
}

function decidingBy(Rule: typeof CommitRule): typeof Mysticeti {
  return class extends Mysticeti {
    override commitRule(): CommitRule {
      return new Rule(this.dag, this.host.nodes.length)
    }
  }
}

const forks = ['slot agreement', 'state-machine safety']

/** Nodes hardly wait for leaders, so many slots get some votes but not all. */
const impatient = {
  breaks: forks,
  parameters: { leaderTimeoutMs: 1 },
  scenario: { nodes: 4, network: 'wan', byzantine: ['0=equivocates'] },
}

/** The setting of Qiu, Xiao and Shao: ten nodes, three of them Byzantine, on a timely network. */
export const roundJumpingAttack = {
  nodes: 10,
  byzantine: ['1=forces-jumps', '2=forces-jumps', '3=forces-jumps'],
  network: { regions: ['one'], roundTripMs: [[40]], jitter: 0 },
}

export const mysticetiMutants: readonly Mutant<Mysticeti>[] = [
  {
    name: 'jumps-rounds',
    bug: 'a late node jumps to the newest round, as in the paper and in Sui (Qiu, Xiao and Shao, 2026)',
    breaks: ['progress'],
    node: JumpsRounds,
    parameters: { leaderTimeoutMs: 150, fetchTimeoutMs: 1_000 },
    scenario: roundJumpingAttack,
  },
  {
    name: 'local-garbage-collection',
    bug: 'garbage collection follows the highest round that a node holds, so nodes output different blocks (after Sui’s halt of 14 January 2026)',
    breaks: ['state-machine safety', 'snapshots agree'],
    node: CollectsByHighestRound,
    parameters: { gcDepth: 6 },
  },
  {
    name: 'block-sent-before-sync',
    bug: 'a node sends its block before it is on disk, and signs another one after a crash',
    breaks: ['one block per round'],
    node: SendsBeforeSync,
    scenario: { nodes: 4, disk: '20ms', thinkTime: '1ms' },
  },
  {
    name: 'passes-undecided-slots',
    bug: 'a node outputs a committed slot while an earlier one is undecided',
    node: decidingBy(PassesUndecidedSlots),
    ...impatient,
  },
  {
    name: 'any-path-commits',
    bug: 'any path from the anchor commits a block, as in Bullshark, whose blocks are certified beforehand',
    node: decidingBy(AnyPathCommits),
    ...impatient,
    breaks: ['commits are certified', ...forks],
  },
  {
    name: 'votes-commit',
    bug: 'n − f votes commit a block, without waiting for certificates',
    node: decidingBy(VotesCommit),
    ...impatient,
    breaks: ['commits are certified', ...forks],
  },
  {
    name: 'few-non-votes-skip',
    bug: 'f + 1 missing votes skip a slot, although one of them may be an equivocator’s',
    node: decidingBy(FewNonVotesSkip),
    ...impatient,
  },
  {
    name: 'one-certificate-commits',
    bug: 'one certificate commits a block, although the anchor’s history may lack it',
    node: decidingBy(OneCertificateCommits),
    ...impatient,
  },
  {
    name: 'anchor-too-early',
    bug: 'the anchor may be in the round of the certificates',
    node: decidingBy(AnchorTooEarly),
    ...impatient,
  },
  {
    name: 'certificate-outside-anchor',
    bug: 'the indirect rule accepts any certificate that the node holds',
    node: decidingBy(CertificateOutsideAnchor),
    ...impatient,
  },
  {
    name: 'parents-unchecked',
    bug: 'a node accepts a block without counting its references to the round before',
    breaks: ['blocks have a quorum of parents'],
    node: TrustsParents,
    scenario: { byzantine: ['0=omits-parents'] },
  },
  {
    name: 'client-signature-unchecked',
    bug: 'a node accepts requests that their clients did not sign',
    breaks: ['linearizability', 'exactly once'],
    node: TrustsRequests,
    scenario: { byzantine: ['0=forges-requests'] },
  },
]
