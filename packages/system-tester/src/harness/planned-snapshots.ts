import { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import { deploymentOf, roleAllows } from './role-faults.ts'
import { numberOf, type TestSettings } from './settings.ts'
import { aimsAtHolder, earliestMicros, isAimed, type TestFault } from './test-fault.ts'

// Redis takes its snapshots by the hour, so a run may hold any moment of that hour.

/** A snapshot comes at most this long before a crash, and serves the crashes of this long a time. */
const windowMicros = 6 * microsPerSecond

/**
 * In odd seeds, a snapshot comes some time before the crashes of each host that takes snapshots. In even seeds, such a host
 * has none yet. If the user has placed a snapshot, none is drawn.
 * @param faults in the order of their times
 */
export function drawSnapshots(
  settings: TestSettings,
  faults: readonly TestFault[],
  seed: number,
): TestFault[] {
  if (seed % 2 === 0 || faults.some(({ action }) => action.kind === 'snapshot')) return []
  const hosts = settings.nodeIds.filter((host) => deploymentOf(settings, host).takesSnapshots)
  return hosts.flatMap((host) => {
    const crashes = faults.filter(
      (fault) => mayCrash(fault, host) && roleAllows(settings, fault, host),
    )
    const random = new Random(seed).split('snapshots').split(host)
    return momentsBefore(crashes.map(earliestMicros), random).map(
      (atMicros): TestFault => ({
        action: { kind: 'snapshot', target: { kind: 'nodes', nodes: [numberOf(host)] } },
        atMicros,
        forMicros: undefined,
      }),
    )
  })
}

function mayCrash(fault: TestFault, host: string): boolean {
  const { action } = fault
  if (action.kind !== 'crash') return false
  return action.target.kind === 'nodes'
    ? action.target.nodes.includes(numberOf(host))
    : isAimed(fault) && !aimsAtHolder(action)
}

/** @param crashesMicros in ascending order */
function momentsBefore(crashesMicros: readonly Micros[], random: Random): Micros[] {
  const moments: Micros[] = []
  for (const crashMicros of crashesMicros) {
    const latest = moments.at(-1) ?? Number.NEGATIVE_INFINITY
    if (crashMicros === 0 || crashMicros - latest < windowMicros) continue
    const fromMicros = Math.max(0, crashMicros - windowMicros)
    moments.push(1_000 * Math.floor(random.uniform(fromMicros, crashMicros) / 1_000))
  }
  return moments
}
