import { isOk, type Operation } from '../../history/operations.ts'
import type { Violation } from '../../history/properties.ts'
import type { Json } from '../../messages/json.ts'
import type { Entry, Offset, Polled, Sent } from './kafka-client.ts'
import { briefText } from './replies.ts'

/** An operation's claim that a message is at an offset. */
export interface Observation {
  readonly offset: Offset
  readonly msg: Json
  readonly operation: Operation
}

/** What one poll returned for one key. */
interface LogRead {
  /** Undefined if the poll did not ask for this key. */
  readonly from: Offset | undefined
  readonly entries: readonly Entry[]
  readonly operation: Operation
}

/** Everything that a history says about the log of one key. */
export interface Log {
  readonly key: string
  /** All sends by their messages, whatever their outcomes. */
  readonly sends: Map<Json, Operation>
  readonly reads: LogRead[]
  /** From sends and polls, sorted by offset. */
  readonly observations: Observation[]
}

export function logsOf(operations: readonly Operation[]): ReadonlyMap<string, Log> {
  const logs = new Map<string, Log>()
  const logOf = (key: string) => {
    const log: Log = logs.get(key) ?? { key, sends: new Map(), reads: [], observations: [] }
    logs.set(key, log)
    return log
  }
  for (const operation of operations) {
    const { f, value } = operation.completion
    if (f === 'send') {
      const { key, msg, offset } = value as Sent
      logOf(key).sends.set(msg, operation)
      if (isOk(operation)) logOf(key).observations.push({ offset, msg, operation })
    } else if (f !== 'assign' && isOk(operation)) {
      const { offsets, msgs } = value as Polled
      for (const [key, entries] of Object.entries(msgs)) {
        if (entries.length === 0) continue
        const { reads, observations } = logOf(key)
        reads.push({
          from: Object.hasOwn(offsets, key) ? offsets[key] : undefined,
          entries,
          operation,
        })
        for (const [offset, msg] of entries) observations.push({ offset, msg, operation })
      }
    }
  }
  for (const { observations } of logs.values())
    observations.sort((a, b) => Number(a.offset > b.offset) - Number(a.offset < b.offset))
  return logs
}

/** The first observation at or after an offset. */
export function observationFrom({ observations }: Log, offset: Offset): Observation | undefined {
  let low = 0
  let high = observations.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((observations[middle] as Observation).offset < offset) low = middle + 1
    else high = middle
  }
  return observations[low]
}

export function inLog({ key }: Log, sentence: string, operations: readonly Operation[]): Violation {
  return { detail: `in key ${briefText(key)}, ${sentence}`, operations }
}
