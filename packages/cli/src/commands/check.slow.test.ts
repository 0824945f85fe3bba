import { once } from 'node:events'
import { readdirSync, readFileSync, watch, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import {
  prose,
  quorate,
  quorateIn,
  quorateJson,
  start,
  withoutProgress,
} from '../testing/command.ts'

describe('quorate check', () => {
  test('explores the worlds of a protocol, and reports their sizes', async () => {
    const document = await quorateJson('check', 'ben-or', '--steps', '0')
    expect(Object.keys(document)[0]).toBe('schema')
    expect(document).toMatchObject({
      schema: 'quorate.check/2',
      subject: 'ben-or',
      verdict: 'held',
      complete: true,
    })
    expect(document.worlds.length).toBeGreaterThan(1)
    const sum = document.worlds.reduce(
      (total: number, world: { uniqueStates: number }) => total + world.uniqueStates,
      0,
    )
    expect(document.uniqueStates).toBe(sum)
    expect(document.generatedStates).toBeGreaterThan(sum)
    expect(document.properties).toContainEqual({
      name: 'agreement',
      kind: 'safety',
      held: true,
      status: 'held',
      bounds: expect.stringMatching(/^3 nodes, with up to \d proposals/),
      examined: { count: expect.any(Number), text: expect.stringMatching(/\d states$/) },
    })
    for (const name of ['depth', 'seconds', 'statesPerSecond']) {
      expect(document[name]).toBeGreaterThan(0)
    }
  })

  test('goes on with a deep search, and reports what it has reached', {
    tags: 'long',
  }, async () => {
    const words = ['check', 'ben-or', '--steps', '50000']
    const { exitCode, stdout } = await quorate(...words, '--details')
    expect(exitCode).toBe(0)
    expect(stdout).toMatch(/\nDeep search.*\nEvidence/s)
    const { deepSearch, evidence } = await quorateJson(...words)
    expect(deepSearch.steps).toBeGreaterThan(45_000)
    expect(evidence).toContainEqual({ name: 'a decision', reached: true })
  })

  test('accepts former names in flags, and shows only today’s names', async () => {
    const released = ['raft+retry-run-again', 'a request asked twice', 'committed entries last']
    const displayed = ['raft+retry-applied-twice', 'a retried request', 'state-machine safety']
    const words = ([bug = '', world = '', property = '']: string[]) => [
      'check',
      bug,
      '--world',
      world,
      '--property',
      property,
    ]
    const { stdout } = await quorate(...words(released), '--details')
    for (const name of displayed) expect(stdout).toContain(name.replace('raft+', ''))
    for (const name of released) expect(stdout).not.toContain(name.replace('raft+', ''))
    const { subject, worlds, properties } = await quorateJson(...words(released))
    expect([subject, worlds[0].name, properties[0].name]).toEqual(displayed)
  })

  test('explores a custom world defined by flags', async () => {
    const { exitCode, stdout, stderr } = await quorate(
      'check',
      'raft',
      '--timeouts',
      'election=1',
      '--details',
    )
    expect([exitCode, withoutProgress(stderr)]).toEqual([0, ''])
    expect(stdout).toMatch(
      /^✓ held: Raft broke none of 13 checked properties, but no search tried crashes,/,
    )
    expect(stdout).toContain('3 nodes, with up to 1 election timeout, where no other timeout fires')
    expect(stdout).toContain('667 states in up to 11 events')
  })

  test('reports what a verdict of held does not cover', async () => {
    const flags = ['check', 'raft', '--timeouts', 'election=1', '--write', 'a@0']
    const { stdout } = await quorate(...flags, '--details')
    expect(stdout).toContain(
      'Not covered by the exhaustive search\n- more nodes, requests or faults\n',
    )
    const { leftOut } = await quorateJson(
      ...flags,
      '--read',
      '0',
      '--crashes',
      '1',
      '--at-most',
      'commitIndex=0',
    )
    expect(stdout).toContain('- the commands read, configure, transfer and addressBook\n')
    expect(stdout).toContain('- crashes\n')
    expect(leftOut).toContain('the commands configure, transfer, addressBook and lease read')
    expect(leftOut).toContain('a crash before a write reaches the disk')
    expect(leftOut).toContainEqual(expect.stringMatching(/^the messages .*installSnapshot/))
  })

  test('accepts any command in the protocol’s schema, and names the bad field of an invalid one', async () => {
    const flags = ['check', 'raft', '--nodes', '2', '--timeouts', 'election=1', '--command']
    const { verdict, leftOut } = await quorateJson(...flags, '{kind: transfer, to: 1}@0')
    expect(verdict).toBe('held')
    expect(leftOut.join()).not.toContain('timeoutNow')
    const wrong = await quorate(...flags, '{kind: transfer, too: 1}')
    expect(wrong.exitCode).toBe(2)
    expect(wrong.stderr).toContain("--command has the unknown field 'too'")
  })

  test('skips a world whose opening the protocol does not follow, and samples a large one', {
    tags: 'long',
  }, async () => {
    const folder = temporaryFolder()
    await quorateIn(folder, 'new', 'edited')
    const file = join(folder, 'edited.ts')
    const worlds = `worlds: [
      { name: 'stale', nodes: 2, opening: [{ deliver: [0, 1] }] },
      { name: 'plain', nodes: 2, commands: [{ propose: 'a' }] },
      { name: 'big', nodes: 3, commands: [{ propose: 'a' }], large: true },
    ],`
    writeFileSync(file, readFileSync(file, 'utf8').replace('defineProtocol({', `$& ${worlds}`))
    const { exitCode, stdout } = await quorate('check', file, '--steps', '0', '--details')
    expect(exitCode).toBe(0)
    expect(prose(stdout)).toContain('1 configuration too large to explore; 1 skipped configuration')
    expect(stdout).toContain('- the skipped world ‘stale’')
    expect(await quorateJson('check', file, '--steps', '0')).toMatchObject({
      complete: false,
      skipped: [{ name: 'stale', because: expect.stringContaining('no message from node 0') }],
      worlds: [
        { name: 'plain', verdict: 'held' },
        { name: 'big', sampled: true },
      ],
    })
    expect(await quorateJson('check', file, '--world', 'big')).toMatchObject({ complete: true })
    expect(await quorate('check', file, '--world', 'stale')).toMatchObject({ exitCode: 2 })
  })

  test.each([
    ['skipped', 2, "{ name: 'stale', nodes: 2, opening: [{ deliver: [0, 1] }] }"],
    ['sampled', 3, "{ name: 'big', nodes: 3, commands: [{ propose: 'a' }], large: true }"],
  ])('does not report held if every world is %s', async (_, expected, world) => {
    const folder = temporaryFolder()
    await quorateIn(folder, 'new', 'edited')
    const file = join(folder, 'edited.ts')
    const text = readFileSync(file, 'utf8')
    writeFileSync(file, text.replace('defineProtocol({', `$& worlds: [${world}],`))
    const { exitCode, stdout } = await quorate('check', file, '--steps', '0')
    expect(exitCode).toBe(expected)
    expect(stdout).not.toContain('held')
  })

  test('shows a shortest path to a violation, and exits with code 1', async () => {
    const bug = ['check', 'raft+two-votes-in-a-term', '--timeouts', 'election=2']
    const { exitCode, stdout } = await quorate(...bug)
    expect(exitCode).toBe(1)
    expect(stdout.split('\n').slice(0, 5)).toEqual([
      '× violated: Raft with two-votes-in-a-term breaks the property ‘election safety’: nodes 0 and 1 both lead term 1.',
      '',
      'States that contradict it',
      '  node 0: currentTerm 1, role leader',
      '  node 1: currentTerm 1, role leader',
    ])
    expect(stdout).toContain(`\nRepeat it: quorate ${bug.join(' ')}\n`)
    expect(stdout).toContain('Found in the world ‘as asked’')
    const document = await quorateJson(...bug)
    expect(document.worlds[0].counterexample).toMatchObject({
      property: 'election safety',
      nodes: [0, 1],
    })
    expect(document.worlds[0].counterexample.steps).toHaveLength(10)
    expect(stdout).toContain(`× violated: ${document.explanation.summary}\n`)
    expect(document.properties).toContainEqual(
      expect.objectContaining({ name: 'election safety', held: false, steps: 10 }),
    )
  })

  test('is inconclusive if a bound stops the search early', async () => {
    const cut = await quorateJson('check', 'raft', '--timeouts', 'election=1', '--depth', '5')
    expect(cut).toMatchObject({ verdict: 'inconclusive', complete: false, depth: 5 })
    expect(cut.because).toContain('(limit: 5 events in a row)')
    const { exitCode } = await quorate('check', 'raft', '--timeouts', 'election=1', '--depth', '5')
    expect(exitCode).toBe(3)
  })

  test('reads a world from a file', async () => {
    const file = join(temporaryFolder(), 'world.yaml')
    writeFileSync(file, 'name: one proposer\nnodes: 3\ncommands: [{ propose: a, node: 0 }]\n')
    const document = await quorateJson('check', 'paxos', '--world', file)
    expect(document.worlds[0]).toMatchObject({ name: 'one proposer', uniqueStates: 503 })
  })

  test.for([
    [['paxos-register', '--param', 'clients=2'], 16_668],
    [['abd-register'], 544],
    [['single-copy-register'], 93],
    [['two-phase-commit', '--param', 'managers=3'], 288],
    [['two-phase-commit', '--param', 'managers=5'], 8_832],
  ] as const)('%s: the state count matches the published one', async ([model, states]) => {
    const document = await quorateJson('check', '--model', ...model)
    expect(document).toMatchObject({ verdict: 'held', complete: true, uniqueStates: states })
    expect(document.worlds[0].expectedStates).toBe(states)
    expect(document.properties.length).toBeGreaterThan(0)
  })

  test('only parameters and bounds of a model can be chosen', async () => {
    const model = ['check', '--model', 'paxos-register']
    for (const flags of [['--nodes', '5'], ['--crashes', '1'], ['--liveness'], ['--worlds']]) {
      const { exitCode, stdout, stderr } = await quorate(...model, ...flags)
      expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
      expect(stderr).toContain(`quorate: ${flags[0]}: of a --model, only its --param can be chosen`)
    }
    const document = await quorateJson(...model, '--depth', '5')
    expect(document).toMatchObject({ verdict: 'inconclusive', complete: false, depth: 5 })
    const ended = await quorateJson(...model, '--search', 'depth-first', '--depth', '5')
    expect(ended.uniqueStates).toBe(document.uniqueStates)
  })

  test('counts orbits where nodes are interchangeable', async () => {
    const model = ['check', '--model', 'two-phase-commit', '--param', 'managers=5']
    const document = await quorateJson(...model, '--symmetry')
    expect(document).toMatchObject({ verdict: 'held', complete: true, uniqueStates: 314 })
    expect(document.worlds[0].symmetry).toEqual({ group: 120 })
  })

  test('a multi-threaded depth-first search finds the same number of states', async () => {
    const election = ['check', 'raft', '--timeouts', 'election=1', '--search', 'depth-first']
    const document = await quorateJson(...election, '--threads', '2')
    expect(document).toMatchObject({ verdict: 'held', complete: true, uniqueStates: 667 })
    expect(document.worlds[0].certainty).toMatchObject({ kind: 'hashed', bits: 64 })
  })

  test('reports when a search proves nothing', async () => {
    for (const search of ['bitstate', 'deep --steps 50000']) {
      const args = ['check', 'raft', '--timeouts', 'election=1', '--search', ...search.split(' ')]
      const { exitCode, stdout } = await quorate(...args)
      expect(exitCode).toBe(3)
      expect(stdout).toMatch(/which\s+proves\s+nothing/)
    }
    const bug = ['check', 'raft+two-votes-in-a-term', '--timeouts', 'election=2']
    const found = await quorateJson(...bug, '--search', 'deep', '--seed', '3')
    expect(found.worlds[0]).toMatchObject({ verdict: 'violated', certainty: { kind: 'sampled' } })
  })

  test('checks liveness', async () => {
    const document = await quorateJson('check', 'paxos', '--world', '1', '--liveness')
    expect(document.properties).toContainEqual(
      expect.objectContaining({ name: 'termination', kind: 'liveness', held: true }),
    )
    expect(document.worlds[0].liveness.assumption).toContain(
      'livelock and starvation are not excluded',
    )
  })

  test('does not call a goal unreachable if liveness was not decided', async () => {
    const asked = ['check', 'paxos', '--propose', 'a@0', '--propose', 'b@1', '--liveness']
    const { exitCode, stdout } = await quorate(...asked, '--states', '2000', '--details')
    expect(exitCode).toBe(3)
    expect(stdout).toMatch(/… termination +not decided/)
    expect(stdout).toMatch(/✓ agreement +in all visited states/)
    const document = await quorateJson(...asked, '--states', '2000')
    const name = 'termination'
    const undecided = {
      name,
      kind: 'liveness',
      held: false,
      undecided: true,
      status: 'inconclusive',
    }
    expect(document.properties).toContainEqual(undecided)
  })

  test('shows an unreachable goal as a path and a cycle, which quorate replay draws', async () => {
    const file = join(temporaryFolder(), 'lasso.json')
    const { exitCode, stdout } = await quorate(
      'check',
      'raft+next-index-not-lowered',
      '--trace',
      file,
    )
    expect(exitCode).toBe(1)
    const [answer = ''] = stdout.split('\n')
    expect(answer).toContain('‘progress’: within the bounds the same 2 events can repeat forever')
    expect(stdout).toMatch(/\nWho waits for what\n.*\nAt the end\n/s)
    expect(stdout).toContain('A fair run has no further faults')
    const replayed = await quorate('replay', file)
    expect(replayed.exitCode).toBe(1)
    expect(stdout.startsWith(replayed.stdout)).toBe(true)
    expect(replayed.stdout).toMatch(
      /\n +17 .*appendEntries.*\n(?: .*\n)*?.*the steps from here on repeat/,
    )
    // Steps that do not lead back to the same state are refused.
    const found = JSON.parse(readFileSync(file, 'utf8'))
    writeFileSync(file, JSON.stringify({ ...found, lasso: 15 }))
    expect(await quorate('replay', file)).toMatchObject({ exitCode: 2 })
  })

  test('reports a file that cannot be written before it explores, and leaves nothing behind', async () => {
    const folder = temporaryFolder()
    const bug = ['check', 'raft+two-votes-in-a-term', '--timeouts', 'election=2']
    const files = ['--trace', join(folder, 'trace.json'), '--html', join(folder, 'no', 'a.html')]
    const { exitCode, stdout, stderr } = await quorate(...bug, ...files)
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
    expect(stderr).toMatch(/^quorate: cannot write '.*a\.html': there is no such file or folder\n$/)
    expect(readdirSync(folder)).toEqual([])
  })

  test('writes a counterexample for quorate replay, and as pictures', async () => {
    const folder = temporaryFolder()
    const files = ['trace.json', 'steps.svg', 'steps.html'].map((name) => join(folder, name))
    const [trace = '', svg = '', html = ''] = files
    const bug = ['check', 'raft+two-votes-in-a-term', '--timeouts', 'election=2']
    await quorate(...bug, '--trace', trace, '--svg', svg, '--html', html)
    const replayed = await quorate('replay', trace)
    expect(replayed.exitCode).toBe(1)
    expect(replayed.stdout).toContain('‘election safety’: nodes 0 and 1 both lead term 1')
    expect(readFileSync(svg, 'utf8')).toMatch(/^<svg/)
    expect(readFileSync(html, 'utf8')).toContain('<h1>× violated: election safety</h1>')
  })

  test('Ctrl-C stops it with partial results', async () => {
    // An unbounded world. Its trace file shows that the search has begun.
    const folder = temporaryFolder()
    const watcher = watch(folder)
    const endless = ['check', 'paxos', '--world', 'two proposers', '--timeouts', 'any']
    const running = start([...endless, '--trace', join(folder, 'a.json')])
    await once(watcher, 'change')
    watcher.close()
    await new Promise((wake) => setTimeout(wake, 400))
    running.process.kill('SIGINT')
    const { exitCode, stdout } = await running.result
    expect(exitCode).toBe(130)
    expect(stdout).toContain(
      '… inconclusive: no violation in Paxos, but that proves nothing yet\n  Reason: in the world ‘two proposers’, interrupted before the search was\n  complete',
    )
  })

  test.for([
    [['check', 'raft', '--search', 'wide'], "--search 'wide': the searches are breadth-first,"],
    [
      ['check', 'raft', '--search', 'bitstate', '--threads', '2'],
      '--threads goes with --search depth-first or deep',
    ],
    [['check', 'raft', '--search', 'deep', '--nodes', '40'], 'the deep search takes at most'],
    [['check', 'raft', '--engine', 'bullmq'], '--engine bullmq needs --redis'],
    [['check', 'raft', '--memory', 'big'], "--memory 'big': expected a value like 512MB"],
    [['check', 'raft', '--symmetry', '1;2'], "--symmetry '1;2': list the interchangeable nodes"],
    [['check', '--model', 'nope'], "unknown model 'nope': the models are paxos-register,"],
    [['check', 'raft', '--model', 'abd-register'], 'a protocol or a --model, not both'],
    [['check', '--model', 'abd-register', '--param', 'clients=99'], 'a whole number from 1 to 6'],
    [
      ['check', 'raft', '--timeouts', 'elecion=2'],
      "'elecion' is not a timer: the timers are election",
    ],
    [['check', 'raft', '--timeouts', 'x'], "--timeouts 'x': give a number, or any"],
    [
      ['check', 'raft', '--timeouts', 'election=1,'],
      'expected a value like election=2,heartbeat=1',
    ],
    [['check', 'raft', '--timeouts', 'election=1,election=2'], 'the election timer is named twice'],
    [['check', 'raft', '--memory', '1MB'], 'a breadth-first search needs at least 64 MB'],
    [['check', 'raft', '--world', 'nix'], "raft has no world 'nix': --worlds lists"],
    [['check', 'raft', '--propose', 'x'], '--propose: Raft does not decide on proposals'],
    [['check', 'paxos', '--propose', 'a@x'], "--propose 'a@x': after @ comes a node"],
    [['check', 'raft', '--at-most', 'foo=1'], "--at-most: the node has no field 'foo'"],
    [['check', 'raft', '--at-most', 'foo'], "--at-most 'foo': expected a value like name=2"],
    [['check', 'pbft', '--twin', '3'], "--twin '3': give the node, and the nodes that see"],
    [['check', 'pbft', '--twin', '9:1'], '--twin: the world has no node 9: its nodes are 0 to'],
    [['check', 'raft', '--param', 'nope=1'], 'nope'],
    [['check', 'nope'], "unknown protocol 'nope': the protocols are"],
    [['check', 'etcd'], 'use the protocol raft'],
    [['check'], 'check what?'],
  ] as const)('%s: one line, exit code 2', async ([args, line]) => {
    const { exitCode, stdout, stderr } = await quorate(...args)
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
    expect(stderr).toContain(line)
    expect(stderr.trimEnd().split('\n')).toHaveLength(1)
  })
})
