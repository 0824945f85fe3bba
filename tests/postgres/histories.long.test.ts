import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { postgresFound, unlessPostgres } from '@quorate/jobs/testing/postgres-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { scaled } from '@quorate/primitives/testing/scaled'
import { describe, expect, test } from 'vitest'
import { start } from '../../packages/cli/src/testing/command.ts'
import { runSystem, type StoredRun } from './testing/run.ts'

/** What PostgreSQL calls REPEATABLE READ is snapshot isolation. It promises no level above serializability. */
const levels = [
  {
    level: 'READ COMMITTED',
    gives: 'strong-read-committed',
    stronger: { model: 'snapshot-isolation', anomaly: 'G-single' },
  },
  {
    level: 'REPEATABLE READ',
    gives: 'strong-snapshot-isolation',
    stronger: { model: 'serializable', anomaly: 'G2-item' },
  },
  { level: 'SERIALIZABLE', gives: 'serializable,strong-snapshot-isolation', stronger: undefined },
]

/** The first seeds of a search each have another kind of run. */
const seeds = Array.from({ length: scaled(7) }, (_, index) => index + 1)

function record(level: string, seed: number, noFaults: '1' | undefined): Promise<StoredRun> {
  const flags = [
    '--seed',
    `${seed}`,
    '--for',
    '20s',
    '--rate',
    '50',
    '--latency',
    '5',
    '--latency-dist',
    'exponential',
  ]
  return runSystem('histories', { LEVEL: level, NO_FAULTS: noFaults }, ...flags)
}

/** Gives the transactions of a run to `quorate transactions`. */
async function check({ history }: StoredRun, models: string) {
  const lines = history
    .filter(({ f }) => f === 'transact')
    .map(({ process, type, value }) => {
      const operations =
        type === 'ok' ? value : (value as { operations?: unknown } | null)?.operations
      return `${JSON.stringify({ process, type, value: operations })}\n`
    })
  const file = join(temporaryFolder(), 'history.jsonl')
  writeFileSync(file, lines.join(''))
  const { exitCode, stdout, stderr } = await start([
    'transactions',
    file,
    '--consistency-models',
    models,
    '--json',
  ]).result
  expect([0, 1], stdout + stderr).toContain(exitCode)
  const { anomalies }: { anomalies: { type: string }[] } = JSON.parse(stdout)
  return { exitCode, anomalies: anomalies.map(({ type }) => type), report: stdout }
}

const count = (runs: readonly StoredRun[], outcome: string) =>
  runs
    .flatMap(({ history }) => history)
    .filter(({ f, type }) => f === 'transact' && type === outcome).length

describe.skipIf(!postgresFound)(`histories of the ready role${unlessPostgres}`, () => {
  for (const { level, gives, stronger } of levels) {
    const claim = `${level} satisfies ${gives.replace(',', ' and ')}${stronger ? `, but has ${stronger.anomaly}` : ''}`

    async function expectLevel(runs: readonly StoredRun[]): Promise<void> {
      const found: string[] = []
      for (const [index, run] of runs.entries()) {
        const { exitCode, report } = await check(run, gives)
        expect(exitCode, `seed ${seeds[index]}: ${report}`).toBe(0)
        const strict = stronger && (await check(run, stronger.model))
        if (strict?.exitCode === 1) found.push(...strict.anomalies)
      }
      if (stronger) expect(found).toContain(stronger.anomaly)
      // A server that aborts everything, or that runs one transaction at a time, would satisfy every level.
      expect(count(runs, 'ok')).toBeGreaterThan(100 * runs.length)
      expect(count(runs, 'fail')).toBeGreaterThan(0)
    }

    test(`without faults, ${claim}`, async () => {
      const run = await record(level, 1, '1')
      expect(count([run], 'info')).toBe(0)
      await expectLevel([run])
    })

    test(`with the default faults, ${claim}`, async () => {
      const runs: StoredRun[] = []
      for (const seed of seeds) runs.push(await record(level, seed, undefined))
      const faults = runs.flatMap((run) => run.faults).join(' ')
      for (const kind of ['crash', 'power-loss', 'shutdown']) expect(faults).toContain(`${kind}:`)
      await expectLevel(runs)
    })
  }
})
