import { expect, test } from 'vitest'
import { Writes } from './writes.ts'

/** A store that never fails, and a model of it. */
function storeWithModel() {
  const writes = new Writes()
  const keys: string[] = []
  return {
    writes,
    keys,
    write: () => writes.send(async (key) => keys.push(key)),
    faultOf: (found: readonly string[]) => writes.check(async () => found),
  }
}

test('a read must have each acknowledged write, and may lack an unanswered one', async () => {
  const { writes, keys, write, faultOf } = storeWithModel()
  await write()
  await expect(writes.send(() => Promise.reject(new Error('timeout')))).rejects.toThrow('timeout')
  await write()
  expect(await faultOf(keys)).toBeUndefined()
  expect(await faultOf(keys.slice(1))).toBe('lacks 1 of 2 acknowledged writes, such as write-0')
})

test('after a restore, only the writes during the backup are optional', async () => {
  const { writes, keys, write, faultOf } = storeWithModel()
  await write()
  const rollBack = await writes.backUp(write)
  await write()
  rollBack()
  expect(await faultOf([])).toContain('lacks')
  expect(await faultOf(keys.slice(0, 1))).toBeUndefined()
  expect(await faultOf(keys.slice(0, 2))).toBeUndefined()
  expect(await faultOf(keys)).toBe('has write-2, which was written after the restored backup')
})
