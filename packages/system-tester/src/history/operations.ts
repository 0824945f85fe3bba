import type { HistoryEvent } from '../messages/workload.ts'

/** An invocation and the event that completed it. */
export interface Operation {
  readonly invocation: HistoryEvent
  readonly completion: HistoryEvent
}

/** The operations of a history, in the order of their invocations. One that never ended counts as `info`. */
export function operationsOf(history: readonly HistoryEvent[]): Operation[] {
  const operations: { invocation: HistoryEvent; completion: HistoryEvent }[] = []
  const latest = new Map<number, (typeof operations)[number]>()
  for (const event of history) {
    if (event.type === 'invoke') {
      const completion = { ...event, type: 'info', error: 'no reply' } as const
      const operation = { invocation: event, completion }
      operations.push(operation)
      latest.set(event.process, operation)
    } else {
      const operation = latest.get(event.process)
      if (operation) operation.completion = event
    }
  }
  return operations
}

export function isOk({ completion }: Operation): boolean {
  return completion.type === 'ok'
}
