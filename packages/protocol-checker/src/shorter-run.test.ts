import { runJob } from '@quorate/jobs/job'
import {
  optionsOfSubject,
  replayViolation,
} from '@quorate/model-checker/counterexample/counterexample-replay'
import {
  SoldOutOffice,
  ticketOffice,
  ticketSessions,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { type Shrunk, shrink } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { prepareCheck } from './check.ts'
import type { DeepSubject } from './check-subject.ts'
import { shorterRun } from './shorter-run.ts'

const office = ticketOffice({
  ...ticketSessions,
  node: SoldOutOffice,
  retries: true,
  nextCommand: () => undefined,
})
const scenario = { protocol: office.name, nodes: 4, clients: 2, for: '70s', thinkTime: '200ms' }
const shrunk = shrink(scenario, { maxEvents: 0 }) as Shrunk

function search(given: Shrunk) {
  return runJob({}, async (job) => {
    const { subject } = await prepareCheck(office, { nodes: 4 }, job.notify)
    const deep = subject.deep as DeepSubject
    return { shorter: await shorterRun(deep, given, { kind: 'liveness' }, 1, job) }
  })
}

test('a long stall gets a short run of the user’s size, which replays', async () => {
  const { shorter } = await search(shrunk)
  if (!shorter) throw new Error('no shorter run was found')
  const { world, counterexample } = shorter
  expect(shrunk.to.events).toBeGreaterThan(1_000)
  expect(counterexample.steps.length).toBeLessThan(20)
  expect([world.nodes, counterexample.property]).toEqual([4, 'progress'])
  const options = optionsOfSubject({ protocol: office.name, world: world as never })
  expect(replayViolation(options, counterexample).broken?.message).toBe(counterexample.message)
})

test('a simulation that is short already stays', async () => {
  const { shorter } = await search({ ...shrunk, to: { ...shrunk.to, events: 10 } })
  expect(shorter).toBeUndefined()
})
