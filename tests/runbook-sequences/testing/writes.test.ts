import { expect, test } from 'vitest'
import { type Entry, Writes } from './writes.ts'

/** A store that never fails, and a model of it. */
function storeWithModel() {
  const writes = new Writes()
  const entries: Entry[] = []
  return {
    writes,
    entries,
    write: () => writes.send(async (key, value) => entries.push([key, value])),
    faultOf: (found: readonly Entry[]) => writes.check(async () => found),
  }
}

test('a read must have each acknowledged write, and may lack an unanswered one', async () => {
  const { writes, entries, write, faultOf } = storeWithModel()
  await write()
  await expect(writes.send(() => Promise.reject(new Error('timeout')))).rejects.toThrow('timeout')
  await write()
  expect(await faultOf(entries)).toBeUndefined()
  expect(await faultOf(entries.slice(1))).toBe('lacks 1 of 2 acknowledged writes, such as write-0')
})

test('after a restore, only the writes during the backup are optional', async () => {
  const { writes, entries, write, faultOf } = storeWithModel()
  await write()
  const rollBack = await writes.backUp(write)
  await write()
  rollBack()
  expect(await faultOf([])).toContain('lacks')
  expect(await faultOf(entries.slice(0, 1))).toBeUndefined()
  expect(await faultOf(entries.slice(0, 2))).toBeUndefined()
  expect(await faultOf(entries)).toBe('has write-2, which was written after the restored backup')
})

test('a read must return the value that was written', async () => {
  const { write, faultOf } = storeWithModel()
  await write()
  expect(await faultOf([['write-0', 'other']])).toBe("returns 'other' for write-0")
})

test('giving up the writes since a mark keeps the earlier and the later ones', async () => {
  const { writes, entries, write, faultOf } = storeWithModel()
  await write()
  const giveUp = writes.mark()
  await write()
  giveUp()
  await write()
  expect(await faultOf(entries)).toBeUndefined()
  expect(await faultOf(entries.toSpliced(1, 1))).toBeUndefined()
  expect(await faultOf(entries.slice(1))).toContain('such as write-0')
  expect(await faultOf(entries.slice(0, 2))).toContain('such as write-2')
})
