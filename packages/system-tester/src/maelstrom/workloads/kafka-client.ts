import type { Json, JsonObject } from '../../messages/json.ts'
import type { Client } from '../../messages/workload.ts'
import { MalformedReply } from '../errors.ts'
import { call, integer, listOf, objectOf, type Reader, tuple } from './replies.ts'

/** Some programs use timestamps in nanoseconds, which do not fit a number. */
export type Offset = number | bigint
export type Offsets = Readonly<Record<string, Offset>>
export type Entry = readonly [offset: Offset, msg: Json]

/** The value of a `send` that succeeded. Its invocation lacks the offset. */
export type Sent = { readonly key: string; readonly msg: number; readonly offset: Offset }

/** The value of a `poll` or `poll-all` that succeeded: where it started, and what it got. */
export type Polled = {
  readonly offsets: Offsets
  readonly msgs: Readonly<Record<string, readonly Entry[]>>
}

/** The value of an `assign` that succeeded. */
export type Assigned = { readonly keys: readonly string[]; readonly committed: Offsets }

type Requests<Result> = Generator<JsonObject, Result, JsonObject>
type Positions = Map<string, Offset>

const offset: Reader<Offset> = (value, path) => {
  const number = integer(value, path)
  if (number >= 0) return number
  throw new MalformedReply(`${path} must be at least 0, where polls begin, but is ${number}`)
}

const entry: Reader<Entry> = (value, path) => {
  const [first = null, msg = null] = tuple(2, '[offset, message]')(value, path)
  return [offset(first, `${path}[0]`), msg]
}

/** A consumer and producer. It polls the keys of its latest `assign`, each from its own position. */
export function kafkaClient(): Client {
  let positions: Positions = new Map()
  return function* ({ f, value }): Requests<Json> {
    if (f === 'send') {
      const { key, msg } = value as Sent
      return { key, msg, ...(yield* call({ type: 'send', key, msg }, { offset })) } satisfies Sent
    }
    if (f === 'assign') {
      const keys = value as readonly string[]
      const request = { type: 'list_committed_offsets', keys }
      const { offsets } = yield* call(request, { offsets: objectOf(integer) })
      // Some programs return -1 for a key without a committed offset.
      const committed = new Map([...offsets].filter(([, one]) => one >= 0))
      positions = new Map(keys.map((key) => [key, positions.get(key) ?? committed.get(key) ?? 0]))
      return { keys, committed: Object.fromEntries(committed) } satisfies Assigned
    }
    const polled = f === 'poll' ? yield* poll(positions) : yield* pollAll(value as Offsets)
    yield* commit(polled)
    return polled
  }
}

/** Polls once, and moves the positions past the messages. */
function* poll(positions: Positions): Requests<Polled> {
  const offsets = Object.fromEntries(positions)
  const { msgs } = yield* call({ type: 'poll', offsets }, { msgs: objectOf(listOf(entry)) })
  for (const key of positions.keys()) {
    for (const [one] of msgs.get(key) ?? [])
      if (one >= (positions.get(key) as Offset)) positions.set(key, nextOffset(one))
  }
  return { offsets, msgs: Object.fromEntries(msgs) }
}

/** A poll may be empty although there are messages, for example after a stale read from a service. */
const maxEmptyPolls = 20

/** Polls each key from 0 until it reaches its last offset, or the node stops returning messages. */
function* pollAll(lastOffsets: Offsets): Requests<Polled> {
  const keys = Object.keys(lastOffsets)
  const msgs = new Map(keys.map((key): [string, Entry[]] => [key, []]))
  const positions: Positions = new Map(keys.map((key) => [key, 0]))
  const offsets = Object.fromEntries(positions)
  let emptyPolls = 0
  while (positions.size > 0 && emptyPolls < maxEmptyPolls) {
    const polled = yield* poll(positions)
    emptyPolls++
    for (const [key, position] of positions) {
      for (const one of polled.msgs[key] ?? []) msgs.get(key)?.push(one)
      if (position !== polled.offsets[key]) emptyPolls = 0
      if (position > (lastOffsets[key] as Offset)) positions.delete(key)
    }
  }
  return { offsets, msgs: Object.fromEntries(msgs) }
}

/** Commits the last offset that a poll returned for each key that it asked for. */
function* commit(polled: Polled): Requests<void> {
  const offsets = Object.keys(polled.offsets).flatMap((key) =>
    (polled.msgs[key] ?? []).slice(-1).map(([last]) => [key, last] as const),
  )
  if (offsets.length > 0)
    yield* call({ type: 'commit_offsets', offsets: Object.fromEntries(offsets) }, {})
}

export function nextOffset(one: Offset): Offset {
  return one < Number.MAX_SAFE_INTEGER ? Number(one) + 1 : BigInt(one) + 1n
}
