import { describe, expect, test } from 'vitest'
import { firstViolation } from '../results/report.ts'
import type { TestSettings } from './settings.ts'
import { drawPlan } from './system-test-plan.ts'
import { echoSettings } from './testing/echo-settings.ts'
import { runScript, type Script } from './testing/scripted-nodes.ts'

const defaults = { ...echoSettings, workload: 'unique-ids', timeLimitSeconds: 30, rate: 5 }
const reportOf = async (settings: Partial<TestSettings>, script: Script) =>
  (await runScript(drawPlan({ ...defaults, ...settings }, 1), script)).report
const error = (code: number) => ({ reply: { type: 'error', code } })

describe('an index that n0 commits at 5 s', () => {
  /** The others report that they have stored it at `storedSeconds`. */
  const committing =
    (storedSeconds: number, before: string | undefined): Script =>
    ({ self, seconds, type }) => {
      const isLate = seconds > (self === 'n0' ? 5 : storedSeconds)
      const early = self === 'n0' ? 'stored 1 1' : before
      const facts = isLate ? ['stored 10 1', 'committed 10'] : early ? [early] : []
      if (type === 'init') facts.push('supports members')
      return { log: facts.map((fact) => `[quorate] ${fact}`).join('\n') }
    }

  test('needs a majority', async () => {
    const report = await reportOf({}, committing(20, 'stored 1 1'))
    expect(firstViolation(report)?.detail).toContain('2 of 3 nodes had never stored it: n1, n2')
  })

  test.for([
    ['the reports are a little late', [], 5.5, 'stored 1 1'],
    ['the others have reported nothing', [], 20, undefined],
    ['the others may not have joined yet', [], 20, 'stored 0 0'],
    ['a node is paused before its report', ['pause:1@5s+5s'], 20, 'stored 1 1'],
    ['a node crashes before its report', ['kill:1@5s+5s'], 20, 'stored 1 1'],
    ['members were removed', ['remove:1@1s+1s', 'remove:2@3s+9s'], 20, 'stored 1 1'],
  ] as const)('may have one if %s', async ([, faults, storedSeconds, before]) => {
    const report = await reportOf({ faults }, committing(storedSeconds, before))
    expect(firstViolation(report)).toBeUndefined()
  })
})

describe('a cluster that stops serving at 3 s', () => {
  const stalling =
    (untilSeconds: number, log = '[quorate] leader 1'): Script =>
    ({ self, seconds, type }) => {
      if (type === 'init') return self === 'n0' ? { log } : undefined
      return seconds >= 3 && seconds < untilSeconds ? error(11) : undefined
    }
  const name = 'a majority makes progress during the faults'
  const progressIn = async (fault: string, timeLimitSeconds: number, script: Script) =>
    (await reportOf({ faults: [fault], timeLimitSeconds }, script)).properties.find(
      (property) => property.name === name,
    )

  test.for([
    ['kill:0@3s', 30, 999, 'violated'],
    ['kill:0@3s', 30, 125, 'held'],
    ['isolate:0@3s+150s', 160, 153, 'violated'],
    ['partition:0|1,2@3s+150s', 160, 125, 'held'],
    ['pause:0@3s+20s', 30, 23, 'inconclusive'],
  ] as const)('under %s, in %d s, until %d s: %s', async ([fault, limit, until, verdict]) => {
    const progress = await progressIn(fault, limit, stalling(until))
    expect([progress?.verdict, progress?.examined?.count]).toEqual([
      verdict,
      verdict === 'held' ? 1 : undefined,
    ])
  })

  test.for([
    ['kill:0,1@3s', undefined],
    ['partition:0|1@3s+20s', undefined],
    ['kill:0@3s', ''],
  ] as const)('is told that progress under %s was not checked', async ([fault, log]) => {
    expect((await progressIn(fault, 30, stalling(23, log)))?.examined?.count).toBe(0)
  })
})

test('a node that was killed before it could reply is not said to hang', async () => {
  const { silentNodes } = await reportOf({ faults: ['kill:0@3s'] }, ({ self, seconds }) =>
    self !== 'n2' && seconds > 1 ? { isSilent: true } : undefined,
  )
  expect(silentNodes.map(({ node }) => node)).toEqual(['n1'])
})

test.for([
  [22, 'inconclusive'],
  [11, 'violated'],
] as const)('operations that all end with error %d are %s', async ([code, verdict]) => {
  const { properties } = await reportOf({ timeLimitSeconds: 1 }, ({ type }) =>
    type === 'init' ? undefined : error(code),
  )
  expect(properties.find(({ name }) => name.startsWith('each kind'))?.verdict).toBe(verdict)
})
