import type { Micros } from '@quorate/protocol-api'
import type { FinalParts } from './final-rounds.ts'
import { hostsInRoleOf, isLastingCrash } from './role-faults.ts'
import { type Control, type SystemTestPlan, withoutFaults } from './system-test-plan.ts'
import { faultNodes, formatTestFault } from './test-fault.ts'
import type { SentRequest } from './workload-clients.ts'

// A type of request may fail by design, as when the stock is sold out, or by chance, as a compare-and-set does. A control
// run tells that from a bug. It has the same requests at the same times, but no faults.

/** How the fresh requests of one type have gone. */
export interface Attempts {
  count: number
  successes: number
}

/** What a run had sent when its fresh requests began. */
export interface Before {
  readonly sent: readonly SentRequest[]
  readonly endMicros: Micros
}

/** The most that chance may explain, if a type is to be blamed. */
const maxChance = 1e-5

/**
 * A type is blamed only if it works in each of these runs. The faults may have lost the requests that it depends on, such
 * as the cancellations that free a seat. So the second run has only the requests that succeeded, and those of the type
 * itself that may have had an effect.
 */
export function controlPlans(run: FinalParts, { sent, endMicros }: Before, control: Control) {
  const effective = sent.filter(({ request, latest }) =>
    request.f === control.type && latest?.type === 'info'
      ? !latest.isRefused
      : latest?.type === 'ok',
  )
  return (effective.length < sent.length ? [sent, effective] : [sent]).map(
    (some): SystemTestPlan => ({
      ...withoutFaults(run.plan),
      requests: some.map(({ request }) => request),
      faults: lossesOfRoles(run),
      endMicros,
      control,
    }),
  )
}

/** No request can use a role whose `maxFaulty` has let all its hosts stay down. So the control run loses that role too. */
function lossesOfRoles({ injector, plan }: FinalParts): string[] {
  const isLost = (node: number) =>
    hostsInRoleOf(plan.settings, `n${node}`).every((host) => injector.stayingDown.has(host))
  return injector.struck
    .filter((fault) => isLastingCrash(fault) && faultNodes(fault).some(isLost))
    .map(formatTestFault)
}

/** Whether the control run has significantly more successes than the run with faults, by Fisher's exact test. */
export function differs(attempts: Attempts | undefined, { failures }: Control): boolean {
  const { count = 0, successes = 0 } = attempts ?? {}
  let chance = 1
  for (let i = 0; i < successes; i += 1) chance *= (count - i) / (count + failures - i)
  return chance <= maxChance
}
