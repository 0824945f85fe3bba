import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { noRow, RowQueue } from './row-queue.ts'

const nameAt = 2

test.each([
  [5, 0],
  [6, 3],
  [10, 4],
])('2^%i slots of 2^%i give rows in the order of a sorted list', (slotBits, widthBits) => {
  const random = new Random(slotBits)
  const queue = new RowQueue(slotBits, widthBits)
  const list: { time: number; name: number }[] = []
  let now = 0
  for (let name = 0; name < 8_000; name++) {
    // The queue fills and empties in turns.
    if (list.length === 0 || random.bernoulli(name % 1000 < 400 ? 0.8 : 0.2)) {
      const time = random.pick([now, queue.horizon - 1, now + random.below(queue.horizon - now)])
      const row = queue.add(time)
      if (row === noRow) continue
      queue.cells[row + nameAt] = name
      list.splice(list.findLastIndex((other) => other.time <= time) + 1, 0, { time, name })
    } else {
      const row = queue.first()
      queue.remove(row)
      now = queue.timeOf(row)
      expect({ time: now, name: queue.cells[row + nameAt] }).toEqual(list.shift())
    }
  }
  expect(queue.size).toBe(list.length)
  expect(now).toBeGreaterThan(10 * 2 ** (slotBits + widthBits))
})

test('a full slot rejects rows, and the next slot accepts them', () => {
  const queue = new RowQueue(7, 0)
  expect(Array.from({ length: 20 }, () => queue.add(3)).indexOf(noRow)).toBe(17)
  expect(queue.add(4)).not.toBe(noRow)
})
