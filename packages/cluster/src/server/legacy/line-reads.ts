// Legacy, and frozen: reads of the line protocol. See line-connection.ts.

import { randomUUID } from 'node:crypto'
import { encodeCommand } from '@quorate/core/machines'

/**
 * A dummy read that only confirms leadership. A protocol answers all confirmed reads in one step, which
 * with large values could outlast an election timeout. Once this read is answered, the local store has
 * every earlier write, and the real query runs when its connection is scheduled.
 */
export const dummyRead = encodeCommand({ kind: 'get', key: randomUUID() })

export interface LineReader {
  /** Answers one confirmed read. Returns false if there is none, or the client has too much to read. */
  answerRead(): boolean
}

/** The time that the reads of all connections get in one turn of the event loop. */
const turnMs = 5

/** One queue for the whole process, since it has one event loop. */
const waiting = new Set<LineReader>()

export function waitForTurn(reader: LineReader): void {
  if (waiting.size === 0) setImmediate(takeTurns)
  waiting.add(reader)
}

function takeTurns(): void {
  const endMs = performance.now() + turnMs
  for (const reader of waiting) {
    waiting.delete(reader)
    if (reader.answerRead()) waiting.add(reader)
    if (performance.now() > endMs) break
  }
  if (waiting.size > 0) setImmediate(takeTurns)
}
