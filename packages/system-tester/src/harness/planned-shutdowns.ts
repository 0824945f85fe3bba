import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import { servicesOf } from '../messages/workload.ts'
import { between, holder, targetOf, timingOf } from './planned-faults.ts'
import { hostsInRoleOf, restartableHosts } from './role-faults.ts'
import { hostsOf, type TestSettings, workloadNamed } from './settings.ts'
import type { TestFault } from './test-fault.ts'

export const maxShutdownGapMs = 4_000
const maxHostsInTurn = 3
/** The bugs are in the user's handlers, so a ready role is chosen less often. */
const serviceShare = 0.15
const holderShare = 0.4
const inTurnShare = 0.4
/** A handler goes wrong when work is under way, which a send or a write reveals. */
const triggers = [undefined, undefined, undefined, 'send', 'send', 'send', 'write']

/**
 * Shutdowns of single hosts, of the holder, and of a role's hosts in turn.
 * @param firstRoles the hosts of the roles that the first shutdowns strike
 */
export function drawShutdowns(
  settings: TestSettings,
  fromMicros: Micros,
  toMicros: Micros,
  random: Random,
  firstRoles: readonly string[][] = [],
): TestFault[] {
  const workload = workloadNamed(settings.workload)
  const [services, leases] = [servicesOf(workload), workload.system?.leases]
  const hosts = restartableHosts(settings)
  const own = hosts.filter((host) => !services.includes(host))
  const faults: TestFault[] = []
  const firstMs = Math.min(1_500, (toMicros - fromMicros) / 2_000)
  let atMicros = between(random, fromMicros / 1_000 + firstMs / 5, fromMicros / 1_000 + firstMs)
  for (
    ;
    hosts.length > 0 && atMicros < toMicros;
    atMicros += between(random, 2_000, maxShutdownGapMs)
  ) {
    const role = firstRoles[faults.length]
    const isOfHolder = !role && leases && own.length > 0 && random.bernoulli(holderShare)
    const others = own.length < hosts.length && random.bernoulli(serviceShare) ? [] : own
    const host = random.pick(others.length > 0 ? others : hosts.filter((one) => !own.includes(one)))
    const nodes =
      random.bernoulli(inTurnShare) && hostsOf(settings).servers.includes(host)
        ? random.shuffle(hostsInRoleOf(settings, host)).slice(0, maxHostsInTurn)
        : [host]
    const target = isOfHolder ? holder : targetOf(role?.slice(0, maxHostsInTurn) ?? nodes)
    faults.push({
      action: { kind: 'shutdown', target },
      ...timingOf(atMicros, isOfHolder && leases.lock ? 'acquired' : random.pick(triggers)),
      forMicros: random.bernoulli(0.4) ? between(random, 100, 2_000) : undefined,
    })
  }
  return faults
}
