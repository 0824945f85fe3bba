/** One small end-to-end test of each job in the README. The tests of the pages run its commands as they are printed. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, type TestOptions, test } from 'vitest'
import { breakPace } from './broken-pace.ts'
import type { quorateIn, Result } from './command.ts'
import { firstOfFreePorts } from './consecutive-ports.ts'

/** Runs the command in a folder, from the bundle or from the sources. */
type Command = typeof quorateIn

/** Returns a function that runs commands in one new folder. */
function inNewFolder(command: Command, folder = temporaryFolder()) {
  return (line: string) => command(folder, ...line.split(' '))
}

function expectEnding({ exitCode, stdout, stderr }: Result, code: number, text: string): void {
  expect(exitCode, stdout + stderr).toBe(code)
  expect(stdout).toContain(text)
}

/**
 * The jobs that `npm test` runs.
 * @param systemTestOptions the options of the test of a system, which takes longer than the others together
 */
export function testFirstJobs(command: Command, systemTestOptions: TestOptions = {}): void {
  test('check finds the flaw of a new protocol', async () => {
    const quorate = inNewFolder(command)
    await quorate('new my-protocol')
    expectEnding(await quorate('check ./my-protocol.ts'), 1, '‘agreement’')
  })

  test('test finds the stale read of a new store', systemTestOptions, async () => {
    const quorate = inNewFolder(command)
    await quorate('new store --system')
    const line = 'test ./store.system.ts --seed 7 --runs 1 --for 10s --no-shrink'
    expectEnding(await quorate(line), 1, '‘replies are linearizable’')
  })

  test('a cluster returns what was put', async () => {
    const quorate = inNewFolder(command)
    const port = await firstOfFreePorts(3)
    try {
      expectEnding(await quorate(`up raft --nodes 3 --port ${port} --detach`), 0, 'raft')
      await quorate('put greeting hello')
      expectEnding(await quorate('get greeting'), 0, 'hello')
    } finally {
      await quorate('down')
    }
  })
}

export function testCurrency(command: Command): void {
  test('a new Bitcoin network includes a payment', async () => {
    const folder = temporaryFolder()
    const quorate = inNewFolder(command, folder)
    try {
      expectEnding(await quorate('up bitcoin --param targetSpacingSeconds=1 --detach'), 0, '--join')
      expectEnding(
        await command(folder, 'submit', 'alice pays bob 5', '--timeout', '2min'),
        0,
        'Included',
      )
    } finally {
      await quorate('down')
    }
  })
}

export function testDesignJobs(command: Command): void {
  test('an exercise fails its first stage', async () => {
    const quorate = inNewFolder(command)
    await quorate('new my-paxos --exercise paxos')
    expectEnding(await quorate('check ./my-paxos'), 1, 'stage 1')
  })

  test('incentives finds a mistake in the difficulty rule of a new chain', async () => {
    const folder = temporaryFolder()
    const quorate = inNewFolder(command, folder)
    await quorate('new my-chain --chain')
    const finding = breakPace(join(folder, 'my-chain.ts'))
    expectEnding(await quorate('incentives ./my-chain.ts --threads 1'), 1, finding)
  })

  test('compare places nodes near their clients', async () => {
    const line =
      'compare raft --place 3 --candidates Frankfurt,London,Madrid,Tokyo --clients-in London --clients 1'
    expectEnding(await inNewFolder(command)(line), 0, 'Keep the leader in London.')
  })
}

export function testOtherJobs(command: Command): void {
  test('test finds and shrinks the flaw of a new node', async () => {
    const quorate = inNewFolder(command)
    await quorate('new my-node --node js')
    const line =
      'test -w g-set --bin my-node.mjs --node-count 3 --time-limit 10 --nemesis partition'
    expectEnding(await quorate(line), 1, '→ 1 request, 1 fault')
  })

  test.for([
    ['linearizable', 'write', '1', 'read', '2'],
    ['transactions', 'txn', '[[:append 1 1]]', 'txn', '[[:r 1 [2]]]'],
  ])('%s rejects a read of a value that nobody wrote', async ([name, write, value, read, seen]) => {
    const folder = temporaryFolder()
    const operation = (f = '', text = '') =>
      ['invoke', 'ok'].map((type) => `{:process 0 :type :${type} :f :${f} :value ${text}}\n`)
    const events = [...operation(write, value), ...operation(read, seen)]
    writeFileSync(join(folder, 'history.edn'), events.join(''))
    expectEnding(await inNewFolder(command, folder)(`${name} history.edn`), 1, '×')
  })

  test('the Bitcoin node answers bitcoin-cli', async () => {
    const folder = temporaryFolder()
    const quorate = inNewFolder(command, folder)
    mkdirSync(join(folder, 'node'))
    const [rpcPort, port] = await freePorts(2)
    const node = `-regtest -datadir=node -rpcport=${rpcPort}`
    const running = quorate(`bitcoind ${node} -port=${port}`)
    try {
      expectEnding(await quorate(`bitcoin-cli ${node} -rpcwait -getinfo`), 0, 'Chain: regtest')
    } finally {
      await quorate(`bitcoin-cli ${node} stop`)
      await running
    }
  })
}
