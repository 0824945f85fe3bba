import type { FaultDriver, InjectedFault } from '../../simulator/faults/fault-driver.ts'

/** Whether a run has lost messages that a crashed node had in flight, as `messagesSurviveSender` rules out. */
export function hasLostWithSender({ faults }: { readonly faults: FaultDriver }): boolean {
  return faults.injected.some(
    ({ action, lostMessages }) => action.kind === 'drop-sent' && lostMessages,
  )
}

/** Whether a fault is a `drop-sent` whose sender was up, or had no such message in flight. */
export function dropsNothing({ action, lostMessages }: InjectedFault): boolean {
  return action.kind === 'drop-sent' && lostMessages === 0
}
