import type { FaultDriver } from '../../simulation/faults/fault-driver.ts'

/** Whether a run has lost messages that a crashed node had in flight, as `messagesSurviveSender` rules out. */
export function hasLostWithSender({ faults }: { readonly faults: FaultDriver }): boolean {
  return faults.injected.some(
    ({ action, lostMessages }) => action.kind === 'drop-sent' && lostMessages,
  )
}
