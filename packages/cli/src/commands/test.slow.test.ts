import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { describe, expect, test } from 'vitest'
import { quorateIn, start, withoutProgress } from '../testing/command.ts'

/** A node that answers `init` and `topology`, and runs `handler` for every other message. */
function nodeWith(handler: string): string {
  return `let self, peers
const seen = new Set()
const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }))
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line)
  const reply = (fields) => send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...fields })
  if (body.type === 'init') { self = body.node_id; peers = body.node_ids; console.error('<i>ready\\x1b[2J'); return reply() }
  if (body.type === 'topology') return reply()
  ${handler}
})
`
}

/** It never sends a message again, so a partition loses it. */
const lossyBroadcast = nodeWith(`if (body.type === 'read') return reply({ messages: [...seen] })
  seen.add(body.message)
  if (body.type === 'broadcast') { reply(); for (const peer of peers) send(peer, { type: 'gossip', message: body.message }) }`)

function folderWith(files: { readonly [name: string]: string }): string {
  const folder = temporaryFolder()
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(folder, name), content, { mode: 0o755 })
  return folder
}

const testIn = (folder: string, words: string) => quorateIn(folder, 'test', ...words.split(' '))
const echo = '-w echo --node-count 1 --time-limit 0.3 --rate 20 --no-shrink'

test('a node that supports an operator’s requests gets each of them', async () => {
  const declaration = "console.error('[quorate] supports snapshot transfer members')\n"
  const node = nodeWith(`if (body.type === 'echo') {
      if (self === 'n0' && !seen.has('led')) { seen.add('led'); console.error('[quorate] leader 1') }
      return reply({ echo: body.echo })
    }
    if (body.type === 'lead') return console.error('[quorate] leader 2')
    console.error('[quorate] sometimes true ' + [self, 'gets', body.type, body.node ?? 'alone'].join(' '))
    if (body.type === 'transfer') send(body.node, { type: 'lead' })
    reply()`)
  const folder = folderWith({ 'node.js': declaration + node })
  const faults = '--fault snapshot:2@1s --fault transfer:1@2s --fault remove:2@3s+1s'
  const flags = `-w echo --bin node.js --node-count 3 --time-limit 6 --rate 20 ${faults} --json`
  const { verdict, sometimes } = JSON.parse((await testIn(folder, flags)).stdout)
  expect(verdict).toBe('held')
  expect(sometimes).toEqual({
    'n2 gets snapshot alone': true,
    'n0 gets transfer n1': true,
    'n1 gets remove_member n2': true,
    'n1 gets add_member n2': true,
  })
})

test('a failure is found by a sweep, shrunk, stored, and run again from its seed and from its plan', async () => {
  const folder = folderWith({ 'node.js': lossyBroadcast })
  const flags =
    '-w broadcast --bin node.js --node-count 2 --time-limit 2 --nemesis partition --json'
  const found = await testIn(folder, `${flags} --test-count 2 --seed 4`)
  const result = JSON.parse(found.stdout)
  expect([found.exitCode, withoutProgress(found.stderr)]).toEqual([1, ''])
  expect(result).toMatchObject({
    time: 'virtual',
    replayable: true,
    runs: [{ seed: 4 }, { seed: 5 }],
    shrunk: { requests: [{ f: 'broadcast' }], minimal: true },
  })
  expect(result.shrunk.faults).toHaveLength(1)
  expect(result.replay).toBe(
    `quorate test -w broadcast --bin node.js --nodes 2 --for 2s --faults partition --json --seed ${result.seed}`,
  )

  const latest = join(folder, 'store/latest')
  expect(readdirSync(latest)).toEqual([
    'history.jsonl',
    'node-logs',
    'report.html',
    'results.json',
    'shrunk.json',
  ])
  expect(readFileSync(join(latest, 'results.json'), 'utf8')).toBe(found.stdout)
  expect(readFileSync(join(latest, 'history.jsonl'), 'utf8').split('\n')).toHaveLength(
    2 * result.operations.invoked + 1,
  )
  const page = readFileSync(join(latest, 'report.html'), 'utf8')
  expect([
    page.includes('&lt;i&gt;ready'),
    page.includes('<i>ready'),
    page.includes('<svg'),
  ]).toEqual([true, false, true])

  const plan = JSON.parse(readFileSync(join(folder, 'store/latest/shrunk.json'), 'utf8'))
  const fromPlan = await testIn(folder, '--bin node.js --plan store/latest/shrunk.json')
  expect(fromPlan.stdout).toContain(result.shrunk.traceHash)
  expect(fromPlan.stdout).toMatch(/gossip from node \d to node \d is lost/)
  const fromSeed = await testIn(folder, `${flags} --seed ${result.seed} --no-shrink`)
  expect(JSON.parse(fromSeed.stdout).traceHash).toBe(result.traceHash)

  writeFileSync(join(folder, 'faults.json'), JSON.stringify({ ...plan, requests: [] }))
  const onlyFaults = await testIn(folder, '--bin node.js --plan faults.json --test-count 1')
  expect(onlyFaults.stdout).toContain('✓ held')
  expect(onlyFaults.stdout).toMatch(/Not tried: +other requests and faults/)
  const moved = await testIn(folder, '--bin node.js --plan store/latest/shrunk.json')
  expect(moved.stderr).toContain('earlier tests are in store/*/*/shrunk.json')
  expect((await testIn(folder, '-w echo --bin nod.js')).stderr).toContain('Did you mean node.js?')
})

test('any executable runs in real time, with its arguments, through kills and pauses', async () => {
  const folder = folderWith({
    'node.js': nodeWith('reply({ echo: body.echo })'),
    wrapper: `#!/bin/sh\n"${process.execPath}" "$1"\n`,
  })
  const { exitCode, stdout, stderr } = await testIn(
    folder,
    '-w echo --node-count 2 --time-limit 1 --rate 30 --fault pause:0@0s+200ms --fault kill:1@0s+1ms --json --bin wrapper node.js',
  )
  expect([exitCode, JSON.parse(stdout)]).toMatchObject([0, { time: 'real', replayable: false }])
  expect(stderr).toMatch(/^[^\n]*The test runs in real time\.\n$/)
  expect(
    readFileSync(join(folder, 'store/latest/node-logs/n1.log'), 'utf8').match(/ready/g),
  ).toHaveLength(2)
})

test('a program that escapes its adapter runs in real time', async () => {
  const folder = folderWith({
    'node.js': nodeWith(
      "require('node:child_process').execSync('true'); reply({ echo: body.echo })",
    ),
  })
  const { exitCode, stdout, stderr } = await testIn(folder, `${echo} --bin node.js`)
  expect([exitCode, stdout, stderr]).toEqual([
    0,
    expect.stringContaining('not replayable'),
    expect.stringMatching(/^n0 .* real time\.\n$/),
  ])
})

test('replay is not promised if a second run of the seed differs', async () => {
  const folder = temporaryFolder()
  const counter = JSON.stringify(join(folder, 'counter'))
  writeFileSync(
    join(folder, 'node.js'),
    nodeWith(
      `const fs = require('node:fs'); fs.appendFileSync(${counter}, 'x'); reply({ echo: fs.statSync(${counter}).size })`,
    ),
  )
  const { exitCode, stdout } = await testIn(
    folder,
    '-w echo --node-count 1 --time-limit 1 --bin node.js',
  )
  expect([
    exitCode,
    stdout.includes('a second run of this seed was different'),
    stdout.includes('shrunk'),
  ]).toEqual([1, true, false])
})

describe.for(['virtual', 'real'])('in %s time, one message names a node that', (time) => {
  for (const [name = '', handler = '', message = ''] of [
    ['hangs', '', 'node 0 has printed no message since a request at 0.'],
    ['exits', 'process.exit(3)', 'node 0 exited with code 3'],
    ['prints a log line', "console.log('hello')", 'node 0 printed a line that is not JSON: hello'],
    ['replies with the wrong type', "reply({ type: 'echo' })", 'node 0 sent a malformed reply'],
    // A flood is a rate, which in real time depends on the machine.
    ...(time === 'virtual'
      ? [['floods', 'for (let i = 0; i < 2e5; i++) send(self, {})', 'node 0 flooded']]
      : []),
    [
      'forgets in_reply_to',
      "send(src, { type: 'echo_ok' })",
      'ended with timeout: the node sent {"type":"echo_ok"}, but a reply needs "in_reply_to":1',
    ],
  ]) {
    test(name, longUnless(time === 'virtual' || ['hangs', 'exits'].includes(name)), async () => {
      const folder = folderWith({ 'node.js': nodeWith(`if (src !== self) { ${handler} }`) })
      const { exitCode, stdout } = await testIn(
        folder,
        `${echo} --bin node.js${time === 'real' ? ' --real-time' : ''}`,
      )
      expect([exitCode, stdout]).toEqual([1, expect.stringContaining(message)])
      expect(stdout).toContain('│ <i>ready')
      expect(stdout).not.toContain('\x1b')
    })
  }
})

test('a node that does not answer init is told what it may have forgotten', async () => {
  const folder = folderWith({
    'silent.js': 'process.stdin.resume()',
    'unfinished.js': "process.stdin.on('data', () => process.stdout.write('{}'))",
  })
  expect((await testIn(folder, `${echo} --bin silent.js`)).stdout).toContain(
    'node 0 did not answer init within 10 s. Does it read',
  )
  expect((await testIn(folder, `${echo} --bin unfinished.js`)).stdout).toContain(
    'It printed {} without a line break',
  )
})

test.for(['SIGINT', 'SIGKILL'] as const)(
  'after %s, not even the spinning child of a node is left',
  async (signal) => {
    const folder = temporaryFolder()
    const pidFile = join(folder, 'pid')
    // The node waits for `init`, because the command can register its process group only after starting it.
    writeFileSync(
      join(folder, 'node'),
      `#!/bin/sh\n(while :; do sleep 0.05; done) &\nread -r init\necho $! > ${pidFile}.new\nmv ${pidFile}.new ${pidFile}\nwait\n`,
      { mode: 0o755 },
    )
    const running = start(
      ['test', ...echo.split(' '), '--bin', './node'],
      { TMPDIR: folder },
      folder,
    )
    await expect.poll(() => existsSync(pidFile), { timeout: 60_000 }).toBe(true)
    const pid = Number(readFileSync(pidFile, 'utf8'))
    running.process.kill(signal)
    expect((await running.result).exitCode).toBe(signal === 'SIGINT' ? 130 : null)
    const isAlive = () => {
      try {
        return process.kill(pid, 0)
      } catch {
        return false
      }
    }
    await expect.poll(isAlive, { timeout: 60_000 }).toBe(false)
  },
)

test.for([
  ['--bin absent', 'there is no such file'],
  ['--bin node.js -w email', "there is no workload 'email'"],
  ['--bin node.js --concurrency 0n', "--concurrency is '0n'"],
  ['--bin node.js --node-count 0', "quorate: --node-count is '0'"],
  ['--bin node.js --budget 10', "--budget '10'"],
  ['--bin node.js --nemesis flood', "--nemesis has 'flood'"],
  ['--bin node.js --availability 2', "--availability is '2'"],
  ['--bin node.js -w echo --fault clock:1:+1s@0s --real-time', 'needs virtual time'],
  ['--bin node.js -w echo --store node.js', "cannot write to 'node.js'"],
  ['--bin node.js --plan node.js', 'node.js: '],
  ['--bin node.js --plan plan.json', "plan.json: the plan has no 'settings'"],
  ['--bin node.js --plan plan.json --rate 5', '--rate has no effect beside --plan'],
  ['--bin node.js --plan later.json', 'reads plans only up to "quorate.test-plan/2"'],
  ['--bin broken -w echo', 'cannot run'],
  ['--bin bad.ts -w echo', 'bad.ts:1'],
])('%s is refused in one line', async ([words = '', why = '']) => {
  const folder = folderWith({
    'node.js': lossyBroadcast,
    'plan.json': '{"schema":"quorate.test-plan/1"}',
    'later.json': '{"schema":"quorate.test-plan/3"}',
    'bad.ts': 'const answer: = 42\n',
    broken: '#!/no/such/interpreter\n',
  })
  const { exitCode, stdout, stderr } = await testIn(folder, words)
  expect([exitCode, stdout, stderr.match(/^quorate: .*$/gm)]).toEqual([
    2,
    '',
    [expect.stringContaining(why)],
  ])
})

test('a report numbers Maelstrom’s nodes as their ids do, also if those begin with n1', {
  tags: 'long',
}, async () => {
  const folder = folderWith({
    'node.js': nodeWith(`if (self === 'n5') throw new Error('of n5'); reply({ echo: body.echo })`),
  })
  const { stdout } = await testIn(folder, '-w echo --bin node.js --time-limit 5 --no-shrink --json')
  const { summary, lanes } = JSON.parse(stdout).explanation
  expect(summary).toContain('node 5 exited with code 1, after Error: of n5')
  expect(lanes).toContainEqual({ name: 'node 5', label: '5', role: 'node' })
})
