import { errorCodes, RequestFailed } from '../maelstrom/errors.ts'
import type { HistoryEvent } from '../messages/workload.ts'

/**
 * The history as the clients saw it, with a timeout in place of each late reply. Progress and availability are judged by
 * this, since a client that has given up was not served. Each `index` still refers to the full history.
 */
export function withoutLateReplies(history: readonly HistoryEvent[]): readonly HistoryEvent[] {
  if (history.every(({ timedOutMicros }) => timedOutMicros === undefined)) return history
  const { message: error, code } = new RequestFailed(errorCodes.timeout)
  return history
    .map(({ timedOutMicros: timeMicros, ...event }): HistoryEvent => {
      return timeMicros === undefined ? event : { ...event, type: 'info', timeMicros, error, code }
    })
    .sort((one, other) => one.timeMicros - other.timeMicros)
}
