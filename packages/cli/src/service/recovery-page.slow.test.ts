import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

test('the runbook runs as printed: the key survives a recovery and a restore', async () => {
  const lines = await runInShell(shellBlocksOf('docs/service/recovery.md').join(''))
  expect(lines.filter((line) => line === 'hello')).toHaveLength(2)
  expect(lines).toContainEqual(expect.stringMatching(/^Writes after revision 2 are lost, if/))
})
