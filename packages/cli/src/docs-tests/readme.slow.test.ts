import { readFileSync } from 'node:fs'
import { freePorts } from '@quorate/cluster'
import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

// The README's blocks whose commands depend on each other. Those of the store are in service-pages.slow.test.ts.

function blockWith(text: string): string {
  return shellBlocksOf('README.md').find((block) => block.includes(text)) ?? 'false'
}

test('the test of a new node finds and shrinks the failure that the README shows', async () => {
  const readme = readFileSync(new URL('../../../../README.md', import.meta.url), 'utf8')
  const [, excerpt = 'missing'] =
    /npx quorate test .*\n```\s+```text\n([^`]+)```/.exec(readme) ?? []
  const printed = await runInShell(`set +e\n${blockWith('quorate test')}echo "exit code $?"`)
  expect(printed.at(-1)).toBe('exit code 1')
  for (const part of excerpt.split(/^\.\.\.\n/m)) expect(printed.join('\n')).toContain(part)
})

test('the Bitcoin node starts, answers and stops', async () => {
  const [rpcPort, port] = await freePorts(2)
  const block = blockWith('quorate bitcoind')
    .replaceAll('-regtest', `-regtest -rpcport=${rpcPort}`)
    .replace('-daemon', `-daemon -port=${port}`)
  const lines = await runInShell(`${block}while test -f node/regtest/.cookie; do sleep 0.1; done`)
  expect(lines.join('\n')).toMatch(/Chain: regtest.*stopping/s)
})
