import { scaled } from '@quorate/primitives/testing/scaled'
import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import { expect, test } from 'vitest'
import { FingerprintTable } from '../fingerprints/fingerprint-table.ts'
import type { ExploreOptions } from '../setup/options.ts'
import { randomWorld } from '../testing/random-world.ts'
import { DepthFirst } from './depth-first.ts'
import { explore } from './exploration.ts'

/** Two searches that share the work in turns. Each numbers the envelopes in its own way, as threads do. */
function searched(options: ExploreOptions) {
  let built = 0
  class Counting extends FingerprintTable {
    override claim(low: number, high: number, depth: number) {
      built += 1
      return super.claim(low, high, depth)
    }
  }
  const visited = new Counting(Number.POSITIVE_INFINITY)
  let one = new DepthFirst<AnyNode>(options, { visited, begins: true })
  let other = new DepthFirst<AnyNode>(options, { visited, begins: false })
  for (let turn = 0; !(one.exhausted && other.exhausted); turn += 1) {
    one.advance(3)
    if (turn === 1000 || one.violated) return undefined
    const way = other.exhausted ? one.handOver() : undefined
    if (way) other.takeOver(way)
    ;[one, other] = [other, one]
  }
  const transitions = one.tally().generatedStates + other.tally().generatedStates
  return { built, counts: { states: visited.claimed, transitions } }
}

test('searches count the same states and transitions as those that build every transition', () => {
  let saved = 0
  for (let seed = 1; seed <= scaled(60); seed += 1) {
    const world = { ...randomWorld(seed), invariants: [], settled: [] }
    const plain = searched({ ...world, constraint: () => true })
    const quick = searched(world)
    if (!plain || !quick) continue
    expect(quick.counts, `seed ${seed}`).toEqual(plain.counts)
    expect(quick.counts.states, `seed ${seed}`).toBe(explore(world).uniqueStates)
    saved += plain.built - quick.built
  }
  expect(saved).toBeGreaterThan(1000)
})

test('searches agree on a state whose messages wait for the disk, however the messages are numbered', () => {
  const world = { ...randomWorld(904), invariants: [], settled: [] }
  const { uniqueStates, generatedStates } = explore(world)
  expect(searched(world)?.counts).toEqual({ states: uniqueStates, transitions: generatedStates })
})
