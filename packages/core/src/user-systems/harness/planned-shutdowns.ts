import { Random } from '../../base/random.ts'
import { type Micros, microsPerSecond } from '../../model/index.ts'
import type { Target } from '../../simulator/faults/fault.ts'
import { servicesOf } from '../protocol/workload.ts'
import { timingOf } from './planned-faults.ts'
import { hostsInRoleOf, mayRestart } from './role-faults.ts'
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

/** A seed that has other faults first gets this much more time for its shutdowns. */
const phaseMicros = 8 * microsPerSecond
const seedsPerPhase = 3
const maxHostsInTurn = 3
/** The bugs are in the user's handlers, so a ready role is chosen less often. */
const serviceShare = 0.15
const holderShare = 0.4
const inTurnShare = 0.4
/** A handler goes wrong when work is under way, which a send or a write reveals. */
const triggers = [undefined, undefined, undefined, 'send', 'send', 'send', 'write']

interface OtherFaults {
  readonly endMicros: Micros
  /** Whether the seed has an outage that no other fault may disturb. */
  readonly hasOutage: boolean
  /** Whether the shutdowns must fit into the time limit, rather than be added to it. */
  readonly isTimeLimitFixed: boolean
}

/**
 * The shutdowns that this seed of a search has, and the time that they add to it. Beside kills, they come after the other
 * faults of every third seed. So the run up to that point is the same as without them, and shows the same bugs.
 */
export function shutdownsOfSeed(
  settings: TestSettings,
  seed: number,
  { endMicros, hasOutage, isTimeLimitFixed }: OtherFaults,
): { readonly faults: TestFault[]; readonly addedMicros: Micros } {
  const hasKills = settings.randomFaults.includes('kill')
  // A process may be out of service for its whole grace period, which would decide a pass mark.
  const isSpared = hasKills && (seed % seedsPerPhase !== 0 || hasPassMarks(settings))
  if (!settings.randomFaults.includes('shutdown') || isSpared) return { faults: [], addedMicros: 0 }
  const fits = settings.rate * ((endMicros + phaseMicros) / microsPerSecond) <= maxRequests
  const isAtEnd = hasKills || hasOutage
  const addedMicros = isAtEnd && fits && !isTimeLimitFixed ? phaseMicros : 0
  const toMicros = endMicros + addedMicros
  const fromMicros = isAtEnd ? Math.max(toMicros - phaseMicros, endMicros / 2) : 0
  const random = new Random(seed).split('shutdown')
  const faults = drawShutdowns(settings, fromMicros, toMicros, random)
  return { faults, addedMicros: faults.length > 0 ? addedMicros : 0 }
}

/** Shutdowns of single hosts, of the holder, and of a role's hosts in turn. */
export function drawShutdowns(
  settings: TestSettings,
  fromMicros: Micros,
  toMicros: Micros,
  random: Random,
): TestFault[] {
  const workload = workloadNamed(settings.workload)
  const [services, leases] = [servicesOf(workload), workload.system?.leases]
  const hosts = hostsToShutDown(settings)
  const own = hosts.filter((host) => !services.includes(host))
  const faults: TestFault[] = []
  const firstMs = Math.min(1_500, (toMicros - fromMicros) / 2_000)
  let atMicros = between(random, fromMicros / 1_000 + firstMs / 5, fromMicros / 1_000 + firstMs)
  for (; hosts.length > 0 && atMicros < toMicros; atMicros += between(random, 2_000, 4_000)) {
    const isOfHolder = leases && own.length > 0 && random.bernoulli(holderShare)
    const others = own.length < hosts.length && random.bernoulli(serviceShare) ? [] : own
    const host = random.pick(others.length > 0 ? others : hosts.filter((one) => !own.includes(one)))
    const nodes =
      random.bernoulli(inTurnShare) && hostsOf(settings).servers.includes(host)
        ? random.shuffle(hostsInRoleOf(settings, host)).slice(0, maxHostsInTurn)
        : [host]
    const target: Target = isOfHolder
      ? { kind: 'role', role: 'holder' }
      : { kind: 'nodes', nodes: nodes.map(numberOf) }
    faults.push({
      action: { kind: 'shutdown', target },
      ...timingOf(atMicros, isOfHolder && leases.lock ? 'acquired' : random.pick(triggers)),
      forMicros: random.bernoulli(0.4) ? between(random, 100, 2_000) : undefined,
    })
  }
  return faults
}

/** The hosts that a search may kill and restart. With a lock or an election, the clients are among them. */
function hostsToShutDown(settings: TestSettings): string[] {
  const { leases, servers = [] } = workloadNamed(settings.workload).system ?? {}
  const hosts = leases ? settings.nodeIds : servers
  return hosts.filter((host) => mayRestart(settings, host))
}
