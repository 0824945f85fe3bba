import { expect, test } from 'vitest'
import { runInShell } from '../testing/page-shell.ts'

test.each(['multi-paxos', 'pbft', 'tendermint', 'hotstuff'])(
  '%s restarts from its data, and keeps serving with one node down',
  async (protocol) => {
    const lines = await runInShell(`npx quorate up ${protocol} --detach
npx quorate put greeting hello
npx quorate down
npx quorate up --detach --no-restart
kill -9 $(cat quorate-data/node-0.pid)
npx quorate get greeting`)
    expect(lines.at(-1)).toBe('hello')
  },
)
