import type { LogPosition, Micros, Mutant, RequestId } from '@quorate/protocol-api'
import { micros } from '@quorate/protocol-api/contract/identity'
import type { PbftRecord, PrePrepare, PreparedCertificate } from '../pbft.messages.ts'
import { Pbft } from '../pbft.ts'
import {
  equivocatingPrimary,
  forgedCheckpoint,
  forgedCheckpoints,
  forgedNewView,
  forgedPrepared,
  forgedRequests,
  forgedViewChanges,
  powerCut,
  reusedNumbers,
  reusedViewChanges,
  swappedBatches,
} from './pbft.worlds.ts'
import { pbftStateMutants } from './state.mutants.ts'

class QuorumOf2f extends Pbft {
  override get quorum(): number {
    return super.quorum - 1
  }
}

class SkipsPrepare extends Pbft {
  override get preparesNeeded(): number {
    return 0
  }
}

class SkipsCommit extends Pbft {
  override committedLocal(sequence: number): boolean {
    return this.log.get(sequence)?.prepared?.prePrepare.view === this.view
  }
}

class ForgetsPrepared extends Pbft {
  override preparedCertificates(): PreparedCertificate[] {
    return []
  }
}

class TrustsNewView extends Pbft {
  override followsFrom(): boolean {
    return true
  }
}

class TrustsUnprovedCheckpoints extends Pbft {
  override isCheckpointProved(): boolean {
    return true
  }
}

class TrustsUnprovedPrepared extends Pbft {
  override arePreparedProved(): boolean {
    return true
  }
}

class TakesOldViewChanges extends Pbft {
  override isMadeFor(): boolean {
    return true
  }
}

class TakesUnsignedViewChanges extends Pbft {
  override isViewChangeSigned(): boolean {
    return true
  }
}

class TrustsOneCheckpoint extends Pbft {
  override get stableQuorum(): number {
    return 1
  }
}

class IgnoresDigests extends Pbft {
  override isDigestOf(): boolean {
    return true
  }
}

class IgnoresClientSignatures extends Pbft {
  override isClientSigned(): boolean {
    return true
  }
}

class IgnoresWatermarks extends Pbft {
  override isInWindow(): boolean {
    return true
  }
}

class AcceptsFromMemory extends Pbft {
  override record(record: PbftRecord): LogPosition {
    if (record.kind !== 'prePrepare') return super.record(record)
    this.apply(record)
    return 0
  }

  override prepare(prePrepare: PrePrepare, position: LogPosition): void {
    super.prepare(prePrepare, position)
    this.durable(position)
  }
}

class PreparesFromMemory extends Pbft {
  override record(record: PbftRecord): LogPosition {
    if (record.kind !== 'prepared') return super.record(record)
    this.apply(record)
    return 0
  }

  override commit(prePrepare: PrePrepare, position: LogPosition): void {
    super.commit(prePrepare, position)
    this.durable(position)
  }
}

class WaitsTooLong extends Pbft {
  override get viewChangeTimeout(): Micros {
    return 60 * super.viewChangeTimeout
  }
}

class TimeoutsDoNotGrow extends Pbft {
  override get viewChangeTimeout(): Micros {
    return micros(this.parameters.viewChangeTimeoutMs)
  }
}

class AwaitsAnyRequest extends Pbft {
  override forgetRequest(request: RequestId): void {
    super.forgetRequest(request)
    this.stopAwaiting()
    this.awaitExecution()
  }
}

/** Runs an attack at the first primary. */
const byzantinePrimary = (attack: string) => ({ nodes: 4, byzantine: [`0=${attack}`] })

/**
 * All replicas crash repeatedly. Their disks are so slow that most executed batches are not recorded as
 * committed on any of them. The network loses their messages, and they leave the view before they retransmit.
 * So only the view-change messages preserve the committed batches.
 */
export const powerCuts = {
  parameters: { viewChangeTimeoutMs: 250, longestTimeoutMs: 500, statusMs: 3_000, maxInFlight: 1 },
  scenario: {
    nodes: 4,
    network: 'lan',
    disk: '50ms',
    thinkTime: '2ms',
    for: '6s',
    byzantine: [],
    faults: Array.from({ length: 8 }, (_, cut) => 300 + 733 * cut).flatMap((atMs) => [
      `partition:0|1|2|3@${atMs - 1}ms+30ms`,
      `crash:all@${atMs}ms+5ms`,
    ]),
  },
} as const

/** Planted bugs: the classic mistakes, and some that are easy to make where the paper leaves details open. */
export const pbftMutants: readonly Mutant<Pbft>[] = [
  {
    name: 'quorum-of-2f',
    bug: 'a quorum is 2f replicas, so that two of them need not share a correct one (§4.2)',
    breaks: ['certificates have a quorum'],
    node: QuorumOf2f,
    scenario: byzantinePrimary('equivocates'),
    world: equivocatingPrimary,
  },
  {
    name: 'prepare-skipped',
    bug: 'a backup commits a pre-prepared batch without waiting for prepares (§4.2)',
    breaks: ['certificates have a quorum'],
    node: SkipsPrepare,
    scenario: byzantinePrimary('equivocates'),
    world: equivocatingPrimary,
  },
  {
    name: 'commit-skipped',
    bug: 'a replica executes a prepared batch without waiting for commits, so a view change may lose it (§4.2)',
    breaks: ['certificates have a quorum'],
    node: SkipsCommit,
    world: equivocatingPrimary,
  },
  {
    name: 'prepared-forgotten',
    bug: 'a view change omits the batches prepared in earlier views (§4.4)',
    breaks: ['commits survive view changes'],
    node: ForgetsPrepared,
  },
  {
    name: 'new-view-unverified',
    bug: 'backups accept the new primary’s pre-prepares without recomputing them from the view changes (§4.4)',
    breaks: ['commits survive view changes', 'new views are valid'],
    node: TrustsNewView,
    world: forgedNewView,
    scenario: { nodes: 4, byzantine: ['1=forges-new-view'] },
  },
  {
    name: 'view-change-checkpoint-unproved',
    bug: 'a view change is valid without a proof of the checkpoint it begins with (§4.4)',
    breaks: ['certificates have a quorum'],
    node: TrustsUnprovedCheckpoints,
    world: forgedCheckpoint,
    scenario: { nodes: 4, byzantine: ['3=forges-view-change-checkpoint'] },
  },
  {
    name: 'view-change-prepared-unproved',
    bug: 'a view change is valid without prepared certificates (§4.4)',
    breaks: [
      'commits survive view changes',
      'view changes are complete',
      'certificates have a quorum',
    ],
    node: TrustsUnprovedPrepared,
    world: forgedPrepared,
    scenario: { nodes: 4, byzantine: ['3=forges-prepared'] },
  },
  {
    name: 'view-change-of-another-view',
    bug: 'a new view may begin with view changes that were made for another one (§4.4)',
    breaks: ['certificates have a quorum'],
    node: TakesOldViewChanges,
    world: reusedViewChanges,
    scenario: { nodes: 4, byzantine: ['2=reuses-view-changes'] },
  },
  {
    name: 'view-change-unsigned',
    bug: 'a new view may begin with view changes that their replicas have not signed (§4.4)',
    breaks: ['commits survive view changes'],
    node: TakesUnsignedViewChanges,
    world: forgedViewChanges,
    scenario: { nodes: 4, byzantine: ['1=forges-view-changes'] },
  },
  {
    name: 'checkpoint-stable-on-one-vote',
    bug: 'one replica’s vote makes a checkpoint stable (§4.3)',
    breaks: ['certificates have a quorum'],
    node: TrustsOneCheckpoint,
    world: forgedCheckpoints,
    scenario: { nodes: 4, byzantine: ['3=forges-checkpoints'] },
  },
  {
    name: 'digest-unchecked',
    bug: 'a backup does not check a pre-prepare’s digest against its batch (§4.2)',
    breaks: ['state-machine safety', 'linearizability', 'assertion'],
    node: IgnoresDigests,
    world: swappedBatches,
    scenario: byzantinePrimary('swaps-batches'),
  },
  {
    name: 'client-signature-unchecked',
    bug: 'a backup accepts requests that their clients have not signed (§4.1)',
    breaks: ['validity', 'linearizability', 'exactly once'],
    node: IgnoresClientSignatures,
    world: forgedRequests,
    scenario: byzantinePrimary('forges-requests'),
  },
  {
    name: 'watermarks-ignored',
    bug: 'a backup accepts sequence numbers below the low watermark h, whose log it has discarded (§4.3)',
    breaks: [
      'prepared certificates agree',
      'committed certificates agree',
      'state-machine safety',
      'phases are in order',
      'assertion',
    ],
    node: IgnoresWatermarks,
    world: reusedNumbers,
    parameters: { checkpointInterval: 2, logWindow: 4 },
    scenario: byzantinePrimary('reuses-sequence-numbers'),
  },
  {
    name: 'acceptance-not-persisted',
    bug: 'a replica votes on a pre-prepare without writing it to disk',
    breaks: [
      'prepared certificates agree',
      'committed certificates agree',
      'state-machine safety',
      'linearizability',
      'assertion',
      'progress',
    ],
    node: AcceptsFromMemory,
    world: {
      name: 'a primary that crashes, asynchronous disks',
      nodes: 3,
      commands: [
        { write: 'a', node: 0 },
        { write: 'b', node: 0 },
      ],
      bounds: { crashes: 1 },
      disk: 'asynchronous',
    },
  },
  {
    name: 'prepared-not-persisted',
    bug: 'a replica commits without writing its prepared certificate to disk',
    breaks: [
      'committed certificates agree',
      'state-machine safety',
      'linearizability',
      'assertion',
      'progress',
    ],
    node: PreparesFromMemory,
    ...powerCuts,
    world: powerCut,
  },
  {
    name: 'timeouts-too-long',
    bug: 'the view-change timeout is sixty times too long (§4.5.2)',
    breaks: ['bounded timeouts', 'progress'],
    node: WaitsTooLong,
  },
  {
    name: 'timeouts-do-not-grow',
    bug: 'the view-change timeout never doubles, so it stays too short for a slow network (§4.5.2)',
    breaks: ['progress'],
    node: TimeoutsDoNotGrow,
    parameters: { viewChangeTimeoutMs: 50, longestTimeoutMs: 30_000 },
    scenario: { nodes: 4, network: 'wan', for: '5s' },
  },
  {
    name: 'any-request-resets-timer',
    bug: 'any executed request resets the view-change timer, so a primary can starve a client (§4.5.2)',
    breaks: ['progress'],
    node: AwaitsAnyRequest,
    scenario: { nodes: 4, byzantine: ['0=starves-clients'] },
  },
  ...pbftStateMutants,
]
