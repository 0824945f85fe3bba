import { Random } from '../../base/random.ts'
import { type Micros, microsPerSecond } from '../../model/index.ts'
import { nodeFault, partitionOf, shuffledVictims } from './planned-faults.ts'
import {
  type BasicFaultKind,
  hasPassMarks,
  maxRequests,
  type TestSettings,
  workloadNamed,
} from './settings.ts'
import { between, leader } from './swarm-extras.ts'
import { earliestMicros, type TestFault } from './test-fault.ts'

// Real systems have timeouts of many seconds or minutes, which the other faults of a search never outlast.

export const minLongOutageMicros = 10 * microsPerSecond
/** Seeds take turns, since chance would leave some short searches without a long outage. */
const seedsPerOutage = 5
const firstSeedWithOutage = 3
/** These outlast a timeout of two minutes, and the 127 s after which TCP gives up connecting. */
const upperRangeMs = [145_000, 200_000] as const
const lowerRangeMs = [12_000, 70_000] as const
/** The time for requests that a fixed time limit must leave after the outage. */
const minTailMicros = 5 * microsPerSecond
/** Requests have their full rate for this long at either end of the outage, and no other fault strikes that soon after it. */
const marginMicros = 3 * microsPerSecond
const bursts = { maxCount: 10, requests: 20, minPeriodMicros: 5 * microsPerSecond }

export interface LongOutage {
  readonly atMicros: Micros
  readonly forMicros: Micros
  readonly faults: readonly TestFault[]
  /** The time limit of a run that has it. */
  readonly timeLimitSeconds: number
  /** Most requests during it are left out, since they would only make the run slow. */
  keepsRequestAt(atMicros: Micros): boolean
}

/**
 * The outage of a minority that this seed has, if any. It has random numbers of its own, so other seeds are not affected.
 * @param isTimeLimitFixed whether the outage must fit into the time limit, rather than be added to it
 */
export function drawLongOutage(
  settings: TestSettings,
  randomFaults: readonly BasicFaultKind[],
  seed: number,
  isTimeLimitFixed: boolean,
): LongOutage | undefined {
  const kinds = randomFaults.filter((name) => name !== 'partition' || settings.nodeIds.length > 1)
  const turn = (seed - firstSeedWithOutage) / seedsPerOutage
  if (!Number.isInteger(turn) || kinds.length === 0 || hasPassMarks(settings)) return undefined
  const random = new Random(seed).split('long outage')
  const limitMicros = Math.round(settings.timeLimitSeconds * microsPerSecond)
  const atMicros = between(random, 3_000, Math.max(3_000, Math.min(15_000, limitMicros / 4_000)))
  const [lowMs, highMs] = turn % 2 === 0 ? upperRangeMs : lowerRangeMs
  const roomMicros = isTimeLimitFixed ? limitMicros - atMicros - minTailMicros : Infinity
  const forMicros = Math.min(between(random, lowMs, highMs), roomMicros)
  const timeLimitSeconds = (limitMicros + (isTimeLimitFixed ? 0 : forMicros)) / microsPerSecond
  if (forMicros < minLongOutageMicros || settings.rate * timeLimitSeconds > maxRequests)
    return undefined
  // Only in a partition do both sides keep running, as a split brain needs.
  const kind =
    kinds.includes('partition') && random.bernoulli(0.7) ? 'partition' : random.pick(kinds)
  const faults = actionsOf(kind, settings, random).map((one) => ({ ...one, atMicros, forMicros }))
  const keepsRequestAt = (micros: Micros) => isKept(micros - atMicros, forMicros, settings.rate)
  return { atMicros, forMicros, faults, timeLimitSeconds, keepsRequestAt }
}

function actionsOf(
  kind: BasicFaultKind,
  settings: TestSettings,
  random: Random,
): Pick<TestFault, 'action' | 'losesPower'>[] {
  const shuffled = shuffledVictims(kind, settings, random)
  const isAimed = random.bernoulli(0.7)
  if (kind !== 'partition')
    return [nodeFault(kind, isAimed ? leader : { kind: 'nodes', nodes: shuffled.slice(0, 1) })]
  // An isolated server of a system has no clients, so nobody would see what it does.
  return isAimed && !workloadNamed(settings.workload).system
    ? [{ action: { kind: 'isolate', target: leader } }]
    : partitionOf(shuffled, true, random).map((action) => ({ action }))
}

/** Replaces the faults that would overlap the outage, so that the majority is undisturbed. */
export function faultsWith(outage: LongOutage, others: readonly TestFault[]): TestFault[] {
  const isApart = (fault: TestFault) =>
    earliestMicros(fault) + (fault.forMicros ?? 0) < outage.atMicros ||
    earliestMicros(fault) > outage.atMicros + outage.forMicros + marginMicros
  return [...others.filter(isApart), ...outage.faults]
}

/** Keeps a few bursts of the requests during the outage. Requests that are close in time use the same keys, and so can conflict. */
function isKept(sinceStartMicros: Micros, forMicros: Micros, rate: number): boolean {
  const periodMicros = Math.max(bursts.minPeriodMicros, forMicros / bursts.maxCount)
  const burstMicros = (bursts.requests / rate) * microsPerSecond
  const isInside = sinceStartMicros > marginMicros && sinceStartMicros < forMicros - marginMicros
  return !isInside || sinceStartMicros % periodMicros < burstMicros
}
