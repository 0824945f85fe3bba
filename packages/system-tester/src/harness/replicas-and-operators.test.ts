import { describe, expect, test } from 'vitest'
import type { FileTree, ReportedOperation } from '../messages/files.ts'
import type { JsonObject } from '../messages/json.ts'
import type { LockstepProgram } from '../messages/lockstep.ts'
import { testReportOf } from '../results/report.ts'
import { shrinkTest } from '../results/shrink.ts'
import { drawSearchPlan } from './search/search-plan.ts'
import { faultKinds, type TestSettings } from './settings.ts'
import { drawPlan, type SystemTestPlan } from './system-test-plan.ts'
import { formatTestFault, parseTestFault } from './test-fault.ts'
import { echoSettings } from './testing/echo-settings.ts'
import { runInVirtualTime } from './virtual-time.ts'

const defaults = {
  ...echoSettings,
  nodeIds: ['n0', 'n1', 'n2'],
  concurrency: 3,
  workload: 'unique-ids',
  timeLimitSeconds: 10,
  rate: 10,
  latencyMs: 0,
}

interface Request {
  readonly self: string
  readonly starts: number
  readonly seconds: number
  readonly body: { readonly type: string; readonly node?: string }
}
interface Answer {
  readonly reply?: JsonObject
  readonly facts?: readonly string[]
  readonly fileOperations?: readonly ReportedOperation[]
}

/** Nodes that answer each request with a new id, unless `answer` has another reply. */
function programOf(
  answer: (request: Request) => Answer | undefined,
  files?: () => FileTree,
): LockstepProgram {
  const allStarts = new Map<string, number>()
  let id = 0
  return {
    ...(files && { filesOf: () => ({ read: files, replace() {} }) }),
    start(_, node) {
      const self = node?.name ?? ''
      const starts = (allStarts.get(self) ?? 0) + 1
      allStarts.set(self, starts)
      return {
        kill() {},
        step({ monotonicMicros, line }) {
          if (line === undefined) return { stdout: '', stderr: '', wakeMicros: undefined }
          const { src, body } = JSON.parse(line)
          const {
            reply,
            facts = [],
            fileOperations = [],
          } = answer({ self, starts, seconds: monotonicMicros / 1e6, body }) ?? {}
          const fields = { type: `${body.type}_ok`, id: id++, ...reply, in_reply_to: body.msg_id }
          const stdout = `${JSON.stringify({ src: self, dest: src, body: fields })}\n`
          return {
            stdout,
            stderr: facts.map((fact) => `[quorate] ${fact}\n`).join(''),
            fileOperations,
            wakeMicros: undefined,
          }
        },
      }
    },
  }
}

async function checked(settings: Partial<TestSettings>, program: LockstepProgram) {
  const run = await runInVirtualTime(drawPlan({ ...defaults, ...settings }, 1), program)
  const report = testReportOf(run)
  return { run, report, why: report.properties.find(({ detail }) => detail)?.detail }
}

const refusal = { reply: { type: 'error', code: 11 } }
const generates = ({ body }: Request) => body.type === 'generate'

describe('a single node', () => {
  const faults = ['kill:1@5s+1s']

  test('that never serves again does not hold, although the others do', async () => {
    const { report, why } = await checked(
      { faults },
      programOf((request) => (generates(request) && request.starts > 1 ? refusal : undefined)),
    )
    expect([report.verdict, why]).toEqual([
      'violated',
      expect.stringContaining('n1 served before the faults'),
    ])
  })

  test('may take its time, and need not serve if only the leader ever did', async () => {
    const late = programOf((request) =>
      generates(request) && request.starts > 1 && request.seconds < 30 ? refusal : undefined,
    )
    const leaderOnly = programOf((request) =>
      generates(request) && request.self !== (request.seconds < 5 ? 'n1' : 'n2')
        ? refusal
        : undefined,
    )
    for (const program of [late, leaderOnly])
      expect((await checked({ faults }, program)).report.verdict).toBe('held')
  })

  test.for([
    [1, 'held'],
    [2, 'violated'],
  ] as const)('whose start %d is its last good one: %s', async ([stuckBelow, verdict]) => {
    let index = 0
    const program = programOf(({ starts }) => ({
      facts: [`applied ${starts > 1 && stuckBelow > 1 ? 1 : ++index}`],
    }))
    const { report, why = '' } = await checked({ faults }, program)
    expect(report.verdict).toBe(verdict)
    expect(why).toMatch(verdict === 'held' ? /^$/ : /n1 had applied only index 1 of \d+/)
  })

  test.for([
    [500, /n1 had not reported "applied" since its start, and \d+ more messages .* livelock/],
    [10_000, /n1 had not reported "applied" since its start, 30 s after/],
  ] as const)('that lags and gets a message every %d µs', async ([intervalMicros, expected]) => {
    const answering = programOf(({ self, body }) =>
      self === 'n1' || body.type !== 'generate' ? undefined : { facts: ['applied 1'] },
    )
    const ping = `${JSON.stringify({ src: 'n0', dest: 'n1', body: { type: 'ping' } })}\n`
    const program: LockstepProgram = {
      start(seed, node) {
        const inner = answering.start(seed, node)
        return {
          kill() {},
          async step(input) {
            if (input.line?.includes('"ping"'))
              return { stdout: '', stderr: '', wakeMicros: undefined }
            const output = await inner.step(input)
            if (node?.name !== 'n0') return output
            const stdout = input.line === undefined ? ping : output.stdout
            return { ...output, stdout, wakeMicros: input.monotonicMicros + intervalMicros }
          },
        }
      },
    }
    expect((await checked({ timeLimitSeconds: 1 }, program)).why).toMatch(expected)
  })

  test('is not held to what it reported in a step that a crash undid', async () => {
    let index = 0
    const program = programOf((request) => {
      if (request.self !== 'n1') return undefined
      if (!generates(request)) index = Math.max(0, index - 1)
      else index += 1
      return { facts: [`stored ${index} 1`, `committed ${index}`] }
    })
    const { why } = await checked({ nodeIds: ['n1'], faults: ['kill:1@5s,send+1s'] }, program)
    expect(why).toBeUndefined()
  })
})

test('a node that the faults have starved is inconclusive', async () => {
  const { report, why } = await checked(
    { faults: ['kill:all@0s+10s'] },
    programOf(() => undefined),
  )
  expect([report.verdict, why]).toEqual(['inconclusive', expect.any(String)])
})

describe('the operator', () => {
  const faults = ['snapshot:1@2s', 'transfer:2@3s', 'remove:1@4s+1s']
  function operated(supports: string, asked: string[] = [], leadsAfterSeconds = 6) {
    return programOf(({ self, seconds, body: { type, node = '' } }) => {
      if (type === 'init') return { facts: [supports, ...(self === 'n0' ? ['leader 1'] : [])] }
      if (type === 'generate')
        return self === 'n2' && seconds > leadsAfterSeconds ? { facts: ['leader 2'] } : undefined
      asked.push(`${self} ${type} ${node}`.trim())
      return asked.length === 4 ? refusal : undefined
    })
  }

  test('asks the right nodes, and adds a member again until that succeeds', async () => {
    const asked: string[] = []
    const { report } = await checked(
      { faults },
      operated('supports snapshot transfer members', asked),
    )
    expect(asked).toEqual([
      'n1 snapshot',
      'n0 transfer n2',
      'n0 remove_member n1',
      'n0 add_member n1',
      'n0 add_member n1',
    ])
    expect(report.verdict).toBe('held')
  })

  test('takes an accepted transfer for no evidence unless its target comes to lead', async () => {
    const { why } = await checked(
      { faults: ['transfer:2@3s'] },
      operated('supports transfer', [], 99),
    )
    expect(why).toContain('never reported that it leads')
  })

  test('is no evidence for what the nodes do not support, unless nobody asked for it', async () => {
    const { report, why } = await checked({ faults }, operated('supports snapshot transfer'))
    expect([report.verdict, why]).toEqual([
      'inconclusive',
      'no node has reported "[quorate] supports members"',
    ])
    const plan: SystemTestPlan = { ...drawPlan(defaults, 1), faults, skipsUnsupported: true }
    const skipping = testReportOf(await runInVirtualTime(plan, operated('supports snapshot')))
    expect([skipping.verdict, skipping.faults]).toEqual(['held', ['snapshot:1@2s']])
  })

  test('has steps that a fault can wait for, and that the shrinker removes', async () => {
    const program = () =>
      programOf(({ starts }) => ({
        facts: ['supports snapshot transfer members', `always ${starts === 1} alive`],
      }))
    const failing = await checked({ faults: [...faults, 'kill:it@snapshot+1s'] }, program())
    const { run } = await shrinkTest(failing, (plan) => runInVirtualTime(plan, program()))
    expect(run.plan.faults.toSorted()).toEqual(['crash:it@snapshot+1s', 'snapshot:1@2s'])
  })

  test('and all other faults of a search are written so that they can be read', () => {
    const specs = Array.from(
      { length: 60 },
      (_, seed) =>
        drawSearchPlan(
          { ...defaults, timeLimitSeconds: 30, rate: 0, randomFaults: faultKinds },
          seed,
          {},
        ).faults,
    ).flat()
    const parsed = specs.map((spec) => parseTestFault(spec, defaults.nodeIds))
    expect(parsed.map(formatTestFault)).toEqual(specs)
    expect([...new Set(parsed.map(({ action }) => action.kind))]).toEqual(
      expect.arrayContaining([
        'snapshot',
        'transfer',
        'remove',
        'disk-slow',
        'disk-stall',
        'disk-loss',
        'clock',
        'drift',
      ]),
    )
  })

  test('of a search sometimes follow an election, or are repeated during a fault', () => {
    const plans = Array.from({ length: 60 }, (_, seed) =>
      drawSearchPlan(
        { ...defaults, timeLimitSeconds: 30, rate: 0, randomFaults: faultKinds },
        seed,
        {},
      ).faults.join(' '),
    )
    for (const pattern of [
      /snapshot:leader@\S+,elected,/,
      /remove:\d@\S+,elected,/,
      /transfer:(\d)@\S+ transfer:\1@/,
    ]) {
      expect(plans.some((plan) => pattern.test(plan))).toBe(true)
      expect(plans.every((plan) => pattern.test(plan))).toBe(false)
    }
  })
})

describe('a disk', () => {
  const sync = [{ kind: 'sync', inode: '1', linesBefore: 0 }] as const
  const syncing = (files: () => FileTree = () => new Map()) =>
    programOf((request) => (generates(request) ? { fileOperations: sync } : undefined), files)

  test.for([
    ['disk-slow:0:20x@0s+10s', 21_000],
    ['disk-stall:0@0s+2s', 2_000_000],
  ] as const)(
    'under %s holds back the reply that follows a sync',
    async ([fault, firstReplyMicros]) => {
      const { run, report } = await checked(
        { nodeIds: ['n0'], concurrency: 1, faults: [fault] },
        syncing(),
      )
      expect(run.clients.history[1]).toMatchObject({ type: 'ok', timeMicros: firstReplyMicros })
      expect(report.verdict).toBe('held')
    },
  )

  test('that is slow while nobody syncs leaves the evidence to other seeds', async () => {
    const { report } = await checked(
      { faults: ['disk-stall:0@1s+1s'] },
      programOf(
        () => undefined,
        () => new Map(),
      ),
    )
    expect(report.properties.filter(({ detail }) => detail)).toMatchObject([
      { name: 'slow disks delay syncs', verdict: 'inconclusive', needsOneSeed: true },
    ])
  })

  test('with writes that it cannot see makes a kill within a step inconclusive', async () => {
    const unseen = () => syncing(() => new Map([['db', Uint8Array.of(1)]]))
    expect((await checked({ faults: ['kill:1@5s,send+1s'] }, unseen())).why).toContain(
      'n1 changed db',
    )
    expect((await checked({ faults: ['kill:1@5s+1s'] }, unseen())).why).toBeUndefined()
  })
})
