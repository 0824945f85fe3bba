// Real Node.js is the judge of the adapter. Each file in testing/corpus is about one subject, and exports its cases by
// name, in objects of these kinds:
//
// - `deterministic`: a function that gets `log`. What it returns, and what it gives to `log.client` and `log.server`,
//   must be the same under Quorate as on real Node.js.
// - `withPeer`: the same, but it also gets `startPeer`, which starts a second process that it can kill or stop.
// - `exiting`: `{ program, run }`. A second process runs `program` until the process ends, and `run` acts on it (default:
//   sends SIGTERM). The logs of both, and the exit code or signal, must be the same as on real Node.js.
// - `seeded`: a function whose value must depend on the seed, and on nothing else.
// - `racy`: `{ outcomes, run, repeats }`. Real Node.js may show any of the outcomes, and Quorate must reach them all.
//
// CORPUS_NODE is the path of another Node.js to use.

import { readdirSync } from 'node:fs'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { afterAll, describe, expect, test } from 'vitest'
import {
  type CaseGroup,
  CorpusRuns,
  kinds,
  type Results,
} from './testing/corpus-runner/corpus-runs.ts'

type Races = { readonly [name: string]: { readonly outcomes: readonly string[] } }

/** Each seed has its own strength of delays and split reads. */
const seeds = [1, 2]
const maxSeedsOfRace = 20

/** Each of their cases starts several processes. `restarts.slow.test.ts` tests the main behaviour in CI. */
const longSubjects = ['server-close', 'signal-listeners']

const corpus = new URL('./testing/corpus/', import.meta.url)
const runs = new CorpusRuns(process.env.CORPUS_NODE)
afterAll(() => runs.close())

async function expectRealResults(group: CaseGroup): Promise<void> {
  const real = await runs.onRealNode(group)
  expect(JSON.stringify(real)).not.toContain('"value":"failed: ')
  for (const seed of seeds) {
    const simulated = await runs.underQuorate(group, seed)
    for (const [name, result] of Object.entries(real))
      expect.soft(simulated[name], `${name}, seed ${seed}`).toEqual(result)
  }
}

async function expectSeededResults(group: CaseGroup): Promise<void> {
  const first = await runs.underQuorate(group, 1)
  const again = await runs.underQuorate(group, 1)
  const other = await runs.underQuorate(group, 2)
  for (const [name, result] of Object.entries(first)) {
    expect.soft(again[name], `${name}, seed 1 again`).toEqual(result)
    expect.soft(other[name], `${name}, seed 2`).not.toEqual(result)
  }
}

async function expectAllOutcomes(group: CaseGroup, races: Races): Promise<void> {
  const real = await runs.onRealNode(group)
  const simulated: Results[] = []
  const reached = (name: string) => new Set(simulated.flatMap((results) => results[name]))
  const isComplete = () =>
    Object.entries(races).every(([name, { outcomes }]) =>
      outcomes.every((outcome) => reached(name).has(outcome)),
    )
  for (let seed = 1; seed <= maxSeedsOfRace && (seeds.includes(seed) || !isComplete()); seed += 1)
    simulated.push(await runs.underQuorate(group, seed))
  for (const [name, { outcomes }] of Object.entries(races)) {
    const undeclared = (real[name] as string[]).filter((outcome) => !outcomes.includes(outcome))
    expect.soft(undeclared, `${name}, on real Node.js`).toEqual([])
    expect.soft(reached(name), name).toEqual(new Set(outcomes))
  }
}

const checks = {
  deterministic: ['each case gives the result of real Node.js', expectRealResults],
  withPeer: ['a second process behaves as it does under real signals', expectRealResults],
  exiting: ['a program ends as it does on real Node.js', expectRealResults],
  seeded: ['each random value depends on the seed alone', expectSeededResults],
  racy: ['a search reaches every outcome of each race, and no other', expectAllOutcomes],
} as const

for (const file of readdirSync(corpus).filter((name) => name.endsWith('.mjs'))) {
  const subject = file.slice(0, -'.mjs'.length)
  const exported = await import(new URL(file, corpus).href)
  describe(subject, () => {
    for (const kind of kinds.filter((one) => one in exported)) {
      const [title, check] = checks[kind]
      test(title, longUnless(!longSubjects.includes(subject)), () =>
        check({ subject, kind }, exported[kind]),
      )
    }
  })
}
