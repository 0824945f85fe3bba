import type { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { TestSettings } from '../settings.ts'
import type { SystemTestPlan } from '../system-test-plan.ts'
import type { TestFault } from '../test-fault.ts'

/** The settings that the user has given. A search chooses the others. */
export type FixedSettings = Partial<
  Pick<
    TestSettings,
    'latencyMs' | 'latencyDistribution' | 'timeLimitSeconds' | 'faultIntervalSeconds'
  >
>

/** What a kind of run is drawn from. */
export interface Draw {
  /** The settings of the search, with this seed's latency. */
  readonly settings: TestSettings
  readonly fixed: FixedSettings
  readonly seed: number
  /** How many earlier seeds have this kind. Its variants take turns, since chance would leave some out of a short search. */
  readonly turn: number
  /** Whether the round has already had all the runs that it needs of this kind. */
  readonly isRepeat: boolean
  readonly random: Random
}

/** What a kind of run decides about its plan. */
export interface Draft {
  readonly faults: readonly TestFault[]
  readonly endMicros: Micros
  /** A long run leaves most requests out, since they would only make it slow. */
  readonly keepsRequestAt?: (atMicros: Micros) => boolean
  /** These replace the search's settings. The report demands evidence for the kinds in `randomFaults` (default: none). */
  readonly settings?: Partial<TestSettings>
  readonly plan?: Partial<SystemTestPlan>
}

/** The time in which a run must end, which is infinite unless the user has given a limit. */
export function fixedLimitMicros({ fixed }: Pick<Draw, 'fixed'>): Micros {
  return Math.round(microsPerSecond * (fixed.timeLimitSeconds ?? Number.POSITIVE_INFINITY))
}
