import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import {
  differences,
  entriesFrom,
  type PersistentMap,
  valueAt,
  withEntry,
  withoutKey,
} from './persistent-map.ts'

function balancedHeightOf(map: PersistentMap<number>): number {
  if (!map) return 0
  const [left, right] = [balancedHeightOf(map.left), balancedHeightOf(map.right)]
  return Math.abs(left - right) > 1 ? Number.NaN : 1 + Math.max(left, right)
}

test('every version stays equal to a copied Map, and stays balanced', () => {
  const random = new Random(1)
  const versions: [PersistentMap<number>, Map<string, number>][] = [[undefined, new Map()]]
  for (let step = 0; step < 1_500; step += 1) {
    const [map, model] = random.pick(versions.slice(-2))
    const [key, copy] = [`${random.below(100)}`, new Map(model)]
    if (random.bernoulli(0.6)) versions.push([withEntry(map, key, step), copy.set(key, step)])
    else if (copy.delete(key)) versions.push([withoutKey(map, key), copy])
  }
  for (const [map, model] of versions) {
    const first = `${random.below(100)}`
    const keys = [...model.keys()].filter((key) => key >= first).sort()
    expect([...entriesFrom(map, first)].join()).toBe(
      keys.map((key) => [key, model.get(key)]).join(),
    )
    expect(valueAt(map, first)).toBe(model.get(first))
    expect(balancedHeightOf(map)).not.toBeNaN()
    const [other, otherModel] = random.pick(versions)
    const differing = [...new Set([...model.keys(), ...otherModel.keys()])]
      .sort()
      .map((key) => ({ key, before: model.get(key), after: otherModel.get(key) }))
      .filter(({ before, after }) => before !== after)
    expect(JSON.stringify([...differences(map, other)])).toBe(JSON.stringify(differing))
  }
})
