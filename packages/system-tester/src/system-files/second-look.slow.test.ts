import { expect, test } from 'vitest'
import { test as testProgram } from '../job/test.ts'
import type { TestOptions } from '../job/test-options.ts'
import { ledgerService } from './testing/ledger-service.ts'

const run = (system: string, options: TestOptions = {}) =>
  testProgram({ system, fault: ['delay:1ms@0s'], for: '1s', rate: 2, shrink: false, ...options })

const appendsAfter = (ms: number) => `setTimeout(() => append('late'), ${ms})`
const lateWordIsWrong = (ms: number, members = '') =>
  ledgerService({ worker: appendsAfter(ms), isWrong: 'words.length > 0', members })

test('every third seed of an idle system looks again after ten minutes', async () => {
  const { runs, warnings } = await run(lateWordIsWrong(9 * 60_000), { runs: 3 })
  expect(runs.map(({ verdict }) => verdict)).toEqual(['violated', 'held', 'held'])
  expect(warnings[0]).toMatch(/^everything held at 2 s, .* wait of 600 s$/)
})

test('only data that has vanished during the wait brings the advice to leave the wait out', async () => {
  const members = `client() {
    const words = ['session']
    setTimeout(() => words.pop(), 30_000)
    return { read: () => words }
  }`
  const { warnings } = await run(ledgerService({ isWrong: 'words.length === 0', members }))
  expect(warnings[0]).toMatch(/^everything held at .* settleMs: 0/)
})

const twoReplies = `properties: { unique(all) {
  return all.length > 1 ? { message: 'twice', operations: all.slice(0, 2) } : undefined
} }`
const polls = `setInterval(() => append('?'), 10_000)`
const grows = `client: () => ({ read: () => [Date.now()] })`

test.for([
  ['a violation among the earlier replies', { worker: polls, members: twoReplies }, false],
  ['a wrong final reply of an idle system', { isWrong: 'true' }, false],
  ['a wrong final reply of a busy system', { worker: polls, isWrong: 'true' }, true],
  ['a wrong final reply that keeps changing', { members: grows, isWrong: 'true' }, true],
] as const)(
  '%s brings the advice to wait longer only if that may help',
  async ([, parts, mayHelp]) => {
    const { verdict, warnings } = await run(ledgerService(parts))
    expect([verdict, warnings.some((one) => one.includes('settleMs'))]).toEqual([
      'violated',
      mayHelp,
    ])
  },
)

test('a busy system waits for one minute', async () => {
  const { verdict, testSeconds } = await run(ledgerService({ worker: 'setInterval(() => {}, 50)' }))
  expect([verdict, Math.floor(testSeconds)]).toEqual(['held', 63])
})

test.for([
  ['settleMs: 0', 30_000, 'held'],
  ['settleMs: 900', 30_000, 'violated'],
  ['settleMs: 900_000', 900_000, 'violated'],
] as const)('with %s, a change after %i ms gives %s', async ([members, ms, verdict]) => {
  expect((await run(lateWordIsWrong(ms, members))).verdict).toBe(verdict)
})

test('a run that gives up names the setting, with which it holds', async () => {
  const slow = { worker: appendsAfter(300_000), isWrong: 'words.length === 0' }
  const { verdict, warnings } = await run(ledgerService(slow), { seed: 2 })
  expect([verdict, warnings[0]]).toEqual(['violated', expect.stringMatching(/gave up.* settleMs/)])
  const declared = await run(ledgerService({ ...slow, members: 'settleMs: 300_000' }), { seed: 2 })
  expect([declared.verdict, declared.warnings]).toEqual(['held', []])
})

test('a final request that uses up what it returns is not blamed for the second look', async () => {
  const members = `readOnly: [], client() {
    const words = ['only once']
    return { read: () => words.splice(0) }
  },`
  const system = ledgerService({ isWrong: 'words.length === 0', members })
  const { verdict, operations } = await run(system, { rate: 0 })
  expect([verdict, operations.invoked]).toEqual(['held', 1])
})

test('a final request that succeeds only once is not blamed either', async () => {
  const members = `readOnly: [], client() {
    let calls = 0
    return { read: () => (++calls > 1 ? Promise.reject(new Error('closed')) : []) }
  }`
  expect((await run(ledgerService({ members }), { rate: 0 })).verdict).toBe('held')
})

test('a repeated final request that contradicts the model is a violation', async () => {
  const members = `readOnly: [], client: () => ({ read: () => [1] }),
    model: { initial: 0, step: (count) => [count + 1, [count + 1]] }`
  expect((await run(ledgerService({ members }), { rate: 0 })).verdict).toBe('violated')
})

test('a final write that takes a moment to show does not cost the second look', async () => {
  const members = `readOnly: [], client() {
    const words = []
    setTimeout(() => words.push('late'), 30_000)
    let calls = 0
    return { read: () => (++calls === 2 ? ['pending'] : words) }
  }`
  const system = ledgerService({ isWrong: 'words.length > 0', members })
  const { properties } = await run(system, { rate: 0 })
  expect(properties.find(({ verdict }) => verdict === 'violated')?.detail).toBe('late')
})

test('a shrunk plan keeps the second look that its failure needs', async () => {
  const { shrunk } = await run(lateWordIsWrong(30_000), { shrink: true })
  expect(shrunk).toMatchObject({ detail: 'late', faults: [], minimal: true })
})
