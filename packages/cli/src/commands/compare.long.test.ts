import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const root = fileURLToPath(new URL('../../../../', import.meta.url))

test('the manual’s commands run with its files', async () => {
  const page = readFileSync(join(root, 'docs/design/compare.md'), 'utf8')
  const folder = temporaryFolder()
  for (const copy of ['docs/round-trips.csv', 'round-trips.csv'])
    cpSync(join(root, 'docs/round-trips.csv'), join(folder, copy))
  writeFileSync(join(folder, 'deployment.yaml'), /```yaml\n([^`]+)```/.exec(page)?.[1] ?? '')
  const commands = [...page.matchAll(/^npx quorate (.*)$/gm)].map(([, command = '']) => command)
  expect(commands).toHaveLength(5)
  // printed-commands.long.test.ts runs the first command, and compare.slow.test.ts runs the second.
  for (const command of commands.slice(2)) {
    const words = (command.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''))
    expect((await quorateIn(folder, ...words)).exitCode, command).toBe(0)
  }
})
