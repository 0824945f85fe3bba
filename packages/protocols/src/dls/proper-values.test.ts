import { describe, expect, test } from 'vitest'
import { type Dls, Standing } from './dls.ts'
import { ScriptedRounds, textOf, valueNamed } from './testing/scripted-rounds.ts'

const standingOf = (initial: string, proper: string[] = [initial], everything = false): Standing =>
  Standing({ initial: valueNamed(initial), proper: proper.map(valueNamed), everything })

/** Creates processor 0 of 7 (t = 2), which starts with 'a' and receives these from processors 1, 2 and so on. */
function afterReceiving(...standings: Standing[]): Dls {
  const zero = new ScriptedRounds(7).propose('a').node(0)
  for (const [index, standing] of standings.entries()) zero.recordStanding(index + 1, standing)
  return zero
}

const properOf = (processor: Dls): string[] => processor.proper.map(textOf)

describe('PROPER', () => {
  test('starts with only the initial value', () => {
    expect(properOf(afterReceiving())).toEqual(['a'])
  })

  test('adds a value that is proper for t + 1 others, but not for t', () => {
    expect(properOf(afterReceiving(standingOf('b'), standingOf('b')))).toEqual(['a'])
    expect(
      properOf(afterReceiving(standingOf('b'), standingOf('b'), standingOf('a', ['a', 'b']))),
    ).toEqual(['a', 'b'])
  })

  test('counts a processor whose PROPER set is all of V for every value', () => {
    const zero = afterReceiving(
      standingOf('b', ['b'], true),
      standingOf('b', ['b'], true),
      standingOf('b'),
    )
    expect(zero.everythingProper).toBe(false)
    expect(properOf(zero)).toEqual(['a', 'b'])
  })

  test('is all of V once t + 1 others report that theirs is', () => {
    const all = standingOf('b', ['b'], true)
    expect(afterReceiving(all, all).everythingProper).toBe(false)
    expect(afterReceiving(all, all, all).everythingProper).toBe(true)
  })

  test.each([
    ['abcde', true],
    ['aabbc', true],
    ['aaabb', false],
    ['aaaaa', false],
    ['aabb', false],
    // Of the five a's at most two go into a choice of 2t + 1 without t + 1 of one value.
    ['aaaaabb', false],
    ['aaaabbc', true],
  ])('is all of V if no t + 1 of 2t + 1 initial values are equal: %s, %s', (initials, differ) => {
    const others = Array.from(initials.slice(1), (initial) => standingOf(initial, []))
    expect(afterReceiving(...others).everythingProper).toBe(differ)
  })

  test('uses the latest report of each processor', () => {
    const zero = afterReceiving(standingOf('b'), standingOf('b'), standingOf('a'))
    zero.recordStanding(3, standingOf('a', ['a', 'b']))
    expect(properOf(zero)).toEqual(['a', 'b'])
  })
})
