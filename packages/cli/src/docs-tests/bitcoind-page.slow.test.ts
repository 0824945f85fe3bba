import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

test('the Bitcoin node starts, answers and stops', async () => {
  const [rpcPort, port] = await freePorts(2)
  const blocks = shellBlocksOf('docs/test/bitcoin-wallet.md')
  const block = (blocks.find((one) => one.includes('quorate bitcoind')) ?? 'false')
    .replaceAll('-regtest', `-regtest -rpcport=${rpcPort}`)
    .replace('-daemon', `-daemon -port=${port}`)
  const lines = await runInShell(`${block}while test -f node/regtest/.cookie; do sleep 0.1; done`)
  expect(lines.join('\n')).toMatch(/Chain: regtest.*stopping/s)
})
