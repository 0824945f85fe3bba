import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  hasOrder,
  parsedValue,
  printedOperations,
  type WordModel,
} from '@quorate/engines/output/testing/printed-evidence'
import { expect, test } from 'vitest'
import { quorateIn, shrinkToEnd, temporaryFolder } from '../testing/command.ts'

const page = readFileSync(new URL('../../../../docs/test/node-server.md', import.meta.url), 'utf8')
const blocksOf = (language: string) =>
  Array.from(
    page.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms')),
    ([, code = '']) => code,
  )

const [newCommand = '', testCommand = ''] = blocksOf('sh')
const [report = ''] = blocksOf('text')
const [flaw = '', fix = ''] = blocksOf('ts')
/** The earlier seeds hold, and would only take time. */
const failingSeed = ['--seed', /seed\s(\d+)\sfound\sit/.exec(page)?.[1] ?? '', '--runs', '1']

async function starter() {
  const folder = temporaryFolder()
  const run = (command: string, ...more: string[]) =>
    quorateIn(folder, ...command.trim().split(' ').slice(2), ...more)
  await run(newCommand)
  return { run, pathOf: (name: string) => join(folder, name) }
}

test('the page shows the starter’s file, whose test finds and shrinks the flaw', async () => {
  const { run, pathOf } = await starter()
  const system = readFileSync(pathOf('store.system.ts'), 'utf8')
  for (const block of blocksOf('ts').slice(2, 6)) expect(system).toContain(block)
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

test('that seed holds after the fix', async () => {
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
