import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { flagWords } from '@quorate/jobs/input/option-table'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { drawPlan, type SystemTestPlan } from '../index.ts'
import { planText, readPlan } from './plan-file.ts'
import {
  optionsReplacedByPlan,
  type TestOptions,
  testOptions,
  validTestOptions,
} from './test-options.ts'
import { settingsBesidePlan, settingsOf } from './test-settings.ts'

const bin = 'node.js'

test('options become the flags that give them', () => {
  const options: Partial<TestOptions> = {
    args: ['--verbose'],
    workload: 'echo',
    nemesis: ['kill', 'pause'],
    consistencyModels: [],
    fault: ['loss:5%@0s', 'cut:0>1@2s'],
    orderedLinks: true,
    realTime: false,
    shrink: false,
  }
  expect(flagWords(testOptions, options).join(' ')).toBe(
    '--workload echo --nemesis kill,pause --fault loss:5%@0s --fault cut:0>1@2s --ordered-links --no-shrink',
  )
})

test.for<Partial<TestOptions>>([
  { timeLimit: 0 },
  { nemesisInterval: 2e6 },
  { rate: 2e6 },
  { latency: 2e6 },
  { availability: 2 },
  { maxTxnLength: 10_001 },
])('a program may not give %j, which the flag refuses too', (option) => {
  expect(() => validTestOptions({ bin, ...option })).toThrow(`${Object.keys(option)} must be at`)
})

test('only the models of the network and the disk replace the settings of a stored plan', () => {
  const given: TestOptions = { bin, rate: 9, seed: 2, fileSystem: 'ext4', orderedLinks: false }
  expect(settingsBesidePlan(given)).toEqual({ fileSystem: 'ext4' })
})

test('a stored plan replaces the options that describe requests and faults', () => {
  const given: TestOptions = { bin, args: ['a'], workload: 'echo', nodeCount: 2, seed: 2 }
  expect(optionsReplacedByPlan(given)).toEqual([])
  expect(optionsReplacedByPlan({ ...given, plan: 'plan.json' })).toEqual(['workload', 'nodeCount'])
})

describe('a stored plan', () => {
  const plan = drawPlan(settingsOf({ bin, workload: 'echo', nodeCount: 1, timeLimit: 1 }), 1)
  const [request] = plan.requests

  function readWith(settings: object, requests: readonly object[] = plan.requests) {
    const path = join(temporaryFolder(), 'plan.json')
    const changed = { ...plan, settings: { ...plan.settings, ...settings }, requests }
    writeFileSync(path, planText(changed as SystemTestPlan))
    return readPlan(path)
  }

  test.for([
    {},
    { keyCount: 0, maxTxnLength: 0, maxWritesPerKey: 0 },
    { randomFaults: ['flood'] },
    { rate: 2e6, latencyMs: 2e6, availability: 2 },
  ])('is read as it was written, with %j', async (settings) => {
    expect(await readWith(settings)).toMatchObject({ ...plan, settings })
  })

  test('of version 1 gets the default of a setting that it lacks, and its file stays as it is', async () => {
    const path = join(temporaryFolder(), 'plan.json')
    const settings = { workload: 'echo', nodeIds: ['n0'], concurrency: 1 }
    const text = JSON.stringify({ ...plan, schema: 'quorate.test-plan/1', settings })
    writeFileSync(path, text)
    expect((await readPlan(path)).settings.topology).toBe('grid')
    expect(readFileSync(path, 'utf8')).toBe(text)
  })

  test.for<[object, string]>([
    [{ rate: -1 }, 'settings.rate must be at least 0, not -1'],
    [{ faultIntervalSeconds: 0 }, 'the fault interval is 0'],
    [{ concurrency: 0 }, 'settings.concurrency must be at least 1, not 0'],
    [{ workload: undefined }, "settings has no 'workload'"],
    [{ topology: undefined }, "settings has no 'topology'"],
    [{ latency: 5 }, "settings has the unknown field 'latency'"],
    [{ nodeIds: ['n0', 'n2'] }, 'settings.nodeIds must be'],
    [{ nodeIds: [] }, 'settings.nodeIds must be'],
  ])('is refused with the settings %j', async ([settings, message]) => {
    await expect(readWith(settings)).rejects.toThrow(message)
  })

  test.for<[object, string]>([
    [{ client: 1 }, 'requests[1].client must be at most 0, not 1'],
    [{ f: 'read' }, 'requests[1].f must be one of echo'],
    [{ atMicros: 0 }, 'requests[1].atMicros is earlier'],
  ])('is refused with a request that has %j', async ([change, message]) => {
    const requests = [{ ...request }, { ...request, ...change }]
    await expect(readWith({}, requests)).rejects.toThrow(message)
  })
})
