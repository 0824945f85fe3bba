import { equalBytes, type Micros, type Mutant } from '@quorate/protocol-api'
import { type Announcement, Dls, type Lock, type Value } from '../dls.ts'
import { falseDecisions, twoPhases } from './dls.worlds.ts'

class IgnoresLocks extends Dls {
  override isAcceptable(_value: Value): boolean {
    return true
  }
}

class TrustsCoordinator extends Dls {
  override isProven(_lock: Lock): boolean {
    return true
  }
}

class NeedsFewLists extends Dls {
  override get listsNeeded(): number {
    return this.faulty + 1
  }
}

class NeedsFewAcknowledgements extends Dls {
  override get acknowledgementsNeeded(): number {
    return this.faulty + 1
  }
}

class ReleasesForAnyLock extends Dls {
  override yieldsTo(lock: Lock, other: Lock): boolean {
    return !equalBytes(lock.value, other.value)
  }
}

class LocksInMemory extends Dls {
  override lock(lock: Lock): number {
    this.apply({ kind: 'lock', lock })
    return 0
  }
}

class BelievesAnyClaimOfProper extends Dls {
  override claimants(value: Value | undefined): number {
    return super.claimants(value) > 0 ? this.faulty + 1 : 0
  }
}

class BelievesOneAnnouncement extends Dls {
  override isProof(announcements: readonly Announcement[]): boolean {
    return announcements.length > 0
  }
}

class WaitsTooLong extends Dls {
  override get roundMicros(): Micros {
    return 60 * super.roundMicros
  }
}

export const dlsMutants: readonly Mutant<Dls>[] = [
  {
    name: 'locks-ignored',
    bug: 'a processor finds values acceptable though it has locked another (§3.2.1)',
    breaks: ['agreement', 'decided value is locked'],
    node: IgnoresLocks,
  },
  {
    name: 'proof-unchecked',
    bug: 'a processor locks the coordinator’s value without checking the lists that prove it acceptable and proper (§3.2.2)',
    breaks: ['locks are proven', 'agreement', 'decided value is locked', 'validity'],
    node: TrustsCoordinator,
  },
  {
    name: 'too-few-lists',
    bug: 'a value is proposed and locked on t + 1 lists instead of N - t (§3.2.2)',
    breaks: ['locks are proven', 'agreement', 'decided value is locked', 'validity'],
    node: NeedsFewLists,
    world: twoPhases,
  },
  {
    name: 'too-few-acknowledgements',
    bug: 'a coordinator decides when t + 1 processors have locked its value, not 2t + 1 (lemma 3.5)',
    breaks: ['agreement', 'decided value is locked'],
    node: NeedsFewAcknowledgements,
  },
  {
    name: 'released-too-eagerly',
    bug: 'a lock is released for one of an earlier phase (§3.2.2, the lock-release rule)',
    breaks: ['agreement', 'decided value is locked'],
    node: ReleasesForAnyLock,
  },
  {
    name: 'lock-not-persisted',
    bug: 'a processor acknowledges a lock that its disk does not hold',
    breaks: ['agreement', 'decided value is locked'],
    node: LocksInMemory,
  },
  {
    name: 'proper-on-one-claim',
    bug: 'a value is proper as soon as one other processor claims it, which is the rule for crash faults (algorithm 1)',
    breaks: ['validity'],
    node: BelievesAnyClaimOfProper,
    // The value must spread before another is locked, so the first phases must fail.
    parameters: { roundMs: 60, roundGrowthMs: 30 },
    scenario: { nodes: 4, network: 'wan', for: '30s', byzantine: ['2=invented-value'] },
  },
  {
    name: 'rounds-too-long',
    bug: 'rounds last sixty times too long (§5.2)',
    breaks: ['bounded timeouts', 'termination'],
    node: WaitsTooLong,
  },
  {
    name: 'one-announcement-decides',
    bug: 'a processor decides on one announcement instead of t + 1 (§4.2, remark 2)',
    breaks: ['agreement', 'validity', 'decided value is locked'],
    node: BelievesOneAnnouncement,
    world: falseDecisions,
  },
]
