import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { KeyIndex } from './key-index.ts'
import { bytesOf } from './protobuf.ts'

test.each([
  ['short', 3_000, 0],
  ['long', 60, 9_000],
])('it agrees with a sorted Map as it fills and empties, with %s keys', (_name, keys, padding) => {
  const random = new Random(1)
  const drawKey = () => {
    const number = random.below(keys)
    return `${number}${'\0ÿ'.slice(number % 3)}${'k'.repeat((number % 4) * padding)}`
  }
  let index = new KeyIndex()
  const plain = new Map<string, number>()
  for (const setPercent of [90, 50, 1, 0, 0, 70]) {
    for (let step = 0; step < 4 * keys; step += 1) {
      const key = drawKey()
      const isSet = random.below(100) < setPercent
      if (index.get(key) !== plain.get(key)) expect.fail(`the value of ${key} differs`)
      for (const map of [index, plain]) {
        if (isSet) map.set(key, step * 2 ** 30)
        else map.delete(key)
      }
    }
    const sorted = [...plain].sort(([one], [other]) => (one < other ? -1 : 1))
    if (setPercent === 50) {
      index = new KeyIndex()
      for (const [key, value] of sorted) index.push(bytesOf(key), 0, key.length, value)
    }
    const [start, end] = [drawKey(), drawKey()].sort() as [string, string]
    expect([...index.from('')]).toEqual(sorted)
    expect([...index.from(start)]).toEqual(sorted.filter(([key]) => key >= start))
    expect(index.count(start, end)).toBe(sorted.filter(([key]) => key >= start && key < end).length)
    expect(index.count('')).toBe(plain.size)
  }
})
