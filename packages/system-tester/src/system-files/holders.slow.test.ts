import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { test as testProgram } from '../job/test.ts'
import type { TestResult } from '../job/test-document.ts'
import type { TestOptions } from '../job/test-options.ts'
import type { LeaseCase } from './testing/leases.system.ts'

function run(given: LeaseCase, options: TestOptions = {}): Promise<TestResult> {
  vi.stubEnv('CASE', JSON.stringify(given))
  onTestFinished(() => void vi.unstubAllEnvs())
  const system = join(import.meta.dirname, 'testing/leases.system.ts')
  return testProgram({ system, runs: 1, shrink: false, ...options })
}

const notHeld = ({ properties }: TestResult) =>
  properties
    .filter(({ detail }) => detail !== undefined)
    .map(({ name, verdict }) => `${name}: ${verdict}`)

const unexercised = ({ properties }: TestResult) =>
  properties.filter(({ examined }) => examined?.count === 0).map(({ name }) => name)

describe('a lock', () => {
  test('a search outlasts a lease of 60 s, and its shrunk plan repeats the violation', {
    tags: 'long',
  }, async () => {
    const given = { leaseMs: 60_000, mistake: 'no fence' } as const
    const result = await run(given, { shrink: true, store: temporaryFolder() })
    expect(notHeld(result)).toEqual(['one holder at a time: violated'])
    expect(result.shrunk?.faults).toEqual([expect.stringMatching(/^pause:holder@/)])
    expect(result.explanation?.operations.map(({ request }) => request)).toEqual([
      "acquired('lock')",
      "acquired('lock')",
      'act()',
      'act()',
    ])
    expect(result.explanation?.remarks).toContainEqual(expect.stringContaining('unfenced: true'))
    const again = await run(given, { plan: join(result.store ?? '', 'shrunk.json') })
    expect(again.traceHash).toBe(result.shrunk?.traceHash)
  })

  test('a holder whose action is refused after the same pause is no violation', {
    tags: 'long',
  }, async () => {
    const { verdict, properties } = await run({ leaseMs: 60_000 })
    expect(verdict).toBe('held')
    expect(properties[1]?.examined?.text).toMatch(/and [1-9] refused/)
  })

  test.for([
    [undefined, 'held'],
    ['no fence', 'violated'],
  ] as const)(
    'a write that a partition holds back, with the mistake %s, is %s',
    async ([mistake, verdict]) => {
      const fault = ['isolate:holder@1s,acting+2500ms']
      expect(await run(mistake ? { mistake } : {}, { fault, for: '15s' })).toMatchObject({
        verdict,
      })
    },
  )

  test.for([
    ['no fence', 'acting', 1],
    ['ignores a loss', 'acquired', 0],
  ] as const)(
    'with the mistake %s, a pause at %s gets %i remarks about unfenced: true',
    async ([mistake, trigger, count]) => {
      const fault = [`pause:holder@1s,${trigger}+3s`]
      const result = await run({ mistake }, { fault, for: '6s' })
      expect(notHeld(result)).toEqual(['one holder at a time: violated'])
      const remarks = result.explanation?.remarks.filter((one) => one.includes('unfenced: true'))
      expect(remarks).toHaveLength(count)
    },
  )

  test('a check before the write, within one action, does not make the test hold', async () => {
    const result = await run(
      { mistake: 'checks first' },
      { fault: ['pause:holder@1s,acting,send+3s'], for: '6s', latency: 5 },
    )
    expect(notHeld(result)).toEqual(['one holder at a time: inconclusive'])
    expect(result.properties[1]?.detail).toContain('Put only the write inside act()')
  })

  test('a lease that is longer than the system says makes the test inconclusive', async () => {
    const result = await run({ realLeaseMs: 30_000, mistake: 'no fence' })
    expect(notHeld(result)).toEqual(["a former holder of 'lock' tries to act: inconclusive"])
  })

  test('so does a holder that never reports an action', async () => {
    const result = await run({ mistake: 'no act' }, { fault: ['pause:1@1s+1s'], for: '3s' })
    expect(notHeld(result)).toEqual(['one holder at a time: inconclusive'])
  })

  test('a lock that outlives its dead holder is never acquired again', async () => {
    const fault = ['kill:holder@1s,acting+1s']
    const result = await run({ leaseMs: 8_000, realLeaseMs: 1e9 }, { fault, for: '6s' })
    expect(notHeld(result)).toEqual(['eventually the lock is acquired again: violated'])
  })
})

describe('an unfenced lock', () => {
  test('may be stalled before it acts, and the result states that assumption', async () => {
    const fault = ['pause:holder@1s,acting+3s']
    const { verdict, properties } = await run({ isUnfenced: true }, { fault, for: '5s' })
    expect(verdict).toBe('held')
    expect(properties[1]?.examined?.text).toContain('assuming that no fault stalls a holder')
  })

  test('must not release the lock of its successor', async () => {
    const given = { isUnfenced: true, leaseMs: 5_000, mistake: 'releases any lock' } as const
    expect(notHeld(await run(given))).toEqual(['one holder at a time: violated'])
  })
})

describe('an election', () => {
  const isolation = { fault: ['isolate:holder@2s+10s'], for: '15s' }

  test('a leader that is paused past its lease is no violation', { tags: 'long' }, async () => {
    const result = await run({ isElection: true })
    expect(result.faults[0]).toMatch(/^pause:holder/)
    expect(result.verdict).toBe('held')
  })

  test('a leader that is cut off must step down by its own clock', async () => {
    expect(notHeld(await run({ isElection: true }, isolation))).toEqual([])
    const result = await run({ isElection: true, mistake: 'trusts replies' }, isolation)
    expect(notHeld(result)).toEqual(['a replaced leader steps down: violated'])
  })

  test('a report gives the longest overlap of two running leaders', async () => {
    const given = { isElection: true, mistake: 'trusts replies' } as const
    const { verdict, runs } = await run(given, { fault: ['isolate:holder@2s+3s'], for: '8s' })
    expect(verdict).toBe('held')
    expect(runs[0]?.leaderOverlapMs).toBeGreaterThan(500)
  })

  test('without faults, two leaders must not overlap for more than a second', async () => {
    const result = await run(
      { isElection: true, mistake: 'renews late' },
      { faults: [], for: '6s' },
    )
    expect(notHeld(result)).toContain('a replaced leader steps down: violated')
  })

  test('a leader that never changes is no evidence about tokens, and the test still holds', async () => {
    const given = { isElection: true, mistake: 'falling tokens' } as const
    const result = await run(given, { faults: [], for: '3s' })
    expect(result.verdict).toBe('held')
    expect(unexercised(result)).toEqual([
      'one holder at a time',
      'no fencing token is given twice',
      'fencing tokens rise',
      'a replaced leader steps down',
    ])
  })

  test.for([
    ['a kill of the leader', ['kill:holder@2s+5s']],
    ['a pause of the service as well', ['kill:holder@2s+5s', 'pause:service@2s+3s']],
  ] as const)('a token that falls is found after %s', async ([, fault]) => {
    const given = { isElection: true, mistake: 'falling tokens' } as const
    const result = await run(given, { fault: [...fault], for: '8s' })
    expect(notHeld(result)).toEqual(['fencing tokens rise: violated'])
  })

  test('a killed leader is no evidence that a replaced leader steps down', async () => {
    const stepsDown = 'a replaced leader steps down'
    const after = async (fault: string) =>
      unexercised(await run({ isElection: true }, { fault: [fault], for: '8s' }))
    expect(await after('kill:holder@2s+5s')).toContain(stepsDown)
    expect(await after('pause:holder@2s+5s')).not.toContain(stepsDown)
  })

  test('candidates that give up leave no leader', async () => {
    const fault = ['pause:holder@2s+4s', 'pause:holder@8s+4s']
    const result = await run({ isElection: true, mistake: 'gives up' }, { fault, for: '13s' })
    expect(notHeld(result)).toEqual(['eventually there is one leader: violated'])
  })
})

test('an action begins at once, as it does outside a test', async () => {
  const system = join(temporaryFolder(), 'a.system.mjs')
  writeFileSync(
    system,
    `import { acquired } from 'quorate/system'
    function start() {
      let hasBegun = false
      acquired().act(() => { hasBegun = true })
      console.log('[quorate] always ' + hasBegun + ' begins at once')
      setInterval(() => {}, 1000)
    }
    export default { roles: { worker: { start } }, lock: { leaseMs: 1000 }, faults: [] }`,
  )
  expect(await testProgram({ system, runs: 1 })).toMatchObject({ verdict: 'held' })
})

test.for([
  [1, ['one holder at a time']],
  [2, []],
] as const)('a lock with %i holders leaves %j unexercised', async ([holders, expected]) => {
  const system = join(temporaryFolder(), 'a.system.mjs')
  writeFileSync(
    system,
    `import { acquired } from 'quorate/system'
    async function start() {
      for (let i = 0; i < ${holders}; i += 1) await acquired().act(() => {})
      console.log('[quorate] always true the worker runs')
      setInterval(() => {}, 1000)
    }
    export default { roles: { worker: { start } }, lock: { leaseMs: 1000 }, faults: [] }`,
  )
  const result = await testProgram({ system, runs: 1 })
  expect(result.verdict).toBe('held')
  expect(unexercised(result).filter((name) => name.includes('holder'))).toEqual(expected)
})

test.for([
  ['elected()', 'called elected(), but the system has no election'],
  ['acquired(7)', 'with a number as the name'],
  ["acquired('job', 'abc')", 'a fencing token must be an integer'],
  ['acquired().act(Promise.resolve())', 'called act() without a function'],
])('%s stops the test', async ([call, message]) => {
  const system = join(temporaryFolder(), 'a.system.mjs')
  writeFileSync(
    system,
    `import { acquired, elected } from 'quorate/system'
    export default { roles: { worker: { start() { ${call} } } }, lock: { leaseMs: 1000 } }`,
  )
  await expect(testProgram({ system })).rejects.toThrow(message)
})
