import { expect, test } from 'vitest'
import { runInShell } from '../testing/page-shell.ts'

test('as the runbook says, a member that was announced can be promoted and removed', async () => {
  const lines = await runInShell(`npx quorate up raft --detach --no-restart
npx quorate put greeting hello
address=127.0.0.1:$((QUORATE_PORT + 3))
npx quorate members add $address
npx quorate node --protocol raft --data added --listen $address --join 127.0.0.1:$QUORATE_PORT &
until npx quorate members promote node-3; do sleep 1; done
npx quorate members | grep 'node-3 .* voter'
npx quorate members remove node-3
npx quorate get greeting`)
  expect(lines).toEqual(expect.arrayContaining([expect.stringMatching(/node-3 .* voter/), 'hello']))
})
