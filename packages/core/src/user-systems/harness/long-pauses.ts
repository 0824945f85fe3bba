import { Random } from '../../base/random.ts'
import { type Micros, microsPerSecond } from '../../model/index.ts'
import { servicesOf } from '../protocol/workload.ts'
import { outlasting } from './holders/lease-outages.ts'
import type { LongOutage } from './long-outage.ts'
import { nodeFault } from './planned-faults.ts'
import {
  hasPassMarks,
  hostsOf,
  maxRequests,
  numberOf,
  type TestSettings,
  workloadNamed,
} from './settings.ts'
import { between } from './swarm-extras.ts'
import type { TestFault } from './test-fault.ts'

// The holder of a lease stalls in the middle of a request, and goes on after its lease has expired. A long outage that
// begins at a random time rarely finds the holder at the one step where that does harm.

const seedsPerTurn = 5
const pausesPerSeed = 3
/** For a system that declares no lease. These outlast a lease of 30 s and one of 15 s. */
const upperRangeMs = [33_000, 35_000] as const
const lowerRangeMs = [18_000, 20_000] as const
const firstMicros = microsPerSecond
/** Requests have their full rate for this long on either side of the start of a pause, and of its end. */
const marginMicros = 1_500_000
const gapMicros = 2 * microsPerSecond
const maxSends = 8

/**
 * The long pauses that this seed of a system has, if any. They come one after another, and each strikes a host just after
 * a different number of sends.
 * @param isTimeLimitFixed whether the pauses must fit into the time limit, rather than be added to it
 */
export function drawLongPauses(
  settings: TestSettings,
  seed: number,
  isTimeLimitFixed: boolean,
): LongOutage | undefined {
  const turn = seed / seedsPerTurn
  const mayPause =
    workloadNamed(settings.workload).system && settings.randomFaults.includes('pause')
  if (!mayPause || !Number.isInteger(turn) || hasPassMarks(settings)) return undefined
  const random = new Random(seed).split('long pauses')
  const [lowMs, highMs] = turn % 2 === 1 ? upperRangeMs : lowerRangeMs
  const { leases } = workloadNamed(settings.workload).system ?? {}
  const forMicros = leases ? outlasting(leases, random) : between(random, lowMs, highMs)
  const periodMicros = forMicros + gapMicros
  const limitMicros = Math.round(settings.timeLimitSeconds * microsPerSecond)
  const fitting = Math.floor((limitMicros - firstMicros) / periodMicros)
  const count = isTimeLimitFixed ? Math.min(pausesPerSeed, fitting) : pausesPerSeed
  const timeLimitSeconds =
    (limitMicros + (isTimeLimitFixed ? 0 : count * forMicros)) / microsPerSecond
  if (count < 1 || settings.rate * timeLimitSeconds > maxRequests) return undefined
  const victims = victimsOf(settings, random)
  const fewestSends = random.bernoulli(0.7) ? 1 : 1 + random.below(maxSends - pausesPerSeed + 1)
  const faults = random
    .shuffle(Array.from({ length: pausesPerSeed }, (_, i) => fewestSends + i))
    .slice(0, count)
    .map((sends, i) =>
      pauseAfter(sends, random.pick(victims), firstMicros + i * periodMicros, forMicros),
    )
  return {
    atMicros: firstMicros,
    forMicros: count * periodMicros - gapMicros,
    faults,
    timeLimitSeconds,
    keepsRequestAt(atMicros) {
      const micros = (atMicros - firstMicros) % periodMicros
      const isAfter = atMicros >= firstMicros + count * periodMicros
      return isAfter || micros < marginMicros || micros > forMicros - marginMicros
    },
  }
}

/** Leases are held by the clients, or by servers that share the work. */
function victimsOf(settings: TestSettings, random: Random): readonly string[] {
  const { servers, clients } = hostsOf(settings)
  const services = servicesOf(workloadNamed(settings.workload))
  const others = servers.filter((host) => !clients.includes(host) && !services.includes(host))
  return clients.length === 0 || (others.length > 1 && random.bernoulli(1 / 3)) ? others : clients
}

function pauseAfter(sends: number, host: string, atMicros: Micros, forMicros: Micros): TestFault {
  const waits = Array.from({ length: sends }, () => ({ trigger: 'send', isSameNode: false }))
  return {
    ...nodeFault('pause', { kind: 'nodes', nodes: [numberOf(host)] }),
    atMicros: 0,
    chain: { waits: [atMicros, ...waits], repeats: false },
    forMicros,
  }
}
