import { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { Invocation } from '../messages/workload.ts'
import { type Delays, drawDelays } from './delays.ts'
import { drawRandomFaults, plannedFaults } from './planned-faults.ts'
import { drawShutdowns } from './planned-shutdowns.ts'
import { drawLastingCrashes } from './role-faults.ts'
import { limitMicrosOf, maxRequests, type TestSettings, workloadNamed } from './settings.ts'
import { parseTestFault, type TestFault } from './test-fault.ts'

export interface PlannedRequest extends Invocation {
  readonly atMicros: Micros
  readonly client: number
}

/** A type of request whose attempts have all failed after the faults, and how many attempts and rounds it had. */
export interface Control {
  readonly type: string
  readonly failures: number
  readonly rounds: number
}

/**
 * The requests and faults of one run of `quorate test`, which a plan file stores. They are drawn beforehand, so that
 * removing one leaves the others as they are. A `Plan`, in contrast, describes a simulated run of a protocol.
 */
export interface SystemTestPlan {
  readonly settings: TestSettings
  readonly seed: number
  readonly requests: readonly PlannedRequest[]
  readonly faults: readonly string[]
  /** When the requests end, and the recovery begins if the workload has one. */
  readonly endMicros: Micros
  /** A resumed node reads its messages in the order of their arrival (default: its senders in any order). */
  readonly resumesInArrivalOrder?: true
  /** A kill resets every connection of the process (default: it closes them as Linux does). */
  readonly killAlwaysResets?: true
  /** Without delays, work takes no time. */
  readonly delays?: Delays
  /** Its latencies depend on when a message is sent, so a shrunk run keeps those of the messages that are left. */
  readonly isSwarm?: true
  /** Nobody asked for its operator's requests, so a run leaves out those that the nodes do not support. */
  readonly skipsUnsupported?: true
  /** Its search has kills anyway, so a run stops shutting down a role once that role has had no listener for SIGTERM. */
  readonly skipsRolesWithoutListener?: true
  /** Once the properties of a system have held, the run waits and then repeats the final requests. */
  readonly looksAgain?: true
  /** Another run has shown that the system serves each kind of request, so this one may have too few requests to show it. */
  readonly isFurtherRun?: true
  /** A fault that is in effect or due at `endMicros` lasts as long as planned (default: it ends there). */
  readonly awaitsFaults?: true
  /** The start of a system takes longer, so that the run sees what its hosts do once they are ready. */
  readonly watchesFirstStart?: true
  /** @internal Present if the run only serves as the control of another run's fresh requests. */
  readonly control?: Control
  /** The time on the hosts' wall clocks when they start, in microseconds since 1970 (default: 1 January 2030). */
  readonly wallStartMicros?: Micros
}

/** 1 January 2030, which is after any epoch that a program may count from. */
export const defaultWallStartMicros = 1_893_456_000_000_000

/** @throws RangeError for settings that do not fit together */
export function drawPlan(settings: TestSettings, seed: number): SystemTestPlan {
  const { rate, timeLimitSeconds, concurrency } = settings
  if (rate * timeLimitSeconds > maxRequests)
    throw new RangeError(
      `--rate times --for is over ${maxRequests / 1e6} million requests: lower one of them`,
    )
  const random = new Random(seed)
  const workload = workloadNamed(settings.workload)
  const next = workload.generator(settings, random.split('workload'))
  const timing = random.split('requests')
  const endMicros = limitMicrosOf(settings)
  const requests: PlannedRequest[] = []
  for (
    let micros = 0;
    rate > 0 && concurrency > 0 && micros < endMicros;
    micros += timing.uniform(0, (2 * microsPerSecond) / rate)
  ) {
    const client = timing.below(concurrency)
    // Whole milliseconds are easier to read, and the first request comes after the first fault.
    requests.push({ atMicros: 1_000 * (1 + Math.floor(micros / 1_000)), client, ...next(client) })
  }
  const faultRandom = random.split('faults')
  const shutdowns = settings.randomFaults.includes('shutdown')
    ? drawShutdowns(settings, 0, endMicros, random.split('shutdown'))
    : []
  const lasting = drawLastingCrashes(settings, endMicros, random.split('lasting crashes'))
  const drawn = [...drawRandomFaults(settings, faultRandom), ...shutdowns, ...lasting]
  return {
    settings,
    seed,
    requests,
    faults: plannedFaults(settings, drawn, seed),
    endMicros,
    delays: drawDelays(rate, random.split('delays')),
  }
}

export function faultsOf({ faults, settings }: SystemTestPlan): TestFault[] {
  return faults.map((spec) => parseTestFault(spec, settings.nodeIds))
}

export function withoutFaults(plan: SystemTestPlan): SystemTestPlan {
  return { ...plan, settings: { ...plan.settings, randomFaults: [], faults: [] }, faults: [] }
}
