import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

test('the runbook runs as printed: a node is replaced, and the key survives a recovery and a restore', async () => {
  const lines = await runInShell(
    shellBlocksOf('docs/run/operate.md', 'Rehearse on one machine').join(''),
  )
  expect(lines).toContainEqual(expect.stringMatching(/node-3 .* voter/))
  expect(lines.filter((line) => line === 'hello')).toHaveLength(2)
  expect(lines).toContainEqual(expect.stringMatching(/^Writes after revision 2 are lost, if/))
})
