import type { FaultDriver, InjectedFault } from '../../simulator/faults/fault-driver.ts'
import { formatFault } from '../../simulator/faults/fault-spec.ts'
import { whyMissed } from '../../simulator/faults/missed-fault.ts'
import { formatDuration } from '../../simulator/faults/units.ts'
import { formatMessageName } from '../../simulator/in-flight/message-name.ts'
import type { Plan } from '../plan/plan.ts'
import { dropsNothing } from './lost-with-sender.ts'

/** A repeating fault may miss many times, for the same reason. */
const maxRepeats = 3

/**
 * One sentence for each fault that had no effect. Chaos draws triggers without knowing whether they will
 * fire, so unfired triggers are not reported for chaos runs.
 */
export function missedFaults(plan: Plan, faults: FaultDriver): string[] {
  const { injected, untriggered, oneSided } = faults
  if (plan.chaos) return missedMessages(injected)
  return [
    ...missedMessages(injected),
    ...injected
      .filter(dropsNothing)
      .slice(0, maxRepeats)
      .map((fault) => `${formatFault(fault)}: no crashed node had such a message in flight`),
    ...injected
      .filter((fault) => !fault.otherMessages && whyMissed(fault))
      .slice(0, maxRepeats)
      .map((fault) => `${formatFault(fault)}: ${whyMissed(fault)}`),
    ...oneSided
      .slice(0, maxRepeats)
      .map(
        ({ action, atMicros }) =>
          `${action.kind} at ${formatDuration(atMicros)}: its targets left a side empty, so it separated no nodes`,
      ),
    ...[...untriggered].map(
      (fault) => `${formatFault(fault)}: the run ended while it waited for its trigger`,
    ),
  ]
}

/** One sentence for each fault whose target message was not in flight. */
function missedMessages(injected: readonly InjectedFault[]): string[] {
  return injected.flatMap((injection) => {
    const { otherMessages } = injection
    if (!otherMessages) return []
    const others = otherMessages.map(formatMessageName).join(', ')
    const there = others === '' ? 'no message was' : `in flight were ${others}`
    return [`${formatFault(injection)}: ${whyMissed(injection)}; ${there}`]
  })
}
