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
const firstMicros = microsPerSecond
/** After an outage, the hosts get this long to react before the next outage. */
const gapMicros = 3 * microsPerSecond
/** Requests have their full rate for this long around the start and the end of an outage. */
const marginMicros = 1_500_000
const burstMicros = 300_000
const burstsPerLease = 10

const holder: Target = { kind: 'role', role: 'holder' }

/** A fault without its times. With a trigger, it waits for that. */
type Aim = Pick<TestFault, 'action' | 'losesPower'> & { readonly trigger?: string }

export function longestLeaseMicros({ lock, election }: Leases): Micros {
  return Math.max(lock?.leaseMicros ?? 0, election?.leaseMicros ?? 0)
}

/**
 * The outages that this seed has, if the system has a lock or an election. They come one after another, and each outlasts
 * the lease.
 * @param isTimeLimitFixed whether the outages must fit into the time limit, rather than be added to it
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
  const aims = aimsOf(settings, leases, random)
  if (aims.length === 0) return undefined
  const leaseMicros = longestLeaseMicros(leases)
  // The longer outage shows whether a leader steps down, and leaves the next holder time for a long job.
  const inLeases = random.bernoulli(1 / 3) && seed > 1 ? 3.5 : 1.2
  const forMicros =
    1_000 * Math.ceil((inLeases * leaseMicros) / 1_000) + between(random, 3_000, 5_000)
  const periodMicros = forMicros + gapMicros
  const limitMicros = Math.round(settings.timeLimitSeconds * microsPerSecond)
  const fitting = Math.floor((limitMicros - firstMicros) / periodMicros)
  const count = isTimeLimitFixed ? Math.min(outagesPerSeed, fitting) : outagesPerSeed
  const timeLimitSeconds =
    (limitMicros + (isTimeLimitFixed ? 0 : count * forMicros)) / microsPerSecond
  if (count < 1 || settings.rate * timeLimitSeconds > maxRequests) return undefined
  // The aims take turns, since chance would leave some of them out of a short search.
  const turn = Math.floor(seed / seedsPerTurn) * seedsInTurn.length + slot
  const chosen = [aims[turn % aims.length] as Aim, random.pick(aims)].slice(0, count)
  return {
    atMicros: firstMicros,
    forMicros: count * periodMicros - gapMicros,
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
      return isAfter || isInBurst || micros < marginMicros || micros > forMicros - marginMicros
    },
  }
}

/** The outages that the kinds of fault allow: those of the holder, then those of another host and of the lock service. */
function aimsOf(settings: TestSettings, { lock, election }: Leases, random: Random): Aim[] {
  const { nemeses, nodeIds, workload } = settings
  const { services = [], servers = [] } = workloadNamed(workload).system ?? {}
  const named = (hosts: readonly string[]): Target => ({
    kind: 'nodes',
    nodes: hosts.map(numberOf),
  })
  const others = nodeIds.filter((host) => !services.includes(host))
  const other = named(others.length > 0 ? [random.pick(others)] : services)
  const isolate = (target: Target): Aim => ({ action: { kind: 'isolate', target } })
  const crash = nemeses.find((name) => name === 'kill' || name === 'power-loss')
  const mayPause = nemeses.includes('pause')
  const mayPartition = nemeses.includes('partition')
  const hasService = services.length > 0
  // A leader may never act, and is elected only once.
  const ofHolder = (aim: Aim): Aim[] => [
    ...(election ? [aim] : []),
    { ...aim, trigger: 'acting' },
    ...(lock ? [{ ...aim, trigger: 'acquired' }] : []),
  ]
  const cutOffFromService: Aim = {
    action: { kind: 'partition', groups: [], sides: [[holder], [named(services)]] },
    ...(lock && { trigger: 'acquired' }),
  }
  const mayCrashHolder = crash && servers.some((host) => others.includes(host))
  return [
    mayPause && [...ofHolder(nodeFault('pause', holder)), nodeFault('pause', other)],
    mayPartition && [...ofHolder(isolate(holder)), isolate(other)],
    mayPartition && hasService && [cutOffFromService],
    mayCrashHolder && [{ ...nodeFault(crash, holder), ...(lock && { trigger: 'acquired' }) }],
    crash && hasService && [nodeFault(crash, named(services))],
  ].flatMap((aims) => aims || [])
}
