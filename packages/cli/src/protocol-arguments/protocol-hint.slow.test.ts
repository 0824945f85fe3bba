import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

/** Most of these are empty, since no command may load a file that it was not given. */
const files = {
  'mine.ts': '',
  'My_Lock.mjs': '',
  'ghost.ts': '',
  'my-raft/stages.ts': '',
  'store.system.ts': '',
  'billing/billing.system.ts': '',
  'queue.mjs': 'export default { roles: {} }',
  'outage.yaml': 'protocol: mine\nnodes: 3\n',
}

const mine = 'To use your file, write ./mine.ts'
const coin =
  'To use the example coin, run quorate new coin --example coin, and then write ./coin.ts'
const commands = ['run', 'check', 'sweep', 'compare', 'incentives', 'up', 'chaos', 'lab', 'list']

test.for([
  ...[...commands, 'node --protocol', 'run flp --protocol'].map((words) => [`${words} mine`, mine]),
  ['run outage.yaml', `outage.yaml: unknown protocol 'mine'. ${mine} (line 1)`],
  ['sweep raft --vary protocol=raft,mine', mine],
  ['run ./mine', mine],
  ['sweep ./mine', mine],
  ['check ./mine', mine],
  ['run mine+lost-vote', `${mine}+lost-vote`],
  ['run My_Lock', 'write ./My_Lock.mjs'],
  ['run ghost', 'write ./ghost.ts'],
  ['run my-raft', 'write ./my-raft/stages.ts'],
  ['run ./my-raft', 'write ./my-raft/stages.ts'],
  ['run outage', 'To simulate your scenario, write quorate run ./outage.yaml'],
  ['check store', 'To test your system, write quorate test ./store.system.ts'],
  ['test store', 'To test your system, write quorate test ./store.system.ts'],
  ['test billing', 'write quorate test ./billing/billing.system.ts'],
  ['check billing', 'write quorate test ./billing/billing.system.ts'],
  ['check ./queue.mjs', 'describes a system. To test it, write quorate test ./queue.mjs'],
  ['test raft', 'To check the built-in protocol, write quorate check raft'],
  ['test ./store.sytem.ts', '(Did you mean store.system.ts?)'],
  ['check ./mime.ts', '(Did you mean mine.ts?)'],
  ...['linearizable', 'transactions', 'replay'].map((name) => [
    `${name} outgae.yaml`,
    '(Did you mean outage.yaml?)',
  ]),
  ['restore outgae.yaml', '(Did you mean outage.yaml?)'],
  ['run outgae.yaml', '(Did you mean outage.yaml?)'],
  ['transactions outage.yaml --consistency-models read-commited', '(Did you mean read-committed?)'],
  [
    'test -w txn-list-append --bin mine.ts --consistency-models read-commited',
    '(Did you mean read-committed?)',
  ],
  ['chaos coin', `unknown protocol 'coin'. ${coin}`],
  ['compare bitcoin', 'The built-in protocol for bitcoin is nakamoto. To use the example bitcoin'],
  ['run ethereum', 'The built-in protocol for ethereum is gasper.'],
  ['check coins', `Did you mean coin? ${coin}`],
  ['list rafft', '(Did you mean raft?)'],
  ['list falts', '(Did you mean faults?)'],
  ['new my-chain --example bitcion', '(Did you mean bitcoin?)'],
])('quorate %s is refused with a hint', async ([words = '', hint = '']) => {
  const folder = temporaryFolder()
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  const { exitCode, stdout, stderr } = await quorateIn(folder, ...words.split(' '))
  expect(stderr).toContain(hint)
  expect(stderr).toMatch(/^quorate: .*\n$/)
  expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
})
