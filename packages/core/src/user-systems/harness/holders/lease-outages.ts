import { Random } from '../../../base/random.ts'
import { type Micros, microsPerSecond } from '../../../model/index.ts'
import type { Target } from '../../../simulator/faults/fault.ts'
import type { Leases } from '../../protocol/workload.ts'
import { hasPassMarks, type LongOutage } from '../long-outage.ts'
import { maxRequests } from '../plan.ts'
import { nodeFault, timingOf } from '../planned-faults.ts'
import { numberOf, type TestSettings, workloadNamed } from '../settings.ts'
import { between } from '../swarm-extras.ts'
import type { TestFault } from '../test-fault.ts'

// A lock or an election shows its bugs only when a lease ends at a bad moment, and the other faults of a search are
// shorter than most leases.

/** Of every five seeds, these have outages. The other two have long outages and long pauses. */
const seedsInTurn = [1, 2, 4]
const seedsPerTurn = 5
const outagesPerSeed = 2
/** The lengths of an outage. The longer one outlasts the point at which a library gives its lease up, and a long job. */
const [shortLeases, longLeases] = [1.2, 3.5]
/** The next holder needs some time to notice that the lease has ended, and to act. */
const extraRangeMs = [3_000, 5_000] as const
/** After an outage, the hosts get this long to react before the next outage. */
const gapMicros = 3 * microsPerSecond
/** Requests have their full rate for this long around the start and the end of an outage. */
const marginMicros = 1_500_000
const burstMicros = 300_000
const burstsPerLease = 10

const holder: Target = { kind: 'role', role: 'holder' }

/** A fault without its times. With a trigger, it waits for that. */
type Aim = Pick<TestFault, 'action' | 'losesPower'> & { readonly trigger?: string }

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
export function minLimitMicros(leases: Leases): Micros {
  return (
    firstMicrosOf(leases) +
    shortLeases * maxLeaseMicros(leases) +
    1_000 * extraRangeMs[1] +
    gapMicros
  )
}

/**
 * The outages that this seed has, if the system has a lock or an election. They come one after another, and each outlasts
 * the lease.
 * @param isTimeLimitFixed whether the outages must fit into the time limit, rather than set it
 */
export function drawLeaseOutages(
  settings: TestSettings,
  seed: number,
  isTimeLimitFixed: boolean,
): LongOutage | undefined {
  const { leases } = workloadNamed(settings.workload).system ?? {}
  const slot = seedsInTurn.indexOf(seed % seedsPerTurn)
  if (!leases || slot < 0 || hasPassMarks(settings)) return undefined
  const random = new Random(seed).split('lease outages')
  const ofHolder = holderAims(settings, leases)
  const ofOthers = otherAims(settings, random)
  // A lock's bugs are mostly those of its holder. In an election, the waiting candidates matter just as much.
  const ofHolderSlots =
    ofHolder.length === 0 ? 0 : ofOthers.length === 0 ? seedsInTurn.length : leases.lock ? 2 : 1
  const isOfOthers = slot >= ofHolderSlots
  // The aims take turns, since chance would leave some of them out of a short search.
  const [aims, slots] = isOfOthers
    ? [ofOthers, seedsInTurn.length - ofHolderSlots]
    : [ofHolder, ofHolderSlots]
  const first =
    aims[
      (Math.floor(seed / seedsPerTurn) * slots + (isOfOthers ? slot - ofHolderSlots : slot)) %
        aims.length
    ]
  if (!first) return undefined
  const leaseMicros = maxLeaseMicros(leases)
  const firstMicros = firstMicrosOf(leases)
  const fixedMicros = isTimeLimitFixed
    ? Math.round(settings.timeLimitSeconds * microsPerSecond)
    : undefined
  const mayBeLong = (fixedMicros ?? Infinity) > minLimitMicros(leases) + longLeases * leaseMicros
  const inLeases = mayBeLong && (isOfOthers || random.bernoulli(1 / 3)) ? longLeases : shortLeases
  const forMicros = outlasting(leases, random, inLeases)
  // After its restart, a service may wait for the old leases to end.
  const periodMicros = forMicros + gapMicros + (isOfOthers ? leaseMicros : 0)
  const limitMicros = fixedMicros ?? firstMicros + outagesPerSeed * periodMicros
  const count = Math.min(outagesPerSeed, Math.floor((limitMicros - firstMicros) / periodMicros))
  const timeLimitSeconds = limitMicros / microsPerSecond
  if (count < 1 || settings.rate * timeLimitSeconds > maxRequests) return undefined
  // What the first outage has broken may show only when the holder changes. A crash could undo the damage.
  const seconds = ofHolder.filter(
    ({ action, trigger }) => action.kind !== 'crash' && (leases.lock || !trigger),
  )
  const chosen = [
    first,
    random.pick(seconds.length > 0 ? seconds : [...ofHolder, ...ofOthers]),
  ].slice(0, count)
  return {
    // For the same reason, this time has no other fault.
    atMicros: 0,
    forMicros: firstMicros + count * periodMicros,
    faults: chosen.map(({ trigger, ...fault }, i) => ({
      ...fault,
      ...timingOf(firstMicros + i * periodMicros, trigger),
      forMicros,
    })),
    timeLimitSeconds,
    keepsRequestAt(atMicros) {
      const micros = (atMicros - firstMicros) % periodMicros
      const isAfter = atMicros >= firstMicros + count * periodMicros
      const isInBurst =
        micros % Math.max(microsPerSecond, leaseMicros / burstsPerLease) < burstMicros
      return (
        isAfter || isInBurst || micros < marginMicros || Math.abs(micros - forMicros) < marginMicros
      )
    },
  }
}

/** The outages of the holder that the kinds of fault allow. A leader may never act, so some wait for no trigger. */
function holderAims(settings: TestSettings, { lock, election }: Leases): Aim[] {
  const { nemeses, services, servers, crash } = partsOf(settings)
  const atEachMoment = (aim: Aim): Aim[] => [
    ...(election ? [aim] : []),
    { ...aim, trigger: 'acting' },
    ...(lock ? [{ ...aim, trigger: 'acquired' }] : []),
  ]
  const whileHolding = (aim: Aim): Aim[] => [lock ? { ...aim, trigger: 'acquired' } : aim]
  // The holder can then still reach the resource.
  const cutOffFromService: Aim = {
    action: { kind: 'partition', groups: [], sides: [[holder], [named(services)]] },
  }
  const mayPartition = nemeses.includes('partition')
  return [
    nemeses.includes('pause') && atEachMoment(nodeFault('pause', holder)),
    mayPartition && atEachMoment(isolate(holder)),
    mayPartition && services.length > 0 && whileHolding(cutOffFromService),
    crash && servers.length > services.length && whileHolding(nodeFault(crash, holder)),
  ].flatMap((aims) => aims || [])
}

/** The outages of the lock service, and of a host that may be waiting for its turn. */
function otherAims(settings: TestSettings, random: Random): Aim[] {
  const { nemeses, services, servers, crash } = partsOf(settings)
  const hosts = settings.nodeIds.filter((host) => !services.includes(host))
  const host = random.pick(hosts)
  return [
    crash && services.length > 0 && nodeFault(crash, named(services)),
    crash && servers.includes(host) && nodeFault(crash, named([host])),
    nemeses.includes('pause') && nodeFault('pause', named([host])),
    nemeses.includes('partition') && isolate(named([host])),
  ].flatMap((aim) => aim || [])
}

function partsOf({ nemeses, workload }: TestSettings) {
  const { services = [], servers = [] } = workloadNamed(workload).system ?? {}
  const crash = nemeses.find((name) => name === 'kill' || name === 'power-loss')
  return { nemeses, services, servers, crash }
}

function named(hosts: readonly string[]): Target {
  return { kind: 'nodes', nodes: hosts.map(numberOf) }
}

function isolate(target: Target): Aim {
  return { action: { kind: 'isolate', target } }
}
