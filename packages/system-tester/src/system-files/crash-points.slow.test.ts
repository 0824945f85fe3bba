import { join } from 'node:path'
import { runJob } from '@quorate/jobs/job'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { testProgram as testCommand, test as testProgram } from '../job/test.ts'
import { totalRows } from '../job/test-finding.ts'
import type { TestOptions } from '../job/test-options.ts'
import { ledgerService } from './testing/ledger-service.ts'

const run = (system: string, options: TestOptions) =>
  testProgram({ system, rate: 1, shrink: false, threads: 1, ...options })

/** Its property always fails, so that the message has the ledger. */
const reportingSteps = () =>
  ledgerService({
    worker: `if (fs.existsSync('log')) append(fs.readFileSync('log', 'utf8'))
      else setTimeout(async () => {
        await append('debit')
        fs.appendFileSync('log', 'logged')
        await append('credit')
      }, 500)
      fs.appendFileSync('log', 'restarted,')`,
    isWrong: 'true',
  })

for (const [trigger, words, runsInCi = false] of [
  ['before-worker-sends-data-debit', 'restarted,', true],
  ['after-worker-sends-data-debit', 'debit restarted,'],
  ['before-worker-writes-log', 'debit restarted,'],
  ['after-worker-writes-log', 'debit restarted,logged', true],
  ['after-worker-sends-data-credit', 'debit credit restarted,logged'],
] as const)
  test(`a kill ${trigger} leaves the ledger with: ${words}`, longUnless(runsInCi), async () => {
    const fault = [`kill:it@100ms,${trigger}+100ms`]
    const { properties } = await run(reportingSteps(), { fault, for: '2s', seed: 2 })
    expect(properties.find(({ verdict }) => verdict === 'violated')?.detail).toBe(words)
  })

test('a given point that no host reaches is inconclusive, and only a crash counts as one', async () => {
  const system = ledgerService({ worker: "setInterval(() => append('tick'), 500)" })
  const fault = [
    'kill:it@after-worker-sends-data-tock+1s',
    'isolate:it@after-worker-sends-data-tick+1ms',
  ]
  const { verdict, properties, crashPoints } = await run(system, { fault, for: '2s', seed: 2 })
  expect([verdict, properties.at(-1)?.detail]).toEqual([
    'inconclusive',
    expect.stringMatching(/^no host reached worker-sends-data-tock.*worker-sends-data-tick/),
  ])
  expect(crashPoints?.map(({ crashes }) => crashes)).toEqual([0, 0])
})

test('a second run need not show that a system which starts slowly serves requests', async () => {
  const members = `faults: ['reset'], finalRequests: [], client: () => ({
    read() {
      if (process.uptime() < 6) throw new Error('starting')
      return []
    },
  })`
  const { verdict } = await run(ledgerService({ members }), { seed: 2, runs: 1 })
  expect(verdict).toBe('held')
})

test('only a crash can strike before a point', async () => {
  await expect(run(reportingSteps(), { fault: ['pause:it@before-new+1s'] })).rejects.toThrow(
    'only kill, power-loss and reset can strike before a crash point',
  )
})

/** An hourly job, which a crash between its two steps leaves half done. */
const hourly = () =>
  ledgerService({
    worker: `setTimeout(async () => {
      await append('debit')
      await append('credit')
    }, 3_600_000 - (Date.now() % 3_600_000))`,
    isWrong: 'words.length === 1',
  })

test('a search strikes between the steps of an hourly job, and its plan repeats that', {
  tags: 'long',
}, async () => {
  const [system, store] = [hourly(), temporaryFolder()]
  const notices: string[] = []
  const found = await testProgram(
    { system, store, runs: 3, rate: 1, for: '9s', threads: 1 },
    { onNotice: (sentence) => notices.push(sentence) },
  )
  expect([found.seed, found.replayable, found.shrunk?.faults.length]).toEqual([2, true, 1])
  expect(notices[0]).toBe(
    `Seed 2 violates 'the ledger is right'.\n  debit\n  To repeat it: ${found.replay}`,
  )
  const alone = await run(system, { seed: 2, runs: 1, for: '9s' })
  expect(alone.traceHash).toBe(found.traceHash)
  const plan = join(found.store ?? '', 'shrunk.json')
  const stored = await testProgram({ system, plan, shrink: false })
  expect(stored.traceHash).toBe(found.shrunk?.traceHash)
})

test('a search that holds counts the points that it has struck, and names the others', async () => {
  const system = ledgerService({
    worker: `setInterval(() => append('tick'), 500)
      if (!fs.existsSync('once')) fs.mkdirSync('once')`,
  })
  const options = { system, seed: 2, runs: 1, rate: 1, for: '9s' }
  const tested = await runJob({}, async (job) => ({
    ...(await testCommand(options, { replayOf: () => '' }, job)),
  }))
  expect(Object.fromEntries(totalRows(tested.finding!))['crash points']).toMatch(
    /^crashes struck 1 of the 3 points .*\. Not struck: worker creates once; worker sends data tick$/,
  )
})

test('an abort after the announcement keeps the violation and its explanation', async () => {
  const controller = new AbortController()
  const { verdict, interrupted, explanation } = await testProgram(
    { system: hourly(), seed: 2, runs: 1, rate: 1, for: '9s' },
    { signal: controller.signal, onNotice: () => controller.abort() },
  )
  expect([verdict, interrupted]).toEqual(['violated', true])
  expect(explanation?.faults.map(({ text }) => text)).toEqual(
    expect.arrayContaining([
      'the wall clocks reach 00:00 UTC',
      expect.stringMatching(/^crash worker just before it sends data credit, for /),
    ]),
  )
})
