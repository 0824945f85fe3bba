import { join } from 'node:path'
import { SimulationBatch } from '@quorate/protocol-checker/simulations/simulation-batch'
import { loadProtocols } from '@quorate/user-code/loader/user-protocol'
import { expect, test } from 'vitest'
import boundaryMistakes from './boundary-mistakes.ts'

/** The first failure in so many of the batches of simulations that `check` runs. By default it runs about a dozen. */
async function failureOf(variant: string, batches: number, parameters = {}) {
  const protocol = join(import.meta.dirname, variant)
  await loadProtocols([protocol])
  for (let index = 0; index < batches; index++) {
    const task = { protocol, parameters, seed: 1, first: index * 1_000, work: 60_000 }
    const batch = new SimulationBatch(task)
    while (!batch.advance());
    const { failure } = batch.result()
    if (failure) return failure
  }
  return undefined
}

test.for(boundaryMistakes.mutants)('the simulations find $name', async ({ name, breaks }) => {
  const failure = await failureOf(`boundary-mistakes.ts+${name}`, 12)
  expect(breaks).toContain(failure?.property.name)
})

test('the simulations find a vote that is counted twice, although its copies multiply', async () => {
  const failure = await failureOf('chains/streamlet.ts', 2)
  expect(failure?.property.name).toBe('finalised blocks agree')
})

test('the correct forms are not blamed', async () => {
  expect(await failureOf('boundary-mistakes.ts', 4)).toBeUndefined()
  expect(await failureOf('chains/streamlet.ts', 2, { fixed: 1 })).toBeUndefined()
})
