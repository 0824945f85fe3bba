import { expect, test } from 'vitest'
import { runsOfShard, seedOffset, shardIn } from './shard.ts'

const upTo = (length: number) => Array.from({ length }, (_, i) => i)

test.for([1, 2, 3, 5, 8, 10])('%i shards together try each seed exactly once', (count) => {
  for (const runs of upTo(40).map((extra) => count + extra)) {
    const offsets = upTo(count).flatMap((i) => {
      const shard = { index: i + 1, count }
      return upTo(runsOfShard(shard, runs)).map((round) => seedOffset(shard, round))
    })
    expect(offsets.sort((left, right) => left - right)).toEqual(upTo(runs))
  }
})

test('shards stay disjoint if each completes another number of runs', () => {
  const offsets = [1, 500, 37, 120].flatMap((runs, i) =>
    upTo(runs).map((round) => seedOffset({ index: i + 1, count: 4 }, round)),
  )
  expect(new Set(offsets).size).toBe(offsets.length)
})

test.for([2, 5, 10])('each of %i shards gets seeds with every last digit', (count) => {
  for (const i of upTo(count)) {
    const digits = upTo(100).map((round) => seedOffset({ index: i + 1, count }, round) % 10)
    expect(new Set(digits).size).toBe(10)
  }
})

test('a shard without a seed is refused', () => {
  expect(runsOfShard({ index: 3, count: 8 }, 3)).toBe(1)
  expect(() => runsOfShard({ index: 4, count: 8 }, 3)).toThrow('--shard 4/8 has no seed to try')
})

test.for(['0/8', '9/8', '2/0', 'x', '', '2', '-1/8', '1.5/8', '1/2/3', '1/99999999999999999999'])(
  "the shard '%s' is refused",
  (text) => {
    expect(() => shardIn(text)).toThrow(`--shard is '${text}': write INDEX/COUNT`)
  },
)
