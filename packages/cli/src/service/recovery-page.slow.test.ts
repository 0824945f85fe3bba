import { expect, test } from 'vitest'
import { runInShell } from '../testing/page-shell.ts'
import { scriptOfSection } from './testing/page-section.ts'

test('the runbook runs as printed: a node is replaced, and the key survives a recovery and a restore', async () => {
  const lines = await runInShell(scriptOfSection('run/operate.md', 'Rehearse on one machine'))
  expect(lines).toContainEqual(expect.stringMatching(/node-3 .* voter/))
  expect(lines.filter((line) => line === 'hello')).toHaveLength(2)
  expect(lines).toContainEqual(expect.stringMatching(/^Writes after revision 2 are lost, if/))
})
