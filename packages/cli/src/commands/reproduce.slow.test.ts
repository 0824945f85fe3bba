import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorate, quorateJson } from '../testing/command.ts'

test('quorate reproduce compares published and measured figures, and writes a page with plots', async () => {
  const file = join(temporaryFolder(), 'reproduction.html')
  const { exitCode, stdout } = await quorate(
    'reproduce',
    'raft-elections',
    '--quick',
    '--html',
    file,
  )
  expect(exitCode).toBe(0)
  expect(stdout).toMatch(/theirs +ours +tolerance\n/)
  expect(stdout).toMatch(/✓ 150 to 155 ms, median, ms +287 +\d/)
  // A known difference is explained, and is not a failure.
  expect(stdout).toMatch(/≠ 150 to 200 ms, worst, ms +513/)
  expect(stdout).toMatch(
    /\n\d+ of 2 published figures agree, 1 differs for a known reason, 0 differ; /,
  )
  const page = readFileSync(file, 'utf8')
  expect(page.match(/<svg /g)).toHaveLength(1)
  expect(page).not.toContain('NaN')
})

test('quorate reproduce --json prints one document, the same every time', async () => {
  const once = await quorateJson('reproduce', 'message-delays', '--quick')
  expect(once.schema).toBe('quorate.reproduce/1')
  const [{ rows }] = once.results
  expect(rows.every(({ agrees }: { agrees: boolean }) => agrees)).toBe(true)
  expect(rows.find(({ name }: { name: string }) => name === 'pbft')).toMatchObject({
    theirs: 3,
    ours: 3,
  })
  const again = await quorateJson('reproduce', 'message-delays', '--quick')
  expect(again.results).toEqual(once.results)
})

test('an unknown result gets a one-line error', async () => {
  const { exitCode, stderr } = await quorate('reproduce', 'perpetual-motion')
  expect(exitCode).toBe(2)
  expect(stderr).toMatch(/^quorate: unknown result 'perpetual-motion': the results are .*\n$/)
})

test('figures can be exported as CSV', async () => {
  const { exitCode, stdout } = await quorate('reproduce', 'message-delays', '--quick', '--csv')
  expect(exitCode).toBe(0)
  const [head, ...rows] = stdout.trimEnd().split('\n')
  expect(head).toBe('result,figure,theirs,ours,standardError,runs,tolerance,agrees,finding')
  expect(rows).toContain('message-delays,raft,2,2,,1,0.1 of a delay,true,')
})
