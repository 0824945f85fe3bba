import type { FaultDriver, InjectedFault } from '../../simulator/faults/fault-driver.ts'
import { formatFault } from '../../simulator/faults/fault-spec.ts'
import { formatDuration } from '../../simulator/faults/units.ts'
import { formatMessageName } from '../../simulator/in-flight/message-name.ts'
import type { Plan } from '../plan/plan.ts'

/** A repeating fault may miss many times, for the same reason. */
const maxOneSided = 3

/**
 * The faults of a scenario that had no effect, in a sentence each. Chaos draws triggers without
 * knowing whether they will fire, so those that did not are no news there.
 */
export function missedFaults({ chaos }: Plan, faults: FaultDriver): string[] {
  const { injected, untriggered, oneSided } = faults
  if (chaos) return missedMessages(injected)
  return [
    ...missedMessages(injected),
    ...oneSided
      .slice(0, maxOneSided)
      .map(
        ({ action, atMicros }) =>
          `${action.kind} at ${formatDuration(atMicros)}: its targets left a side empty, so it separated nobody`,
      ),
    ...[...untriggered].map(
      (fault) => `${formatFault(fault)}: the run ended while it waited for its trigger`,
    ),
  ]
}

/** The faults that were aimed at a message which was not on its way then, in a sentence each. */
function missedMessages(injected: readonly InjectedFault[]): string[] {
  return injected.flatMap((injection) => {
    const { otherMessages } = injection
    if (!otherMessages) return []
    const others = otherMessages.map(formatMessageName).join(', ')
    const there = others === '' ? 'no message was' : `on their way were ${others}`
    return [`${formatFault(injection)}: that message was not on its way; ${there}`]
  })
}
