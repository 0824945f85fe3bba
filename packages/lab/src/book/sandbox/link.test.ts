import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { fragmentOf, maxActions, type Run, readFragment } from './link.ts'
import { protocolNames } from './network/actions.ts'
import { actionsOf } from './testing/played.ts'
import { randomActions } from './testing/random-actions.ts'

const runPrefix = '#run='
const random = new Random(1)
const runs: Run[] = Array.from({ length: 200 }, (_, seed) => ({
  challenge: random.below(3),
  protocol: random.pick(protocolNames),
  comparedWith: random.pick([undefined, ...protocolNames]),
  actions: randomActions(seed, random.below(30)),
}))

test('a link brings back its run', () => {
  for (const run of runs) expect(readFragment(fragmentOf(run))).toEqual({ run })
})

test('a link that is cut short, or has a character more or less, is reported as damaged', () => {
  for (const link of runs.map(fragmentOf)) {
    const at = runPrefix.length + random.below(link.length - runPrefix.length)
    const [start, end] = [link.slice(0, at), link.slice(at)]
    const added = random.pick([...'wxa1-0%< é\n'])
    for (const damaged of [start, start + end.slice(1), start + added + end])
      expect(readFragment(damaged)).toEqual({ problem: expect.stringContaining('is damaged') })
  }
})

test('the longest run fits in a link, and a longer one is refused', () => {
  const read = (count: number) =>
    readFragment(
      fragmentOf({ challenge: 0, protocol: 'nakamoto', actions: actionsOf('a1'.repeat(count)) }),
    )
  expect(read(maxActions).run?.actions).toHaveLength(maxActions)
  for (const count of [maxActions + 1, 10_000]) expect(read(count).problem).toContain('too long')
})

test('another fragment is left to the page', () => {
  expect(readFragment('#what-the-sandbox-simplifies')).toEqual({})
})

test('a whole link survives what chat programs do to it', () => {
  const run = runs[0]!
  const link = fragmentOf(run)
  const appended = ['.', ')', '%3E', '/', '_', '%E2%80%8B', '?utm_source=x', '&fbclid=1'].map(
    (end) => link + end,
  )
  for (const changed of [...appended, link.toUpperCase(), link.replace('=', '%3D')])
    expect(readFragment(changed)).toEqual({ run })
})
