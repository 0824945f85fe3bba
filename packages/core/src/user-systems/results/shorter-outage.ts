import type { Micros } from '../../model/index.ts'
import { maxMaelstromFaultMicros } from '../harness/backoff.ts'
import type { TestPlan } from '../harness/plan.ts'
import {
  earliestMicros,
  formatTestFault,
  parseTestFault,
  type TestFault,
} from '../harness/test-fault.ts'

/** The plan with time passing twice as fast during its longest fault; undefined if no fault is worth shortening. */
export function withHalvedOutage(plan: TestPlan): TestPlan | undefined {
  const faults = plan.faults.map((spec) => parseTestFault(spec, plan.settings.nodeIds))
  const lengthOf = (fault: TestFault) =>
    Math.min(fault.forMicros ?? 0, plan.endMicros - earliestMicros(fault))
  const [longest] = faults.toSorted((one, other) => lengthOf(other) - lengthOf(one))
  if (!longest || lengthOf(longest) <= maxMaelstromFaultMicros) return undefined
  const moved = (micros: Micros) => {
    const elapsed = Math.max(0, Math.min(micros - earliestMicros(longest), lengthOf(longest)))
    return micros - 1_000 * Math.floor(elapsed / 2_000)
  }
  return {
    ...plan,
    requests: plan.requests
      .map((request) => ({ ...request, atMicros: moved(request.atMicros) }))
      .sort((one, other) => one.atMicros - other.atMicros),
    faults: faults.map((fault) => formatTestFault(movedFault(fault, moved))),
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
