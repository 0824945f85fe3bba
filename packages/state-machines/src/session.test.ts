import type { RequestId, StateMachine } from '@quorate/protocol-api'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runOnce, type Session, sequenceAfter } from './session.ts'

/** A log in which clients write, and a Byzantine node proposes old requests again. */
class ReplayedLog {
  readonly sessions = new Map<number, Session>()
  readonly signed: RequestId[] = []
  readonly writes: string[] = []
  index = 0
  readonly #maxSessions: number

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions
  }

  commit(request: RequestId) {
    const apply = (body: Uint8Array) => {
      if (request.sequence > 1) this.writes.push(`${request.client}:${request.sequence}`)
      return body
    }
    this.signed.push(request)
    this.index += 1
    const machine = { apply } as StateMachine
    return runOnce(machine, this.sessions, request, new Uint8Array(), this.index, this.#maxSessions)
      .kind
  }
}

const steps = fc.array(
  fc.record({ kind: fc.constantFrom('open', 'write', 'replay'), choice: fc.nat(1000) }),
  { minLength: 100, maxLength: 300 },
)

/** @param firstWrite the sequence number after request 1, given that request's index */
function noWriteRunsTwice(firstWrite: (index: number) => number) {
  return fc.property(fc.integer({ min: 1, max: 24 }), steps, (maxSessions, schedule) => {
    const log = new ReplayedLog(maxSessions)
    const next: RequestId[] = []
    for (const { kind, choice } of schedule) {
      if (kind === 'open' || next.length === 0) {
        log.commit({ client: next.length, sequence: 1 })
        next.push({ client: next.length, sequence: firstWrite(log.index) })
      } else if (kind === 'write') {
        const { client, sequence } = next[choice % next.length] as RequestId
        if (log.commit({ client, sequence }) === 'ran')
          next[client] = { client, sequence: sequence + 1 }
      } else {
        const replayed = log.signed[choice % log.signed.length] as RequestId
        log.commit({ client: replayed.client, sequence: 1 })
        log.commit(replayed)
      }
    }
    return new Set(log.writes).size === log.writes.length
  })
}

test('no replay runs a write twice if its sequence number names an index', () => {
  expect(fc.check(noWriteRunsTwice(sequenceAfter)).failed).toBe(false)
})

test('replays do run a write twice if its session counts from 1', () => {
  expect(
    fc.check(
      noWriteRunsTwice(() => 2),
      { endOnFailure: true },
    ).failed,
  ).toBe(true)
})

test('a new session may write in a full table, also if its first request was committed twice', () => {
  const log = new ReplayedLog(16)
  for (let client = 0; client < 100; client += 1) {
    log.commit({ client, sequence: 1 })
    const sequence = sequenceAfter(log.index)
    for (let copy = 0; copy < client % 4; copy += 1) log.commit({ client, sequence: 1 })
    expect(log.commit({ client, sequence })).toBe('ran')
  }
})
