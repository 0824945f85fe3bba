// Each function gives an engine the claims of a declaration, and returns the verdicts that the engine got wrong.
import type { Protocol } from '@quorate/protocol-api'
import { check } from '../check.ts'
import { SimulationBatch } from '../simulations/simulation-batch.ts'
import { type Claim, delivery, falseClaims, propertiesOf, trueClaims } from './claims.ts'
import { crashesOfDeepSearch, crashesOfModelChecker, everyCrash } from './declared-model.ts'
import {
  counterexampleOf,
  counterexamplesIn,
  exhaustive,
  observeCounterexample,
  searchSource,
  trialsFor,
} from './observed-searches.ts'
import type { Observer } from './observer.ts'
import { defineProbe } from './probe-protocol.ts'
import type { Declaration } from './random-declaration.ts'
import { checkReportedAsTried, treatedAsTried } from './reported-faults.ts'
import { userSettings } from './user-settings.ts'

/** An engine stops at a violation, so it can be given more work for a false claim than for the true ones. */
const batches = { true: 3, false: 40 }
const trials = { true: 12, false: 80 }
const stepsPerTrial = { true: 600, false: 5_000 }
const workPerBatch = 10_000
const runsPerBatch = 1_000
const statesPerWorld = { true: 3_000, false: 100_000 }

/** Returns the violated property and the run that shows it, or undefined if the engine found no violation. */
type Engine = (
  probe: Protocol,
  claims: 'true' | 'false',
) => Promise<{ readonly property: string } | undefined>

export function wrongVerdictsOfSimulations(declaration: Declaration, observer: Observer) {
  return wrongVerdicts(
    declaration,
    observer,
    falseClaims(declaration, everyCrash),
    async ({ name }, claims) => {
      for (let index = 0; index < batches[claims]; index++) {
        const task = { protocol: name, first: index * runsPerBatch, work: workPerBatch }
        const batch = new SimulationBatch({ ...task, ...userSettings(declaration) })
        while (!batch.advance());
        const { failure } = batch.result()
        if (failure) return { property: failure.property.name, scenario: failure.scenario }
      }
      return undefined
    },
  )
}

/** Also compares the faults that the report lists as untried or as left out with those that occurred. */
export function wrongVerdictsOfModelChecker(declaration: Declaration, observer: Observer) {
  const required = falseClaims(declaration, crashesOfModelChecker(declaration))
  return wrongVerdicts(declaration, observer, required, async (probe, claims) => {
    const source = searchSource(`the model checker, with ${claims} claims`)
    const options = exhaustive(declaration, statesPerWorld[claims])
    const report = await observer.during(source, () => check(probe, options))
    const [found] = counterexamplesIn(report)
    if (found) await observeCounterexample(observer, probe, found)
    else
      for (const untried of [report.untriedFaults ?? [], report.leftOut])
        if (untried)
          await checkReportedAsTried(
            declaration,
            observer,
            source,
            treatedAsTried(declaration, untried),
          )
    return found
  })
}

export function wrongVerdictsOfDeepSearch(declaration: Declaration, observer: Observer) {
  const { family, synchrony } = declaration
  // Every world of a Byzantine protocol has as many twins as it tolerates, so the two nodes of a claim may never be correct.
  const visible =
    family === 'byzantine' ? [] : falseClaims(declaration, crashesOfDeepSearch(declaration))
  // Outside lockstep, the deep search only holds a message back, and delivers it when it heals the network.
  const required = visible.filter((claim) => claim !== delivery || synchrony === 'synchronous')
  return wrongVerdicts(declaration, observer, required, async (probe, claims) => {
    for (const trial of await trialsFor(
      declaration,
      probe,
      trials[claims],
      stepsPerTrial[claims],
    )) {
      const found = counterexampleOf(trial)
      if (!found) continue
      await observeCounterexample(observer, probe, found)
      return found
    }
    return undefined
  })
}

async function wrongVerdicts(
  declaration: Declaration,
  observer: Observer,
  toRefute: readonly Claim[],
  engine: Engine,
): Promise<string[]> {
  const probeWith = (claims: readonly Claim[]) =>
    defineProbe(declaration, observer, { ...propertiesOf(claims), isQuiet: true })
  const blamed = await engine(probeWith(trueClaims(declaration)), 'true')
  const wrong = blamed ? [`refuted, although it holds: ${JSON.stringify(blamed)}`] : []
  for (const claim of toRefute)
    if ((await engine(probeWith([claim]), 'false'))?.property !== claim.property)
      wrong.push(`not refuted: ${claim.property}`)
  return wrong
}
