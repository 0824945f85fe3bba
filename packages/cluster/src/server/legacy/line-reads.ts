import { randomUUID } from 'node:crypto'
import { encodeCommand } from '@quorate/core/machines'

/**
 * A protocol answers all confirmed reads in one step. With large values that step could outlast an election
 * timeout. So it gets only this question, whose answer is short. Once that is answered, the node's store holds
 * every earlier write, and the real question is put to the store when its connection has a turn.
 */
export const dummyRead = encodeCommand({ kind: 'get', key: randomUUID() })

export interface LineReader {
  /** Answers one confirmed read. Returns false if there is none, or the client has too much to read. */
  answerRead(): boolean
}

/** The time that the reads of all connections get in one turn of the event loop. */
const turnMs = 5

/** One line for the whole process, since it has one event loop. */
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
