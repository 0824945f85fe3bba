import type { Operation } from '@quorate/properties/history'
import type { RecordedOperation } from './recorded-history.ts'

/** A command and its result at the times of a recorded operation. A pending operation has no result. */
export function timed<Command, Result>(
  { client, call, return: end }: RecordedOperation,
  command: Command,
  result: Result,
): Operation<Command, Result> {
  return { client, call, return: end, command, result: end === undefined ? undefined : result }
}
