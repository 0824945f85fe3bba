import type { AnyNode, CheckWorld, Protocol } from '@quorate/protocol-api'
import { expect, type TestOptions, test } from 'vitest'
import { DeepSearch, sampleSettings } from '../deep/deep-search.ts'
import { explore, worldOptions } from '../index.ts'
import { exploreWorld, shortestCounterexample, type WorldCounts } from './small-worlds.ts'

/** CI explores a world in full only up to this number of transitions. */
const maxTransitionsInCi = 50_000
const stepsOfShortSample = 3_000

/**
 * Tests that a protocol's worlds hold in every order of events, and that no world is missing here. The
 * counts are exact. If you change what a node remembers or sends, they change too: update them once you are sure that the change is intended. Large worlds are sampled, as `quorate check` does.
 *
 * @param costlyTestOptions the options of the tests that take too long for CI, which takes a short sample of
 *   their worlds instead. The test file passes the tag, because the long tier looks for it there.
 */
export function testWorlds<N extends AnyNode>(
  protocol: Protocol<N>,
  counts: readonly [name: string, counts: WorldCounts][],
  costlyTestOptions: TestOptions = {},
): void {
  const { worlds = [] } = protocol
  const costlyNames = counts
    .filter(([, { generatedStates }]) => generatedStates > maxTransitionsInCi)
    .map(([name]) => name)

  for (const [name, expected] of counts)
    test(name, costlyNames.includes(name) ? costlyTestOptions : {}, () => {
      expect(exploreWorld(protocol, name)).toEqual(expected)
    })

  test('the list covers all of its worlds', () => {
    const small = worlds.filter(({ large }) => !large)
    expect(small.map(({ name }) => name)).toEqual(counts.map(([name]) => name))
  })

  function violationInSample(world: CheckWorld, steps = sampleSettings.steps) {
    const sample = new DeepSearch(worldOptions(protocol, world), { ...sampleSettings, steps })
    sample.advance(Number.POSITIVE_INFINITY)
    return sample.result().violation
  }

  test.for(worlds.filter(({ large }) => large))(
    'a sample of: $name',
    costlyTestOptions,
    (world) => {
      expect(violationInSample(world)).toBeUndefined()
    },
  )

  test.for(worlds.filter(({ name, large }) => large || costlyNames.includes(name)))(
    'a short sample of: $name',
    (world) => {
      expect(violationInSample(world, stepsOfShortSample)).toBeUndefined()
    },
  )
}

/** Tests which property each of these planted bugs breaks first, and in how few steps. */
export function testShortestCounterexamples<N extends AnyNode>(
  protocol: Protocol<N>,
  bugs: readonly (readonly [name: string, property: string, steps: number])[],
): void {
  test.for(bugs)('%s', ([name, property, steps]) => {
    expect(shortestCounterexample(protocol, name)).toEqual({ property, steps })
  })
}

/** Tests that the results do not depend on the insertion order of sets and maps. */
export function testInsertionOrder<N extends AnyNode>(protocol: Protocol<N>, name: string): void {
  test('the order of insertion into its sets and maps makes no difference', () => {
    const world = protocol.worlds?.find((known) => known.name === name)
    if (!world) throw new Error('no such world')
    // The options hold the monitors, which count what they have examined.
    const options = () => worldOptions(protocol, world)
    expect(explore({ ...options(), containers: 'reversed' })).toEqual(explore(options()))
  })
}
