import { Random } from '../../../base/random.ts'
import { type Micros, microsPerSecond } from '../../../model/index.ts'
import type { Leases } from '../../protocol/workload.ts'
import type { LongOutage } from '../long-outage.ts'
import { hasPassMarks, maxRequests, type TestSettings, workloadNamed } from '../settings.ts'
import { between } from '../swarm-extras.ts'
import type { TestFault } from '../test-fault.ts'
import {
  type OutageKind,
  outagesBeforeActions,
  outagesBeforeRelease,
  outagesOfHolder,
  outagesOfOthers,
} from './lease-outage-kinds.ts'

// A lock or an election shows its bugs only when a lease ends at a bad moment, and the other faults of a search are
// shorter than most leases.

/** Of every five seeds, these have outages. The other two have long outages and long pauses. */
const seedsInTurn = [1, 2, 4]
const seedsPerTurn = 5
/** Most seeds have two outages. A seed that stalls actions has more, since a system may have several locks. */
const outagesPerSeedForActions = 4
/** The lengths of an outage. The longer one outlasts the point at which a library gives its lease up, and a long job. */
const [shortLeases, longLeases] = [1.2, 3.5]
/** The next holder needs some time to notice that the lease has ended, and to act. */
const extraRangeMs = [3_000, 5_000] as const
/** After an outage, the hosts get this long to react before the next outage. */
const gapMicros = 3 * microsPerSecond
/** Requests have their full rate for this long around the start and the end of an outage. */
const marginMicros = 1_500_000
/** Otherwise they come in short bursts. */
const [burstMicros, sparseBurstMicros] = [300_000, 100_000]
const burstsPerLease = 10
/** In leases: how long the stall of a successor lasts, and how long before the end of the outage it may begin. */
const [successorLeases, successorLeadLeases] = [0.65, 0.25]

export function maxLeaseMicros({ lock, election }: Leases): Micros {
  return Math.max(lock?.leaseMicros ?? 0, election?.leaseMicros ?? 0)
}

/** The lock service needs a leader of its own before the candidates can line up. */
function firstMicrosOf({ election }: Leases): Micros {
  return (election ? 5 : 1) * microsPerSecond
}

/** The length of an outage that outlasts the lease. */
export function outlasting(leases: Leases, random: Random, inLeases = shortLeases): Micros {
  return (
    1_000 * Math.ceil((inLeases * maxLeaseMicros(leases)) / 1_000) +
    between(random, ...extraRangeMs)
  )
}

/** The time limit into which an outage of the shorter kind always fits. */
function minLimitMicros(leases: Leases): Micros {
  return (
    firstMicrosOf(leases) +
    shortLeases * maxLeaseMicros(leases) +
    1_000 * extraRangeMs[1] +
    gapMicros
  )
}

/**
 * The outages that this seed has, if the system has a lock or an election. They come one after another, and each outlasts
 * the lease. No other fault strikes meanwhile, since a restart of a confused host would hide the bug.
 * @param isTimeLimitFixed whether the outages must fit into the time limit, rather than set it
 */
export function drawLeaseOutages(
  settings: TestSettings,
  seed: number,
  isTimeLimitFixed: boolean,
): LongOutage | undefined {
  const { leases } = workloadNamed(settings.workload).system ?? {}
  if (!leases || hasPassMarks(settings)) return undefined
  const random = new Random(seed).split('lease outages')
  const { kinds, isOfOthers } = drawKinds(settings, leases, seed, random)
  const leaseMicros = maxLeaseMicros(leases)
  const firstMicros = firstMicrosOf(leases)
  const fixedMicros = isTimeLimitFixed
    ? Math.round(settings.timeLimitSeconds * microsPerSecond)
    : undefined
  const mayBeLong = (fixedMicros ?? Infinity) > minLimitMicros(leases) + longLeases * leaseMicros
  // The first seeds find the common bugs, and a shorter outage is quicker to shrink.
  const inLeases =
    mayBeLong && (isOfOthers || (seed > seedsPerTurn && random.bernoulli(1 / 3)))
      ? longLeases
      : shortLeases
  const forMicros = outlasting(leases, random, inLeases)
  // After its restart, a service may wait for the old leases to end.
  const stallsSuccessor = kinds.some((kind) => kind.stallsSuccessor)
  const periodMicros = forMicros + gapMicros + (isOfOthers || stallsSuccessor ? leaseMicros : 0)
  const limitMicros = fixedMicros ?? firstMicros + kinds.length * periodMicros
  const count = Math.min(kinds.length, Math.floor((limitMicros - firstMicros) / periodMicros))
  const timeLimitSeconds = limitMicros / microsPerSecond
  // Some bugs need the lock to be free when its former holder wakes up.
  const isSparse = kinds.length < outagesPerSeedForActions && random.bernoulli(2 / 3)
  const burstPeriodMicros = Math.max(microsPerSecond, leaseMicros / burstsPerLease)
  if (count < 1 || settings.rate * timeLimitSeconds > maxRequests) return undefined
  return {
    atMicros: 0,
    // An outage that waits for a trigger may come at any later time.
    forMicros: limitMicros,
    faults: kinds
      .slice(0, count)
      .flatMap((kind, i) => faultsOf(kind, firstMicros + i * periodMicros, forMicros, leases)),
    timeLimitSeconds,
    keepsRequestAt(atMicros) {
      if (isSparse) return atMicros % burstPeriodMicros < sparseBurstMicros
      const micros = (atMicros - firstMicros) % periodMicros
      const isAfter = atMicros >= firstMicros + count * periodMicros
      const isNearEdge = micros < marginMicros || Math.abs(micros - forMicros) < marginMicros
      return isAfter || isNearEdge || micros % burstPeriodMicros < burstMicros
    },
  }
}

/** The kinds of a seed's outages, if it has any, and whether the first strikes another host than the holder. */
function drawKinds(settings: TestSettings, leases: Leases, seed: number, random: Random) {
  const ofHolder = outagesOfHolder(settings, leases)
  const ofOthers = outagesOfOthers(settings, leases, random)
  const slot = seedsInTurn.indexOf(seed % seedsPerTurn)
  if (slot < 0 || ofHolder.length === 0) return { kinds: [], isOfOthers: false }
  // The kinds take turns, since chance would leave some of them out of a short search.
  const turn = Math.floor(seed / seedsPerTurn)
  const beforeActions = outagesBeforeActions(settings)
  if (leases.lock && slot === 0 && beforeActions.length > 0) {
    const kind = beforeActions[turn % 3 === 1 ? beforeActions.length - 1 : 0] as OutageKind
    const kinds = leases.lock.isUnfenced
      ? outagesBeforeRelease(kind, outagesPerSeedForActions, turn)
      : Array<OutageKind>(outagesPerSeedForActions).fill(kind)
    return { kinds, isOfOthers: false }
  }
  // A lock's bugs are mostly those of its holder. In an election, the waiting candidates matter just as much.
  const isOfOthers = slot > (leases.lock ? 1 : 0) && ofOthers.length > 0
  const first = isOfOthers
    ? ofOthers[(leases.lock ? turn : 2 * turn + slot - 1) % ofOthers.length]
    : ofHolder[turn % ofHolder.length]
  // What the first outage has broken may show only when the holder changes. A crash could undo the damage.
  const gentle = ofHolder.filter(
    ({ action, triggers }) => action.kind !== 'crash' && (leases.lock || !triggers),
  )
  return {
    kinds: [first as OutageKind, random.pick(gentle.length > 0 ? gentle : ofHolder)],
    isOfOthers,
  }
}

function faultsOf(
  { stallsSuccessor, ...kind }: OutageKind,
  atMicros: Micros,
  forMicros: Micros,
  { lock }: Leases,
): TestFault[] {
  const outage = faultOf(kind, atMicros, forMicros)
  if (!stallsSuccessor || !lock) return [outage]
  const microsOf = (leases: number) => 1_000 * Math.ceil((leases * lock.leaseMicros) / 1_000)
  const stallMicros = atMicros + forMicros - microsOf(successorLeadLeases)
  const stall = { ...kind, triggers: ['acting'] }
  return [outage, faultOf(stall, stallMicros, microsOf(successorLeases))]
}

function faultOf(
  { triggers = [], ...fault }: OutageKind,
  atMicros: Micros,
  forMicros: Micros,
): TestFault {
  if (triggers.length === 0) return { ...fault, atMicros, forMicros }
  const waits = triggers.map((trigger) => ({ trigger, isSameNode: false }))
  return {
    ...fault,
    atMicros: 0,
    chain: { waits: [atMicros, ...waits], repeats: false },
    forMicros,
  }
}
