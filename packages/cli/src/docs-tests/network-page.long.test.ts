import { expect, test } from 'vitest'
import { runInShell, shellBlocksOf } from '../testing/page-shell.ts'

test('the guide to the Bitcoin network runs as printed, and one of the two payments is undone', async () => {
  const untilUndone = `for attempt in $(seq 120); do
  if npx quorate status | grep -A1 'Undone payments'; then break; fi
  sleep 1
done
`
  const script = shellBlocksOf('docs/learn/bitcoin-network.md')
    .join('')
    .replace('targetSpacingSeconds=5', 'targetSpacingSeconds=1')
    // Alone, alice sometimes needs longer for a block than the default timeout.
    .replaceAll('quorate submit', 'quorate submit --timeout 5min')
    .replace('npx quorate down', (down) => untilUndone + down)
  expect((await runInShell(script)).join('\n')).toMatch(
    /no value.*Included.*Payment [\da-f]{64} has \d+ confirmation.*\nbob\t\d.*has forked.*Undone payments:\n {2}alice pays (bob|carol) 40.*has stopped/s,
  )
})
