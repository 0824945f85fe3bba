import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { postgresFound, unlessPostgres } from '@quorate/jobs/testing/postgres-server'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import type { TestResult } from '@quorate/system-tester/job/test-document'
import { describe, expect, test } from 'vitest'
import { quorateIn, shrinkToEnd } from '../testing/command.ts'
import { blocksOf, textOf } from '../testing/page-shell.ts'

const root = join(import.meta.dirname, '../../../..')
const page = textOf('docs/test/database.md')
const [, testCommand = ''] = blocksOf('sh', page).map((block) => block.trim())
const [report = ''] = blocksOf('text', page)
const [sale = '', role = '', bug = '', fix = ''] = blocksOf('ts', page).map((block) => block.trim())

function shop({ isFixed }: { isFixed: boolean }) {
  const folder = temporaryFolder()
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  cpSync(join(root, 'examples/systems/shop'), join(folder, 'shop'), { recursive: true })
  const read = (name: string) => readFileSync(join(folder, 'shop', name), 'utf8')
  expect(read('server.ts')).toContain(sale)
  expect(read('shop.system.ts')).toContain(role)
  if (isFixed) writeFileSync(join(folder, 'shop/server.ts'), read('server.ts').replace(bug, fix))
  return (...flags: string[]) => quorateIn(folder, ...testCommand.split(' ').slice(2), ...flags)
}

describe.runIf(postgresFound)(`the guide to PostgreSQL${unlessPostgres}`, () => {
  test('the shop sells a seat twice, and the report shows the statements', async () => {
    const flags = '--fault reset:db@1s --for 2s --no-shrink'.split(' ')
    const { exitCode, stdout } = await shop({ isFixed: false })(...flags)
    expect(exitCode).toBe(1)
    expect(stdout).toMatch(/session \d+, SELECT next FROM seats.*session \d+, next=\d/s)
    expect(stdout.replace(/[\s│]+/g, ' ')).toMatch(/makes session \d+ wait for session \d+ of shop/)
  })

  test('the fixed shop may lose the reply to a commit, and a pass names the limits', async () => {
    const fault = 'reset:it@1s,before-db-confirms-update-seats'
    const { stdout } = await shop({ isFixed: true })('--fault', fault, '--for', '3s')
    expect(stdout.replace(/\s+/g, ' ')).toMatch(
      /^✓ held.*db: resets.*races within one SQL statement.*after 30 s \(PostgreSQL's default: two hours\)/,
    )
  })

  test('the report is the one that the page shows', { tags: 'long' }, async () => {
    const { stdout } = await shop({ isFixed: false })(...shrinkToEnd)
    // The page marks the steps that it leaves out with `...`.
    for (const part of report.split('...\n')) expect(stdout).toContain(part)
  })

  test('the fixed shop holds, also without the reply to a commit', { tags: 'long' }, async () => {
    const { stdout } = await shop({ isFixed: true })('--json')
    const { verdict, crashPoints = [] }: TestResult = JSON.parse(stdout)
    expect(verdict).toBe('held')
    const struck = crashPoints.filter(({ crashes }) => crashes > 0).map(({ name }) => name)
    expect(struck).toEqual([
      'db-confirms-update-seats',
      'shop-answers-200-to-post-x',
      'shop-sends-commit-after-update-seats',
      'shop-sends-insert-tickets',
      'shop-sends-update-seats',
    ])
  })
})
