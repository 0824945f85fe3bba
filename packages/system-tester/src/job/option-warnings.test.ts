import { expect, test } from 'vitest'
import { drawPlan } from '../index.ts'
import { optionWarnings } from './option-warnings.ts'
import type { TestOptions } from './test-options.ts'
import { settingsOf } from './test-settings.ts'

const warningsFor = (given: TestOptions) => optionWarnings(given, drawPlan(settingsOf(given), 1))

test.each<[TestOptions, string]>([
  [{ workload: 'echo', topology: 'gird' }, '--topology has no effect'],
  [{ workload: 'broadcast', consistencyModels: ['strong'] }, '--consistency-models has no effect'],
  [
    { timeLimit: 5, fault: ['kill:1@4s+2s', 'kill:1@6s'] },
    "'kill:1@6s' starts after the time limit of 5 s",
  ],
  [{ fault: ['restart:1@1s'] }, "'restart:1@1s' has no effect"],
])('%j gets one warning', (given, warning) => {
  expect(warningsFor(given)).toEqual([expect.stringContaining(warning)])
})

test.each<TestOptions>([
  { workload: 'echo' },
  { workload: 'broadcast', topology: 'line' },
  { workload: 'txn-list-append', consistencyModels: ['serializable'] },
  { fault: ['kill:1@1s', 'restart:1@2s'] },
])('%j gets no warning', (given) => {
  expect(warningsFor(given)).toEqual([])
})
