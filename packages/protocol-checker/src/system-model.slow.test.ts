// For random declarations, every engine must try all of the declared system model, and nothing outside it.

import { longUnless } from '@quorate/primitives/testing/long-tier'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { allowedChannelFaults } from './testing/declared-model.ts'
import { fixedDeclarations } from './testing/fixed-declarations.ts'
import { uncoveredValues, unknownExemptions } from './testing/member-coverage.ts'
import {
  observeCounterexamples,
  observeDeepSearch,
  observeModelChecker,
} from './testing/observed-searches.ts'
import {
  observeReportedRun,
  observeShrunkRuns,
  observeSimulations,
} from './testing/observed-simulations.ts'
import {
  wrongVerdictsOfDeepSearch,
  wrongVerdictsOfModelChecker,
  wrongVerdictsOfSimulations,
} from './testing/observed-verdicts.ts'
import { Observer } from './testing/observer.ts'
import { randomDeclaration } from './testing/random-declaration.ts'

/** Raise this number for a longer test, or set `QUORATE_TEST_SEED` to try other declarations. */
const randomCount = 3

const declarations = [
  ...Object.entries(fixedDeclarations).map(([name, declaration]) => ({ name, declaration })),
  ...fc
    .sample(randomDeclaration, { numRuns: randomCount, unbiased: true })
    .map((declaration, i) => ({ name: `random declaration ${i + 1}`, declaration })),
]

describe('the members of defineProtocol', () => {
  // The random declarations do not count, so that the result does not depend on the seed.
  test('are declared with each of their values, or are exempt for a reason', () => {
    expect(uncoveredValues(Object.values(fixedDeclarations))).toEqual([])
  })

  test('include every member that is exempt', () => {
    expect(unknownExemptions()).toEqual([])
  })
})

/** With the default seed, this is the only declaration in which the user sets a parameter. */
const withUserSettings = 'random declaration 3'

describe.for(declarations)('$name', ({ name, declaration }) => {
  // CI checks that each engine tries every value of the system model. It runs each costlier test with a few declarations.
  const inCiWith = (...names: string[]) => longUnless(names.includes(name))
  const coverage = inCiWith(...Object.keys(fixedDeclarations), withUserSettings)
  const context = JSON.stringify(declaration)
  const reorders = allowedChannelFaults(declaration).reorder

  async function expectNoDeparture<T>(
    observe: (_: typeof declaration, observer: Observer) => Promise<T>,
  ): Promise<T> {
    const observer = new Observer(declaration)
    const result = await observe(declaration, observer)
    expect.soft(Object.fromEntries(observer.departures), context).toEqual({})
    return result
  }

  test('the simulations try all of it, and nothing else', coverage, async () => {
    expect(await expectNoDeparture(observeSimulations), context).toEqual([])
  })

  test(
    'the model checker tries every size, and stays within the declaration',
    coverage,
    async () => {
      expect(await expectNoDeparture(observeModelChecker), context).toEqual([])
    },
  )

  test('the deep search tries all of it, and nothing else', coverage, async () => {
    expect(await expectNoDeparture(observeDeepSearch), context).toEqual([])
  })

  for (const [engine, wrongVerdicts, options] of [
    [
      'the simulations refute',
      wrongVerdictsOfSimulations,
      inCiWith('synchronous, reliable', 'short outages'),
    ],
    [
      'the model checker refutes',
      wrongVerdictsOfModelChecker,
      inCiWith('synchronous, reliable', 'roles on ordered channels', 'short outages'),
    ],
    ['the deep search refutes', wrongVerdictsOfDeepSearch, coverage],
  ] as const)
    test(`${engine} exactly the claims that it makes false`, options, async () => {
      expect(await expectNoDeparture(wrongVerdicts), context).toEqual([])
    })

  const shrinking = inCiWith('reliable channels', 'synchronous, lossy', 'messages that survive')

  // Without reordering, a declaration may allow no fault that leads to one of the planted violations.
  test('shrunk simulations stay within it', shrinking, async () => {
    const count = await expectNoDeparture(observeShrunkRuns)
    expect(count, context).toBeGreaterThanOrEqual(reorders ? 1 : 0)
  })

  test('counterexamples stay within it', shrinking, async () => {
    const count = await expectNoDeparture(observeCounterexamples)
    expect(count, context).toBeGreaterThanOrEqual(reorders ? 1 : 0)
  })

  test(
    "the run that a check reports keeps the user's settings",
    inCiWith('nothing declared', withUserSettings),
    async () => {
      expect(await expectNoDeparture(observeReportedRun), context).toBeDefined()
    },
  )
})
