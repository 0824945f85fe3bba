import type { LogPosition, Mutant } from '@quorate/protocol-api'
import type { Block, BlockRef, Certificate, Statement } from '../replica/messages.ts'
import type { Replica } from '../replica/replica.ts'
import { Simplex } from '../simplex.ts'
import { fiveNodes, forgedCertificates, lateNotarisation } from './simplex.worlds.ts'

class ResendsFinalize extends Simplex {
  override resend(): void {
    super.resend()
    for (const view of this.certificates.keys()) {
      const notarised = this.notarisedIn(view)
      if (notarised && !this.hasSigned('finalize', view)) {
        this.sign('finalize', view, notarised.block)
      }
    }
  }
}

class TrustsSkippedViews extends Simplex {
  override viewLackingCertificate({ parent }: Block): number | undefined {
    return this.isNotarised(parent) ? undefined : parent.view
  }
}

class TrustsParents extends Simplex {
  override viewLackingCertificate(block: Block): number | undefined {
    const lacking = super.viewLackingCertificate(block)
    return lacking === block.parent.view ? undefined : lacking
  }
}

class QuorumOf2fPlus1 extends Simplex {
  override signaturesNeeded(): number {
    return 2 * this.faulty + 1
  }
}

class OwnVoteOutranksCertificate extends Simplex {
  override notarisedIn(view: number): BlockRef | undefined {
    const notarised = super.notarisedIn(view)
    return notarised && (this.ownStatement('vote', view) ?? notarised)
  }

  override onNotarisation({ view }: Certificate): void {
    if (!this.hasSigned('nullify', view)) this.sign('finalize', view, this.notarisedIn(view)?.block)
  }
}

class SignsFromMemory extends Simplex {
  override recordStatement(statement: Statement): LogPosition {
    this.apply({ kind: 'signed', statement })
    return 0
  }
}

class TrustsCertificates extends Simplex {
  override isCertificate(): boolean {
    return true
  }
}

class TrustsCheckpoints extends Simplex {
  override isCheckpoint(): boolean {
    return true
  }
}

class TrustsLeaders extends Simplex {
  override isGenuine(): boolean {
    return true
  }
}

/** Planted bugs. The first four were found in real implementations. */
export const simplexMutants: readonly Mutant<Replica>[] = [
  {
    name: 'finalize-on-resend',
    bug: 'a node that repeats its messages also creates a finalize for a view in which it timed out (ava-labs/Simplex, issues 280 and 290)',
    breaks: ['votes are consistent'],
    node: ResendsFinalize,
    world: lateNotarisation,
  },
  {
    name: 'skipped-views-unchecked',
    bug: 'a node votes for a block without checking that the views that it skips are nullified (ava-labs/Simplex, issue 281)',
    breaks: ['state-machine safety', 'linearizability', 'assertion'],
    node: TrustsSkippedViews,
    scenario: { nodes: 4, byzantine: ['0=skips-views'] },
  },
  {
    name: 'quorum-of-2f-plus-1',
    bug: 'a quorum is 2f + 1 instead of n − f, which is too few for five or six nodes (commonwarexyz/monorepo, pull request 733)',
    breaks: ['certificates have a quorum'],
    node: QuorumOf2fPlus1,
    world: fiveNodes,
    scenario: { nodes: 5, byzantine: ['0=equivocates'] },
  },
  {
    name: 'own-vote-outranks-certificate',
    bug: 'a node takes the block that it voted for as notarised, though the certificate is for the leader’s other block (after commonwarexyz/monorepo, pull request 4328, where it took a restart)',
    breaks: ['notarised blocks are supported'],
    node: OwnVoteOutranksCertificate,
    scenario: { nodes: 4, byzantine: ['1=equivocates'] },
  },
  {
    name: 'vote-not-persisted',
    bug: 'a node signs without writing the statement to disk',
    breaks: ['vote durability'],
    node: SignsFromMemory,
  },
  {
    name: 'certificates-unchecked',
    bug: 'a node accepts a certificate without checking its signatures',
    breaks: ['certificates have a quorum'],
    node: TrustsCertificates,
    world: forgedCertificates,
    scenario: { nodes: 4, byzantine: ['0=forges-certificates'] },
  },
  {
    name: 'checkpoints-unchecked',
    bug: 'state transfer accepts a state without checking its signatures',
    breaks: ['snapshots agree'],
    node: TrustsCheckpoints,
    parameters: { checkpointBlocks: 5 },
    scenario: { nodes: 4, byzantine: ['0=forges-history'] },
  },
  {
    name: 'client-signature-unchecked',
    bug: 'a node votes for requests that their clients did not sign',
    breaks: ['linearizability', 'exactly once'],
    node: TrustsLeaders,
    scenario: { nodes: 4, byzantine: ['0=forges-requests'] },
  },
  {
    name: 'parent-unchecked',
    bug: 'a node votes for a block without checking that its parent is notarised',
    breaks: ['state-machine safety', 'linearizability', 'assertion'],
    node: TrustsParents,
    scenario: { nodes: 4, byzantine: ['0=lying:50%'] },
  },
]
