import { execFile } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { TransactionReport } from '@quorate/histories/isolation'
import {
  type PostgresServer,
  postgresFound,
  startPostgres,
  unlessPostgres,
} from '@quorate/jobs/testing/postgres-server'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { installBundle } from '../testing/install-bundle.ts'

/** The examples of checking transactions, run in a project that has the bundle installed. */

const root = new URL('../../../../', import.meta.url)
const page = readFileSync(new URL('docs/test/histories.md', root), 'utf8')
const project = mkdtempSync(join(tmpdir(), 'quorate-pages-'))

beforeAll(() => {
  installBundle(project)
  symlinkSync(new URL('node_modules/pg', root), join(project, 'node_modules/pg'))
  cpSync(new URL('examples/postgres-history/record.mjs', root), join(project, 'record.mjs'))
})

afterAll(() => rmSync(project, { recursive: true, force: true }))

async function outputOf(words: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const options = { cwd: project, env, maxBuffer: 2 ** 26 }
  return (await promisify(execFile)(process.execPath, words, options)).stdout
}

test('the page shows what the command prints for write skew', async () => {
  writeFileSync(
    join(project, 'write-skew.jsonl'),
    /write-skew.jsonl << END\n(.*?)END/s.exec(page)?.[1] ?? '',
  )
  const { stdout } = await quorateIn(project, 'transactions', 'write-skew.jsonl')
  expect(page).toContain(`\`\`\`text\n${stdout}\`\`\``)
})

test('the installed library explains an aborted read', async () => {
  writeFileSync(
    join(project, 'check.mjs'),
    `import { TransactionChecker } from 'quorate/transactions'

const checker = new TransactionChecker({ consistencyModels: ['read-committed'] })
checker.add({ process: 0, type: 'invoke', value: [['append', 'x', 1]] })
checker.add({ process: 1, type: 'invoke', value: [['r', 'x', null]] })
checker.add({ process: 1, type: 'ok', value: [['r', 'x', [1]]] })
checker.add({ process: 0, type: 'fail' })
const { verdict, anomalies } = checker.finish()
console.log(verdict, anomalies[0].examples[0].explanation)`,
  )
  expect(await outputOf(['check.mjs'])).toBe(
    'violated T3 appended 1 to key x and aborted, but T2 read key x as [1].\n',
  )
})

describe.skipIf(!postgresFound)(
  `a history recorded from PostgreSQL${unlessPostgres}`,
  { tags: 'long' },
  () => {
    let server: PostgresServer | undefined
    beforeAll(async () => {
      server = await startPostgres()
    })
    afterAll(() => server?.stop())

    test.each([
      [
        'read committed',
        'strong-read-committed',
        ['G-single', 'G-nonadjacent', 'G2-item', 'internal'],
      ],
      ['repeatable read', 'strong-snapshot-isolation', ['G2-item']],
      ['serializable', 'serializable', []],
    ] as const)('at %s is %s, and has %j', async (level, satisfied, present) => {
      writeFileSync(
        join(project, 'history.jsonl'),
        await outputOf(['record.mjs', level], server?.environment),
      )
      const { stdout, exitCode } = await quorateIn(
        project,
        'transactions',
        'history.jsonl',
        '--consistency-models',
        'serializable',
        '--json',
      )
      const report: TransactionReport = JSON.parse(stdout)
      expect(report.counts).toMatchObject({ transactions: 1600, info: 0 })
      expect(report.levels[satisfied]).toBe('held')
      expect(report.anomalies.map(({ type }) => type)).toEqual(expect.arrayContaining([...present]))
      expect(exitCode).toBe(present.length === 0 ? 0 : 1)
    })
  },
)
