import { duty1 } from './duties/duty-1-own-world.ts'
import { duty2 } from './duties/duty-2-durable-before-sent.ts'
import { duty3 } from './duties/duty-3-after-a-crash.ts'
import { duty4 } from './duties/duty-4-plain-state.ts'
import { duty5 } from './duties/duty-5-atomic-steps.ts'
import { duty6 } from './duties/duty-6-messages-by-value.ts'
import type { DutyTest, HostUnderTest } from './host-under-test.ts'

export interface HostTest {
  /** The title: the duty, and the expected behaviour of the host. */
  readonly name: string
  run(): Promise<void>
}

export const dutyTests: readonly DutyTest[] = [
  ...duty1,
  ...duty2,
  ...duty3,
  ...duty4,
  ...duty5,
  ...duty6,
]

/**
 * The host conformance suite, for any test runner. It checks the six duties that `Host` states.
 * The suite runs probes on the host. It knows only what they report, and nothing of how the host works.
 * It leaves out the tests that need a capability which the host lacks.
 */
export function hostConformance(host: HostUnderTest): HostTest[] {
  return dutyTests
    .filter(({ needs }) => needs.every((ability) => host.cannot[ability] === undefined))
    .map((test) => ({ name: `duty ${test.duty}: it ${test.name}`, run: () => test.run(host) }))
}
