import type { Micros } from '@quorate/protocol-api'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Fault } from '../../simulation/faults/fault.ts'
import type { FaultDriver, InjectedFault } from '../../simulation/faults/fault-driver.ts'
import { formatFault } from '../../simulation/faults/fault-spec.ts'
import { missedFaultText, whyMissed } from '../../simulation/faults/missed-fault.ts'
import { formatMessageName } from '../../simulation/in-flight/message-name.ts'
import { actionsOf } from '../plan/derived-settings.ts'
import type { Plan } from '../plan/plan.ts'

/** A fault of the scenario that had no effect. */
export interface MissedFault {
  readonly spec: string
  readonly text: string
  /** Undefined if its trigger never fired. */
  readonly atMicros: Micros | undefined
  readonly reason: string
  /** The fault and the reason, as a report gives them. */
  readonly line: string
}

/** The user's faults that had no effect. Faults from chaos are left out, because chaos draws many that cannot strike. */
export function missedFaultsOf(plan: Plan, faults: FaultDriver, endMicros: Micros): MissedFault[] {
  const unlisted = new Set(actionsOf(plan))
  const reasons: (readonly [Fault, string | undefined])[] = [
    ...faults.injected.map((fault) => [fault, whyMissed(fault)] as const),
    ...faults.oneSided.map((fault) => [fault, 'one of its sides was empty'] as const),
    ...[...faults.untriggered].map((fault) => [fault, 'its trigger never fired'] as const),
    ...[...plan.faults, ...plan.timedInterventions]
      .filter(({ chain, atMicros }) => !chain && atMicros > endMicros)
      .map((fault) => [fault, 'the run ended before it'] as const),
  ]
  // A repeating fault is listed only for its first miss.
  return reasons.flatMap(([fault, reason]) => {
    if (reason === undefined || !unlisted.delete(fault.action)) return []
    const text = missedFaultText(fault, rolesOfNodes(plan.protocol, plan.nodes))
    const atMicros = fault.chain ? undefined : fault.atMicros
    const spec = formatFault(fault)
    return { spec, text, atMicros, reason, line: `${spec}: ${reason}${messagesInFlight(fault)}` }
  })
}

/** If a fault names a message that was not in flight, lists similar messages, so that the user can correct the name. */
function messagesInFlight({ otherMessages }: Partial<InjectedFault>): string {
  if (otherMessages === undefined) return ''
  const others = otherMessages.map(formatMessageName).join(', ')
  return others === '' ? '; no message was' : `; in flight were ${others}`
}
