import type { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import { servicesOf } from '../../messages/workload.ts'
import { between, nodeFault, targetOf } from '../planned-faults.ts'
import { hostsOf, type TestSettings, workloadNamed } from '../settings.ts'
import type { TestFault } from '../test-fault.ts'
import { type Draft, type Draw, fixedLimitMicros } from './draft.ts'
import { outlasting } from './lease-outages.ts'

// The holder of a lease stalls in the middle of a request, and goes on after its lease has expired. A long outage that
// begins at a random time rarely finds the holder at the one step where that does harm.

const pausesPerSeed = 3
/** For a system that declares no lease. These outlast a lease of 30 s and one of 15 s. */
const upperRangeMs = [33_000, 35_000] as const
const lowerRangeMs = [18_000, 20_000] as const
const firstMicros = microsPerSecond
/** Requests have their full rate for this long on either side of the start of a pause, and of its end. */
const marginMicros = 1_500_000
const gapMicros = 2 * microsPerSecond
const maxSends = 8

/** Long pauses that come one after another. Each strikes a host just after a different number of sends. */
export function drawLongPauses(draw: Draw): Draft | undefined {
  const { settings, turn, random } = draw
  const [lowMs, highMs] = turn % 2 === 0 ? upperRangeMs : lowerRangeMs
  const { leases } = workloadNamed(settings.workload).system ?? {}
  const forMicros = leases ? outlasting(leases, random) : between(random, lowMs, highMs)
  const periodMicros = forMicros + gapMicros
  const fitting = Math.floor((fixedLimitMicros(draw) - firstMicros) / periodMicros)
  const count = Math.min(pausesPerSeed, fitting)
  if (count < 1) return undefined
  const victims = victimsOf(settings, random)
  const fewestSends = random.bernoulli(0.7) ? 1 : 1 + random.below(maxSends - pausesPerSeed + 1)
  const faults = random
    .shuffle(Array.from({ length: pausesPerSeed }, (_, i) => fewestSends + i))
    .slice(0, count)
    .map((sends, i) =>
      pauseAfter(sends, random.pick(victims), firstMicros + i * periodMicros, forMicros),
    )
  return {
    faults,
    endMicros: firstMicros + count * periodMicros + marginMicros,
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
    ...nodeFault('pause', targetOf([host])),
    atMicros: 0,
    chain: { waits: [atMicros, ...waits], repeats: false },
    forMicros,
  }
}
