import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

test('the page on the store runs as printed: a value survives a leader crash, and is restored from a backup', {
  tags: 'long',
}, async () => {
  const lines = await runInShell(`${shellBlocksOf('docs/run/store.md').join('')}
npx quorate backup store.backup
npx quorate down
npx quorate restore store.backup --data restored --nodes 1
npx quorate up --data restored --detach
npx quorate get greeting --data restored`)
  expect(lines.filter((line) => line === 'hello')).toHaveLength(2)
})

test('the README prints the same first steps', () => {
  const [steps = ''] = shellBlocksOf('docs/run/store.md')
  expect(shellBlocksOf('README.md')).toContain(steps.replace(/status\n$/, 'down\n'))
})

test('the section on TLS runs as printed, and the cluster still requires certificates after a restart', async () => {
  const lines = await runInShell(`${shellBlocksOf('docs/run/secure.md', 'TLS').join('')}
npx quorate up --detach
npx quorate get greeting
npx quorate get greeting --port $QUORATE_PORT --ca tls/ca.pem --timeout 1s || echo refused`)
  expect(lines.slice(-2)).toEqual(['hello', 'refused'])
})
