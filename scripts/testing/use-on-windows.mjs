// Uses the installed package, and writes a line for each thing that it tries to results.txt.
// Usage: node use-on-windows.mjs TRACE_HASH ARGUMENTS_OF_THAT_RUN...

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { startRegtest } from 'quorate/bitcoin'
import { createReplica, freePorts, Supervisor } from 'quorate/cluster'

const launcher = 'node_modules/quorate/packages/cli/bin/quorate.js'
const [traceHash, ...scenario] = process.argv.slice(2)

function exited(words) {
  return spawnSync(process.execPath, [launcher, ...words], { encoding: 'utf8', timeout: 240_000 })
}

function quorate(...words) {
  const { status, stdout, stderr } = exited(words)
  assert.equal(status, 0, `quorate ${words.join(' ')}: ${stdout}${stderr}`)
  return stdout
}

const uses = {
  run() {
    assert.equal(process.platform, 'win32')
    assert.equal(JSON.parse(quorate(...scenario)).traceHash, traceHash)
  },

  compare() {
    writeFileSync('rtt.csv', 'from,to,rtt\r\na,b,10\r\na,c,20\r\nb,c,30\r\n')
    const words = [
      'raft',
      'multi-paxos',
      '--network',
      '.\\rtt.csv',
      '--nodes',
      '3',
      '--clients',
      '4',
    ]
    assert.match(quorate('compare', ...words), /verdict +held +held/)
  },

  check() {
    assert.match(quorate('check', 'raft', '--world', '1'), /held/)
    quorate('new', 'mine')
    assert.equal(exited(['check', '.\\mine.ts']).status, 1)
  },

  'lab --export'() {
    quorate('lab', '--export', 'site')
    assert.ok(existsSync('site/index.html'))
  },

  async store() {
    // Small checkpoints make the nodes replace and delete files while they run.
    const cluster = await Supervisor.start({
      protocol: 'raft',
      nodes: 3,
      checkpointBytes: 2_000,
      parameters: { snapshotEntries: 20 },
    })
    const client = cluster.connect({ timeoutMs: 60_000 })
    for (let i = 0; i < 100; i++) await client.put(`k${i}`, 'v'.repeat(100))
    await Promise.all(cluster.nodes.map((node) => cluster.kill(node)))
    await Promise.all(cluster.nodes.map((node) => cluster.startNode(node)))
    assert.equal((await client.list('k')).entries.length, 100)
    await client.close()
    await cluster.stop()

    const [port] = await freePorts(1)
    quorate('up', 'raft', '--nodes', '1', '--port', `${port}`, '--detach')
    assert.equal(exited(['up']).status, 2)
    quorate('put', 'greeting', 'hello', '--timeout', '60s')
    quorate('backup', 'store.backup')
    quorate('down')
    assert.match(readFileSync('quorate-data/node-0.log', 'utf8'), /"msg":"ending"/)
    quorate('up', '--detach')
    assert.equal(quorate('get', 'greeting', '--timeout', '60s').trim(), 'hello')
    quorate('down')
  },

  async replica() {
    const members = (await freePorts(1)).map((port) => `127.0.0.1:${port}`)
    const add = (state) => ++state.count
    for (const expected of [1, 2]) {
      const machine = { state: { count: 0 }, commands: { add } }
      const replica = await createReplica({ machine, members, self: 0, directory: 'counter' })
      await replica.ready()
      assert.equal(await replica.run.add(), expected)
      await replica.close()
    }
  },

  async bitcoin() {
    const regtest = await startRegtest()
    await regtest.mine(3)
    assert.equal(regtest.height, 3)
    await regtest.stop()

    const [rpcPort, port] = await freePorts(2)
    const flags = ['-regtest', '-datadir=.', `-rpcport=${rpcPort}`]
    const cli = (...words) => quorate('bitcoin-cli', ...flags, '-rpcwait', ...words).trim()
    for (const height of ['1', '2']) {
      quorate('bitcoind', ...flags, `-port=${port}`, '-daemon')
      cli('generatetodescriptor', '1', 'raw(51)')
      assert.equal(cli('getblockcount'), height)
      cli('stop')
      while (existsSync('regtest/lock') || existsSync('regtest/.cookie')) await sleep(100)
    }
  },

  test() {
    quorate('new', 'echo', '--node', 'js')
    const words = [
      'test',
      '-w',
      'echo',
      '--bin',
      'echo.mjs',
      '--node-count',
      '1',
      '--time-limit',
      '2',
    ]
    assert.match(quorate(...words), /held: .* in virtual time/)
    assert.match(quorate(...words, '--real-time'), /held/)
    const paused = exited([...words, '--real-time', '--nemesis', 'pause'])
    assert.match(paused.stderr, /needs SIGSTOP in real time, which Windows lacks/)
  },

  // The first seed has a power loss, and the second runs in a thread.
  'test a system'() {
    quorate('new', 'store', '--system')
    const flags = '--time-limit 5 --test-count 2 --threads 1'.split(' ')
    assert.match(quorate('test', '.\\store.system.ts', ...flags), /^✓ held.*power-loss/s)
  },
}

for (const [name, use] of Object.entries(uses)) {
  try {
    await use()
    appendFileSync('results.txt', `ok ${name}\n`)
  } catch (error) {
    appendFileSync('results.txt', `failed ${name}: ${JSON.stringify(error.stack)}\n`)
  }
}
// A use that failed may have left a server running.
process.exit(0)
