import { pluralize, secondsText, timeSpan } from '@quorate/primitives/quantity'
import { givenFaults } from '../harness/planned-faults.ts'
import { maxOutageMicrosOf } from '../harness/role-faults.ts'
import { formatTestFault, isOutage, parseTestFault } from '../harness/test-fault.ts'
import type { TestRun } from '../harness/test-run.ts'

// A run may do less than its plan says: its end cuts faults short, and a busy client skips requests.

export function faultsAsTheyWere({ plan, injector }: TestRun): string[] {
  return plan.faults.map((spec) => {
    const fault = parseTestFault(spec, plan.settings.nodeIds)
    const forMicros = injector.cutShort.get(formatTestFault(fault))
    // The earlier turns of a repeating fault have had their full length.
    return forMicros === undefined || fault.chain?.repeats
      ? spec
      : formatTestFault({ ...fault, forMicros: Math.max(1, forMicros) })
  })
}

/** A sentence for each thing that the user has asked for, and that has not happened in full. */
export function departuresFromPlan(run: TestRun, isStoredPlan: boolean): string[] {
  const { plan, injector, clients, failure } = run
  const remedy = isStoredPlan ? 'raise the plan’s endMicros' : 'leave out --for'
  const end = secondsText(plan.endMicros, { maxDecimals: 3 })
  const given = isStoredPlan ? [] : givenFaults(plan.settings, plan.seed).map(formatTestFault)
  const cut = [...injector.cutShort]
    .filter(([spec]) => isStoredPlan || given.includes(spec))
    .map(
      ([spec, micros]) =>
        `the fault ${spec} lasted only ${timeSpan(micros)}, since the requests ended at ${end}. For its full length, ${remedy}`,
    )
  // A failure ends the run before its remaining requests are due.
  const skipped = plan.requests.filter((request) => !clients.invoked.has(request))
  const [first] = isStoredPlan && !failure ? skipped : []
  if (!first) return cut
  const which = `${first.f} at ${secondsText(first.atMicros, { maxDecimals: 3 })}`
  return [
    ...cut,
    `the run skipped ${skipped.length} of the plan’s ${pluralize(plan.requests.length, 'request')}, since a client was still busy. The first was ${which}`,
  ]
}

/** For a violation. A search keeps within `maxOutageMs`, but `--fault` and `--plan` need not. */
export function outagesPastLimit({ plan, injector }: TestRun): string[] {
  return injector.struck.filter(isOutage).flatMap((fault) => {
    const [micros, maxMicros] = [
      injector.lastedMicrosOf(fault),
      maxOutageMicrosOf(plan.settings, fault),
    ]
    return micros > maxMicros
      ? `the fault ${formatTestFault(fault)} lasted longer than the ${timeSpan(maxMicros)} that maxOutageMs declares, so a search would not have drawn it`
      : []
  })
}
