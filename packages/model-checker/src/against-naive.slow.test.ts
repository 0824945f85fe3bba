import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { compareWithNaive } from './testing/naive-comparison.ts'

type Compared = NonNullable<ReturnType<typeof compareWithNaive>>

const any = Number.POSITIVE_INFINITY
/** A smaller world does not count as a test of its features. */
const minStates = 20

/** Each test must have compared some world with each of these features. */
const features: { readonly [name: string]: (world: Compared) => unknown } = {
  'a multiset': ({ naive }) => naive.network === 'multiset' && !naive.isOrdered,
  'a set': ({ naive }) => naive.network === 'set',
  'ordered links': ({ naive }) => naive.isOrdered,
  'ignored messages that are kept': ({ naive }) => naive.ignored === 'kept',
  'ignored messages that are consumed': ({ naive }) => naive.ignored === 'consumed',
  'bounded losses': ({ naive }) => naive.losses === 1,
  'unbounded losses': ({ naive }) => naive.losses === any,
  duplications: ({ naive }) => naive.duplications,
  'losses with the sender': ({ naive }) => naive.crashes && naive.losesWithSender,
  'bounded restarts': ({ naive }) => naive.crashes && naive.restarts === 1,
  'crashes with an asynchronous disk': ({ naive }) => naive.crashes && naive.disk !== 'instant',
  'crashes that roles limit': ({ naive }) => naive.crashes && naive.roles,
  'a shared bound on timeouts': ({ naive }) => naive.timeouts === 1,
  'a bound for each timer': ({ naive }) => typeof naive.timeouts === 'object',
  'unbounded timeouts': ({ naive }) => naive.timeouts === any,
  'a command for any node': ({ naive }) => naive.commandNodes?.includes(undefined),
  clients: ({ options }) => options.clients?.length,
  twins: ({ naive }) => naive.twins,
  attackers: ({ naive }) => naive.attackers,
  'a node that hears at once': ({ naive }) =>
    (naive.twins ?? naive.attackers)?.[0]?.hears === 'at once',
  lockstep: ({ naive }) => naive.timing === 'lockstep',
  'a global clock': ({ naive }) => naive.clock === 'global',
  'a state constraint': ({ naive }) => naive.constraint,
  'a monitor': ({ options }) => options.protocol?.monitors?.length,
  'excluded histories': ({ expected }) => expected.states.length < expected.uniqueStates,
  'a message to oneself': ({ expected }) =>
    expected.states.some(({ inFlight }) => inFlight.some(({ from, to }) => from === to)),
  'a handler that throws': ({ options, expected }) =>
    !options.protocol?.monitors?.length && expected.violationDepth,
  'a bound on depth': ({ expected }) => !expected.complete,
  'no bound on depth': ({ expected }) => expected.complete,
}

for (const { firstSeed, seeds, maxStates } of [
  { firstSeed: 0, seeds: 100, maxStates: 100 },
  { firstSeed: 1_000, seeds: 600, maxStates: 150 },
  { firstSeed: 10_000, seeds: 60, maxStates: 3_000 },
])
  test(
    `${seeds} random systems of about ${maxStates} states have the states, verdicts and counterexample lengths of a naive search`,
    longUnless(firstSeed === 0),
    () => {
      const untested = new Set(Object.keys(features))
      for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
        const world = compareWithNaive(seed, maxStates)
        if (!world || world.expected.uniqueStates < minStates) continue
        for (const name of untested) if (features[name]?.(world)) untested.delete(name)
      }
      expect([...untested]).toEqual([])
    },
  )
