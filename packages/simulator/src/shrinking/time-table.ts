import type { Micros } from '@quorate/protocol-api'
import { formatDuration } from '@quorate/protocol-api/text/units'
import type { Plan } from '../experiments/plan/plan.ts'
import type { Scenario } from '../experiments/scenario/scenario.ts'
import type { Fault, FaultAction } from '../simulation/faults/fault.ts'
import { formatFault } from '../simulation/faults/fault-spec.ts'
import type { Step } from '../simulation/steps/step.ts'
import { formatStep } from '../simulation/steps/step-spec.ts'

const millisecond = 1_000

/**
 * The times at which anything happens in a run with listed steps, and the gaps between them. The
 * first gap begins at the start of the run.
 */
export class TimeTable {
  /** The numbers of the gaps that are longer than the shortest one. */
  readonly longGaps: readonly number[]
  private readonly plan: Plan
  private readonly times: readonly Micros[]

  constructor(plan: Plan) {
    this.plan = plan
    this.times = timesOf(plan)
    this.longGaps = this.times.flatMap((_, index) => (this.gap(index) > millisecond ? [index] : []))
  }

  /**
   * Keeps the order of events, but spaces them a millisecond apart. Only these gaps keep their length, in
   * whole milliseconds.
   */
  with(keptGaps: readonly number[]): Scenario {
    const kept = new Set(keptGaps)
    const moved = new Map<Micros, Micros>([[0, 0]])
    let now = 0
    for (const [index, micros] of this.times.entries()) {
      now += kept.has(index) ? Math.ceil(this.gap(index) / millisecond) * millisecond : millisecond
      moved.set(micros, now)
    }
    return this.movedTo((micros) => moved.get(micros) as Micros)
  }

  /**
   * Keeps the order of events. Each timer fires at its original time, and every other event a millisecond
   * after the previous one.
   */
  withTimeoutsInTheirTime(): Scenario {
    const due = new Set<Micros>()
    for (const step of this.plan.steps ?? []) if (step.kind === 'timeout') due.add(step.atMicros)
    const moved = new Map<Micros, Micros>([[0, 0]])
    let now = 0
    for (const micros of this.times) {
      now += millisecond
      if (due.has(micros)) now = Math.max(now, Math.ceil(micros / millisecond) * millisecond)
      moved.set(micros, now)
    }
    return this.movedTo((micros) => moved.get(micros) as Micros)
  }

  private gap(index: number): Micros {
    return (this.times[index] as Micros) - (this.times[index - 1] ?? 0)
  }

  private movedTo(to: (micros: Micros) => Micros): Scenario {
    const { scenario, faults, steps = [], endMicros } = this.plan
    return {
      ...scenario,
      ...(faults.length > 0
        ? { faults: faults.map((fault) => formatFault(faultAt(fault, to))) }
        : {}),
      steps: steps.map((step) => formatStep(stepAt(step, to))),
      for: formatDuration(to(endMicros)),
    }
  }
}

function timesOf({ faults, steps = [], endMicros }: Plan): Micros[] {
  const times = new Set<Micros>([endMicros])
  const note = (micros: Micros) => {
    times.add(micros)
    return micros
  }
  for (const fault of faults) faultAt(fault, note)
  for (const step of steps) stepAt(step, note)
  times.delete(0)
  return [...times].sort((left, right) => left - right)
}

function faultAt(given: Fault, to: (micros: Micros) => Micros): Fault {
  const fault = { ...given, action: actionAt(given.action, to) }
  const { atMicros, forMicros } = fault
  const movedMicros = to(atMicros)
  if (forMicros === undefined) return { ...fault, atMicros: movedMicros }
  return { ...fault, atMicros: movedMicros, forMicros: to(atMicros + forMicros) - movedMicros }
}

/** A message is named by the time at which it was sent. */
function actionAt(action: FaultAction, to: (micros: Micros) => Micros): FaultAction {
  if (!('message' in action)) return action
  const { message } = action
  return { ...action, message: { ...message, sentMicros: to(message.sentMicros) } }
}

function stepAt(step: Step, to: (micros: Micros) => Micros): Step {
  if ('atMicros' in step) return { ...step, atMicros: to(step.atMicros) }
  const sentMicros = to(step.sentMicros)
  return { ...step, sentMicros, takesMicros: to(step.sentMicros + step.takesMicros) - sentMicros }
}
