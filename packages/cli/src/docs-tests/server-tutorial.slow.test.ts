import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import {
  hasOrder,
  parsedValue,
  printedOperations,
  type WordModel,
} from '@quorate/protocol-checker/explanation/testing/printed-evidence'
import { expect, test } from 'vitest'
import { quorateIn, shrinkToEnd } from '../testing/command.ts'
import { blocksOf, textOf } from '../testing/page-shell.ts'

const page = textOf('docs/test/node-server.md')

const [newCommand = '', testCommand = ''] = blocksOf('sh', page)
const [report = ''] = blocksOf('text', page)
const [flaw = '', fix = ''] = blocksOf('ts', page)
/** The earlier seeds hold, and would only take time. */
const failingSeed = ['--seed', /seed\s(\d+)\sfound\sit/.exec(page)?.[1] ?? '', '--runs', '1']

async function starter() {
  const folder = temporaryFolder()
  const run = (command: string, ...more: string[]) =>
    quorateIn(folder, ...command.trim().split(' ').slice(2), ...more)
  await run(newCommand)
  return { run, pathOf: (name: string) => join(folder, name) }
}

test('the page shows the starter’s file, whose test finds and shrinks the flaw', {
  tags: 'long',
}, async () => {
  const { run, pathOf } = await starter()
  const system = readFileSync(pathOf('store.system.ts'), 'utf8')
  for (const block of blocksOf('ts', page).slice(2, 6)) expect(system).toContain(block)
  const { exitCode, stdout } = await run(testCommand, ...failingSeed, ...shrinkToEnd)
  expect(exitCode).toBe(1)
  // The page wraps a long line.
  const unwrapped = (text: string) => text.replace(/\s+/g, ' ')
  expect(unwrapped(stdout)).toContain(unwrapped(report))
})

test('the printed operations alone are not linearizable, but are without the marked read', () => {
  const register: WordModel<unknown> = {
    initial: null,
    step(value, words) {
      const request = parsedValue(words) as { kind: string; value?: number }
      return request.kind === 'put' ? [request.value, null] : [value, value]
    },
  }
  const operations = printedOperations(report)
  const others = operations.filter(({ isMarked }) => !isMarked)
  expect([hasOrder(operations, register), hasOrder(others, register)]).toEqual([false, true])
})

test('that seed holds after the fix', { tags: 'long' }, async () => {
  const { run, pathOf } = await starter()
  const server = pathOf('store-server.ts')
  writeFileSync(server, readFileSync(server, 'utf8').replace(flaw, fix))
  expect((await run(testCommand, ...failingSeed)).stdout).toMatch(/^✓ held/)
})

test('the starter overwrites no file', async () => {
  const { run } = await starter()
  expect(await run(newCommand)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('already'),
  })
})
