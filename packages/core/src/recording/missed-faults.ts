import type { Experiment } from '../experiments/index.ts'
import type { Micros } from '../model/index.ts'
import type { Fault } from '../simulator/faults/fault.ts'
import { formatFault } from '../simulator/faults/fault-spec.ts'
import { missedFaultText, whyMissed } from '../simulator/faults/missed-fault.ts'
import { rolesOfNodes } from '../system-model/role-assignment.ts'

/** A fault of the scenario that had no effect. */
export interface MissedFault {
  readonly spec: string
  readonly text: string
  /** Undefined if its trigger never fired. */
  readonly atMicros: Micros | undefined
  readonly reason: string
}

/** The faults that the user gave, and that a finished run does not have. Chaos draws faults blindly, so its misses are left out. */
export function missedFaultsOf({ plan, faults, world }: Experiment): MissedFault[] {
  const given = [...plan.faults, ...plan.timedInterventions]
  const actions = new Set(given.map(({ action }) => action))
  const reasons: (readonly [Fault, string | undefined])[] = [
    ...faults.injected.map((fault) => [fault, whyMissed(fault)] as const),
    ...faults.oneSided.map((fault) => [fault, 'one of its sides was empty'] as const),
    ...[...faults.untriggered].map((fault) => [fault, 'its trigger never fired'] as const),
    ...given
      .filter(({ chain, atMicros }) => !chain && atMicros > world.nowMicros)
      .map((fault) => [fault, 'the run ended before it'] as const),
  ]
  const roles = rolesOfNodes(plan.protocol, plan.nodes)
  // A repeating fault is listed only for its first miss.
  return reasons.flatMap(([fault, reason]) => {
    if (reason === undefined || !actions.delete(fault.action)) return []
    const atMicros = fault.chain ? undefined : fault.atMicros
    return { spec: formatFault(fault), text: missedFaultText(fault, roles), atMicros, reason }
  })
}
