import { Job } from '@quorate/jobs/job'
import { defaultDeepSteps } from '@quorate/model-checker/deep/trials'
import { machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { expect, test } from 'vitest'
import { check, prepareCheck } from './check.ts'
import type { DeepSubject } from './check-subject.ts'
import { RandomSearches, stepsOf } from './random-searches.ts'
import type { SearchOptions } from './search-choice.ts'

/** Each node counts its first timeout, so every world has only a few states. */
class Once extends machine({
  state: { timeouts: natural },
  message: union({}),
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: {},
}) {
  start(): void {
    this.host.setTimer('tick', 1_000)
  }

  timeout(): void {
    this.timeouts = 1
  }

  receive(): void {}
  propose(): void {}
  apply(): void {}
}

const once = defineProtocol({
  name: 'counts-once',
  family: 'crash',
  shape: 'none',
  node: Once,
  invariants: [
    {
      property: 'at most one timeout',
      broken: (nodes) =>
        [...nodes.values()].some(({ timeouts }) => timeouts > 1)
          ? { nodes: [], message: 'a node has counted two timeouts' }
          : undefined,
    },
  ],
})

async function searchesOf(options: SearchOptions, maxSteps?: number) {
  const { subject, choice } = await prepareCheck(once, { ...options, nodes: 3 }, () => {})
  const deep = subject.deep as DeepSubject
  const steps = maxSteps ?? defaultDeepSteps(deep.inputs.protocol)
  return new RandomSearches(() => deep, steps, choice, new Job())
}

const longTrialsOf = ({ deep }: RandomSearches) => deep?.trials.filter(({ task }) => !task.isShort)

test('a world whose short trial is saturated gets no long trial, but its simulations run', async () => {
  const searches = await searchesOf({})
  await searches.runFirstSimulations()
  await searches.runShortTrials()
  const batches = searches.simulated.length
  await searches.runTrials()
  expect(searches.deep?.trials.every(({ result }) => result.isSaturated)).toBe(true)
  expect(longTrialsOf(searches)).toEqual([])
  expect(searches.simulated.length).toBeGreaterThan(batches)
})

test.each([{ steps: 3_000_000 }, { budget: '1h' }])(
  'no trial is skipped with %o',
  async (options) => {
    const searches = await searchesOf(options, 3_000_000)
    await searches.runTrials()
    expect(longTrialsOf(searches)?.length).toBeGreaterThan(0)
  },
)

test('the report counts only the steps that were run', async () => {
  const searches = await searchesOf({})
  await searches.runShortTrials()
  const { deepSearch } = await check(once, { search: 'deep', nodes: 3 })
  expect(deepSearch?.steps).toBe(stepsOf(searches.deep?.trials ?? []))
})
