// One small end-to-end test of each job in the README. The slow tests run the README's commands as they are printed.

import { spawn } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { freePorts } from '@quorate/cluster'
import { expect, onTestFinished, test } from 'vitest'
import { breakPace } from './testing/broken-pace.ts'
import { quorateIn, temporaryFolder } from './testing/command.ts'
import { firstOfFreePorts } from './testing/consecutive-ports.ts'

/** Returns a function that runs commands in one new folder. */
function inNewFolder(folder = temporaryFolder()) {
  return (line: string) => quorateIn(folder, ...line.split(' '))
}

const ending = (exitCode: number, text: string) => ({
  exitCode,
  stdout: expect.stringContaining(text),
})

test('the lab is built, and serves its page', async () => {
  // Only a checkout builds the lab, so this runs the sources.
  const launcher = join(import.meta.dirname, '../bin/quorate.js')
  const lab = spawn(process.execPath, [launcher, 'lab', '--no-open'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  onTestFinished(() => void lab.kill('SIGINT'))
  const lines = createInterface({ input: lab.stdout })[Symbol.asyncIterator]()
  const { value: address = '' } = await lines.next()
  expect(await (await fetch(address)).text()).toContain('consensus')
})

test('check finds the flaw of a new protocol', async () => {
  const quorate = inNewFolder()
  await quorate('new my-protocol')
  expect(await quorate('check ./my-protocol.ts')).toMatchObject(ending(1, '‘agreement’'))
})

test('incentives finds a mistake in the difficulty rule of a new chain', async () => {
  const folder = temporaryFolder()
  const quorate = inNewFolder(folder)
  await quorate('new my-chain --chain')
  const finding = breakPace(join(folder, 'my-chain.ts'))
  expect(await quorate('incentives ./my-chain.ts --threads 1')).toMatchObject(ending(1, finding))
})

test('compare places nodes near their clients', async () => {
  const line =
    'compare raft --place 3 --candidates Frankfurt,London,Madrid,Tokyo --clients-in London --clients 1'
  expect(await inNewFolder()(line)).toMatchObject(ending(0, 'Keep the leader in London.'))
})

test('test finds and shrinks the flaw of a new node', async () => {
  const quorate = inNewFolder()
  await quorate('new my-node --node js')
  const line = 'test -w g-set --bin my-node.mjs --node-count 3 --time-limit 10 --nemesis partition'
  expect(await quorate(line)).toMatchObject(ending(1, '→ 1 request, 1 fault'))
})

test('a cluster returns what was put', async () => {
  const quorate = inNewFolder()
  const port = await firstOfFreePorts(3)
  try {
    expect(await quorate(`up raft --nodes 3 --port ${port} --detach`)).toMatchObject({
      exitCode: 0,
    })
    await quorate('put greeting hello')
    expect(await quorate('get greeting')).toMatchObject(ending(0, 'hello'))
  } finally {
    await quorate('down')
  }
})

test('the Bitcoin node answers bitcoin-cli', async () => {
  const folder = temporaryFolder()
  const quorate = inNewFolder(folder)
  mkdirSync(join(folder, 'node'))
  const [rpcPort, port] = await freePorts(2)
  const node = `-regtest -datadir=node -rpcport=${rpcPort}`
  const running = quorate(`bitcoind ${node} -port=${port}`)
  try {
    expect(await quorate(`bitcoin-cli ${node} -rpcwait -getinfo`)).toMatchObject(
      ending(0, 'Chain: regtest'),
    )
  } finally {
    await quorate(`bitcoin-cli ${node} stop`)
    await running
  }
})
