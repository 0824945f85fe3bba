// Tries the README's uses of the installed package, and some others. Our tests run it under Wine, and GitHub's workflow
// on macOS and Windows. It writes a line for each use to results.txt, and exits with 1 if any use has failed.
// Usage, in a project that has the package: node use-on-any-system.mjs TRACE_HASH_ON_LINUX ARGUMENTS_OF_THAT_RUN...

import assert from 'node:assert/strict'
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { createServer } from 'node:net'
import { sep } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { startRegtest } from 'quorate/bitcoin'
import { createReplica, Supervisor } from 'quorate/cluster'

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

/** Our other tests take lower ports, and outgoing connections take higher ones. */
let nextPort = 32_000

/** Consecutive ports on which nothing listens. */
async function freePorts(count) {
  const ports = []
  while (ports.length < count) {
    const server = createServer()
    try {
      await once(server.listen(nextPort, '127.0.0.1'), 'listening')
      await once(server.close(), 'close')
      ports.push(nextPort)
    } catch (error) {
      if (error.code !== 'EADDRINUSE') throw error
      ports.length = 0
    }
    nextPort += 1
  }
  return ports
}

const uses = {
  run() {
    assert.equal(JSON.parse(quorate(...scenario)).traceHash, traceHash)
  },

  compare() {
    writeFileSync('rtt.csv', 'from,to,rtt\r\na,b,10\r\na,c,20\r\nb,c,30\r\n')
    const words = [
      'raft',
      'multi-paxos',
      '--network',
      `.${sep}rtt.csv`,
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
    assert.equal(exited(['check', `.${sep}mine.ts`]).status, 1)
  },

  async lab() {
    quorate('lab', '--export', 'site')
    assert.ok(existsSync('site/index.html'))

    const server = spawn(process.execPath, [launcher, 'lab', '--no-open'])
    try {
      const { value: url } = await createInterface(server.stdout)[Symbol.asyncIterator]().next()
      // `fetch` cannot connect under Wine 8.
      const [response] = await once(get(url), 'response')
      assert.match(await text(response), /<title>.*Quorate/)
    } finally {
      server.kill()
    }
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
  },

  async up() {
    const [port] = await freePorts(3)
    const patiently = (...words) => quorate(...words, '--timeout', '60s').trim()
    quorate('up', 'raft', '--nodes', '3', '--port', `${port}`, '--detach')
    try {
      assert.equal(exited(['up']).status, 2)
      patiently('put', 'greeting', 'hello')
      const leader = patiently('status', '--leader')
      process.kill(Number(readFileSync(`quorate-data/${leader}.pid`, 'utf8')), 'SIGKILL')
      assert.equal(patiently('get', 'greeting'), 'hello')
      quorate('backup', 'store.backup')
      quorate('down')
      const survivor = leader === 'node-0' ? 'node-1' : 'node-0'
      assert.match(readFileSync(`quorate-data/${survivor}.log`, 'utf8'), /"msg":"ending"/)
      quorate('up', '--detach')
      assert.equal(patiently('get', 'greeting'), 'hello')
      quorate('down')
    } catch (error) {
      exited(['down'])
      throw error
    }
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
    assert.match(quorate(...words), /held: .* in virtual time/s)
    assert.match(quorate(...words, '--real-time'), /held/)
    if (process.platform !== 'win32') return
    const paused = exited([...words, '--real-time', '--nemesis', 'pause'])
    assert.match(paused.stderr, /needs SIGSTOP in real time, which Windows lacks/)
  },

  // The first seed has a power loss, and the second runs in a thread.
  'test a system'() {
    quorate('new', 'store', '--system')
    const flags = '--time-limit 5 --test-count 2 --threads 1'.split(' ')
    assert.match(
      quorate('test', `.${sep}store.system.ts`, ...flags),
      /^✓ held.*Faults: +server: [^;]*power\s+losses/s,
    )
  },
}

/** These would double the time of the test under Wine, so they run only on real systems. */
const slowUses = {
  'start a currency'() {
    const coins = (...words) => quorate(...words, '--data', 'coins')
    coins('up', 'bitcoin', '--param', 'targetSpacingSeconds=1', '--detach')
    try {
      assert.match(coins('submit', 'alice pays bob 5', '--timeout', '2min'), /Included/)
      assert.ok(Number(coins('get', 'bob')) > 0)
    } finally {
      coins('down')
    }
  },

  'compare as npm start does'() {
    assert.match(quorate('compare'), /^Four ways .*Nakamoto consensus/s)
  },

  // docs/test/node-server.md names the seed that fails. The earlier seeds hold, and would only take time.
  'find the bug of the system'() {
    const flags = '--seed 9 --runs 1 --no-shrink'.split(' ')
    const { status, stdout, stderr } = exited(['test', './store.system.ts', ...flags])
    assert.match(stdout + stderr, /^× violated: .*replies are linearizable/)
    assert.equal(status, 1)
  },
}

const isWine = process.env.WINEPREFIX !== undefined
for (const [name, use] of Object.entries(isWine ? uses : { ...uses, ...slowUses })) {
  try {
    await use()
    appendFileSync('results.txt', `ok ${name}\n`)
  } catch (error) {
    appendFileSync('results.txt', `failed ${name}: ${JSON.stringify(error.stack)}\n`)
    process.exitCode = 1
  }
}
// A use that failed may have left a server running.
process.exit()
