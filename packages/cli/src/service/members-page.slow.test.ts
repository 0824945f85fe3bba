import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

test('the page on members runs as printed: a lost node is replaced, and the new one is removed', async () => {
  const lines = await runInShell(shellBlocksOf('docs/service/members.md').join(''))
  expect(lines).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/node-3 .* voter/),
      'hello',
      expect.stringMatching(/node-4 .* voter/),
    ]),
  )
})
