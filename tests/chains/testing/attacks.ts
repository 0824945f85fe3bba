import { Random } from 'quorate'
import { type ChainFailure, chainFailures } from './chain-failures.ts'
import { type DoubleSpends, doubleSpends } from './double-spends.ts'
import { type PayingAttack, payingAttacks } from './paying-attacks.ts'
import { loadSubject, type Subject } from './subject.ts'

/** How many random attackers aim at each of the report's three answers. */
export interface AttackerCounts {
  readonly pace: number
  readonly payments: number
  readonly rewards: number
}

/** What random attackers achieved in the simulator. */
export interface Attacks {
  readonly failures: readonly ChainFailure[]
  readonly doubleSpends: readonly DoubleSpends[]
  readonly paying: readonly PayingAttack[]
}

/** Carries out random attacks on a chain. */
export async function carryOutAttacks(
  subject: Subject,
  counts: AttackerCounts,
  seed: number,
): Promise<Attacks> {
  const loaded = await loadSubject(subject)
  const random = new Random(seed)
  return {
    failures: chainFailures(loaded, counts.pace, random.split('pace')),
    doubleSpends: doubleSpends(loaded, counts.payments, random.split('payments')),
    paying: payingAttacks(loaded, counts.rewards, random.split('rewards')),
  }
}
