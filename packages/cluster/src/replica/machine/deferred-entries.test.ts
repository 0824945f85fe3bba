import { Random } from '@quorate/protocol-api'
import { calls, decodeAnswer, encodeCall, putRequest } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { PendingResult } from '../../etcd/pending-result.ts'
import { codes } from '../../wire/method.ts'
import { MachineStore } from '../machine-store.ts'
import { encodeValue } from '../values/encode.ts'
import { currentCommand } from './current-command.ts'
import { comparisonEntry, encodeEntry } from './formats.ts'
import { holdWalk } from './testing/held-walk.ts'

type List = { items: number[] }
const first = {
  state: { items: [] } as List,
  commands: { push: ({ items }: List) => items.push(currentCommand().timeMs) },
}
const machine = {
  ...first,
  version: 2,
  previous: first,
  migrate: ({ items }: List) => ({ items: items.toReversed() }),
}

function newStore() {
  const store = new MachineStore(machine)
  const hashedAt: number[] = []
  store.coordinator = {
    hashRequested: () => hashedAt.push(store.commandsRun),
    resultsSettled: () => {},
    deferredEntriesRan: () => {},
    fail: (error) => expect.unreachable(error.message),
    maySnapshot: true,
    isStateWrong: false,
    confirmState: async () => true,
  }
  return Object.assign(store, { hashedAt })
}

const put = encodeCall({ call: calls.put, request: putRequest.encode({ key: 'key' }) })
const push = (timeMs: number) => encodeEntry({ name: 'push', arguments: [], version: 2, timeMs })
const kept = encodeValue({ version: 1, state: { items: [-1] } }, '')
const transfer = [
  encodeEntry({ kind: 'begin', id: 'id' }),
  encodeEntry({ kind: 'part', id: 'id', index: 0, bytes: kept }),
  encodeEntry({ kind: 'replace', id: 'id', parts: 1 }),
] as const
const bytesOf = (result: Uint8Array) => (result instanceof PendingResult ? result.result : result)

test('the results, the hashed states and the snapshot do not depend on when walks begin and end', async () => {
  for (let seed = 1; seed <= 20; seed += 1) {
    const random = new Random(seed)
    const others = () =>
      Array.from(
        { length: 9 },
        () =>
          [put, push(random.below(99)), Uint8Array.of(comparisonEntry)][
            random.below(3)
          ] as Uint8Array,
      )
    const migration = encodeEntry({ kind: 'migrate', from: 1, to: 2, seed })
    const log = [push(1), ...transfer, migration].flatMap((entry) => [entry, ...others()])
    const [prompt, held] = [newStore(), newStore()]
    const expected = log.map((entry) => prompt.apply(entry))
    let release = holdWalk(held.machine)
    const results = log.map((entry) => {
      if (random.below(8) === 0) {
        release()
        held.machine.readers.finishNow()
        if (random.below(3) === 0) release = holdWalk(held.machine)
      }
      return held.apply(entry)
    })
    release()
    await Promise.all([prompt.deferred.finished(), held.deferred.finished()])
    expect(results.map(bytesOf)).toEqual(expected.map(bytesOf))
    expect(held.hashedAt).toEqual(prompt.hashedAt)
    expect(held.snapshot()).toEqual(prompt.snapshot())
  }
})

test("a transfer counts the store's entries where they stand in the log", async () => {
  const store = newStore()
  const [begin, part, replace] = transfer
  const release = holdWalk(store.machine)
  for (const entry of [begin, part, replace, begin, part]) store.apply(entry)
  for (let i = 0; i < 100_000; i += 1) store.deferred.countStoreEntry()
  release()
  await store.deferred.finished()
  expect(store.machine.state).toEqual({ items: [-1] })
  expect(store.machine.transfer).toBeUndefined()
})

test("the leader's snapshot replaces the deferred commands, and their callers may retry", async () => {
  const [leader, follower] = [newStore(), newStore()]
  for (const entry of [push(1), put, push(2)]) leader.apply(entry)
  const release = holdWalk(follower.machine)
  const pending = follower.apply(push(1)) as PendingResult
  expect(follower.canSave).toBe(false)
  follower.restore(leader.snapshot())
  expect(decodeAnswer(await pending.settled(0)).code).toBe(codes.unavailable)
  follower.apply(push(3))
  release()
  await follower.deferred.finished()
  expect(follower.machine.state).toEqual({ items: [1, 2, 3] })
})
