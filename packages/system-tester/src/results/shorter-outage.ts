import type { Micros } from '@quorate/protocol-api'
import { faultsOf, type SystemTestPlan } from '../harness/system-test-plan.ts'
import { earliestMicros, formatTestFault, isOutage, type TestFault } from '../harness/test-fault.ts'

/** The plan's longest outage, and how much of it lies before the plan's end. */
export function mainOutageOf(plan: SystemTestPlan) {
  const lengthOf = (fault: TestFault) =>
    Math.min(
      fault.forMicros ?? 0,
      plan.awaitsFaults ? Infinity : plan.endMicros - earliestMicros(fault),
    )
  const [fault] = faultsOf(plan)
    .filter(isOutage)
    .sort((one, other) => lengthOf(other) - lengthOf(one))
  return fault && { fault, micros: lengthOf(fault) }
}

/** The plan with time passing faster during its longest outage, so that the outage lasts this long. */
export function withShorterOutage(plan: SystemTestPlan, micros: Micros): SystemTestPlan {
  const outage = mainOutageOf(plan)
  if (!outage) return plan
  const savedShare = 1 - micros / outage.micros
  const moved = (atMicros: Micros) => {
    const elapsed = Math.max(0, Math.min(atMicros - earliestMicros(outage.fault), outage.micros))
    return atMicros - 1_000 * Math.round((savedShare * elapsed) / 1_000)
  }
  return {
    ...plan,
    requests: plan.requests
      .map((request) => ({ ...request, atMicros: moved(request.atMicros) }))
      .sort((one, other) => one.atMicros - other.atMicros),
    faults: faultsOf(plan).map((fault) => formatTestFault(movedFault(fault, moved))),
    endMicros: moved(plan.endMicros),
  }
}

function movedFault(fault: TestFault, moved: (micros: Micros) => Micros): TestFault {
  const { chain, forMicros } = fault
  const fromMicros = earliestMicros(fault)
  const atMicros = moved(fromMicros)
  const timing =
    typeof chain?.waits[0] === 'number'
      ? { chain: { ...chain, waits: chain.waits.with(0, atMicros) } }
      : { atMicros }
  return {
    ...fault,
    ...timing,
    forMicros: forMicros && Math.max(1, moved(fromMicros + forMicros) - atMicros),
  }
}
