import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import {
  campaignScenario,
  hunt,
  type RunReport,
  type Scenario,
} from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { launcher, quorate, quorateJson, start } from '../testing/command.ts'
import { refusal, short } from '../testing/short-run.ts'

function written(name: string, content: string): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, content)
  return path
}

describe('quorate run', () => {
  test('prints the verdict, the properties, the figures and the command that repeats the run', async () => {
    const { exitCode, stdout, stderr } = await quorate(...short, '--details')
    expect(exitCode).toBe(0)
    expect(stderr).toMatch(/^See it in the lab: quorate lab raft .* --think-time 5ms\n$/)
    expect(stdout).toMatch(/^raft {2}3 nodes on lan, seed 1\n✓ held\n\n/)
    expect(stdout).toMatch(/\n {2}✓ safety {5}linearizability: \d+ reads and \d+ writes\n/)
    expect(stdout).toMatch(/\n {2}✓ liveness {3}progress: \d+ answers\n/)
    expect(stdout).toContain('– safety     snapshots match the log: not exercised: no snapshots\n')
    expect(stdout).toMatch(/\n {2}decisions {4}[\d,]+ in 2 s of virtual time\n/)
    expect(stdout).toMatch(/\n {2}trace hash {3}[0-9a-f]{16}\n/)
    expect(stdout).toMatch(/\n {2}replay {7}quorate run raft .* --think-time 5ms\n$/)
    // No colours or line wrapping if the output is not a terminal.
    expect(stdout).not.toContain('\x1b')
  })

  test('reports the decided value, how many nodes decided it, and the Byzantine nodes', async () => {
    const { exitCode, stdout } = await quorate('run', 'paxos', '--details')
    expect(exitCode).toBe(0)
    expect(stdout).toMatch(/\n {2}decided {6}'value \d' by 5 of 5 nodes\n/)
    expect(stdout).toMatch(/\n {2}ran {10}[\d.]+ ms of virtual time\n/)
    expect(stdout).toMatch(/\n {2}latency {6}p50 [\d.]+ ms/)
    const traitor = ['run', 'byzantine-generals', '--byzantine', '3=silent', '--details']
    const [text, json] = [await quorate(...traitor), await quorateJson(...traitor)]
    expect(text.stdout).toMatch(
      /^byzantine-generals {2}7 nodes on lan, Byzantine 3=silent, seed 1\n/,
    )
    expect(text.stdout).toMatch(/\n {2}decided {6}'\w+' by 6 of 6 correct nodes\n/)
    expect(json.byzantine).toEqual(['3=silent'])
    expect(json.decided).toEqual([{ value: expect.any(String), nodes: [0, 1, 2, 4, 5, 6] }])
  })

  test('reports the conflicting values if agreement is violated, and reproduces the run', async () => {
    const flags = [
      '--nodes',
      '6',
      '--byzantine',
      '4=false-decision',
      '--byzantine',
      '5=false-decision',
    ]
    const broken = ['run', 'dls', ...flags, '--allow-excess-faults', '--seed', '2']
    const [text, json] = [await quorate(...broken), await quorateJson(...broken)]
    expect(text.exitCode).toBe(1)
    expect(text.stdout).toMatch(
      /\n {2}decided {6}'.+' by \d of 4 correct nodes: [\d, and]+\n {15}'/,
    )
    expect(JSON.parse(await shell(`${json.replay} --json || true`)).traceHash).toBe(json.traceHash)
  })

  test('reports how long it ran if the protocol decides nothing', async () => {
    const { stdout } = await quorate('run', 'lamport-clocks', '--for', '1s', '--synchrony', 'async')
    expect(stdout).toMatch(/^✓ held: lamport-clocks .* \(4 nodes on lan, asynchronous, seed 1\)\n/)
    expect(stdout).toMatch(/\n {2}Ran: +1 s of virtual time\n/)
    expect(stdout).not.toMatch(/decisions/i)
  })

  test('prints commands with npx if it was started by npm', async () => {
    const { result } = start([...short, '--details'], { npm_command: 'exec' })
    expect((await result).stdout).toMatch(/\n {2}replay {7}npx quorate run raft /)
  })

  test('prints one JSON document, whose first key is its schema', async () => {
    const { exitCode, stdout, stderr } = await quorate(...short, '--json')
    const report = JSON.parse(stdout)
    expect([exitCode, stderr]).toEqual([0, ''])
    expect(Object.keys(report)[0]).toBe('schema')
    expect(report).toMatchObject({
      schema: 'quorate.run/2',
      protocol: 'raft',
      nodes: 3,
      seed: 1,
      scenario: { protocol: 'raft', nodes: 3, for: '2s', clients: 2, thinkTime: '5ms' },
      virtualSeconds: 2,
      verdict: 'held',
      traceHash: expect.stringMatching(/^[0-9a-f]{16}$/),
    })
    expect(report.properties).toContainEqual({
      name: 'progress',
      kind: 'liveness',
      held: true,
      status: 'held',
      examined: { count: expect.any(Number), text: expect.stringMatching(/\d answers$/) },
    })
    const figure = expect.any(Number)
    expect(report.metrics).toMatchObject({
      decisions: figure,
      messages: figure,
      messagesPerDecision: figure,
      bytes: figure,
      latencyMs: { p50: figure, p99: figure, max: figure },
      events: figure,
      wallSeconds: figure,
      eventsPerSecond: figure,
    })
  })

  test('adds the figures of the chain, if the protocol has one', async () => {
    const { chain } = await quorateJson('run', 'nakamoto', '--until', '10')
    const figure = expect.any(Number)
    expect(chain).toMatchObject({
      height: 10,
      blocks: figure,
      staleRate: figure,
      maxReorgDepth: figure,
    })
    expect(chain.minerShares).toHaveLength(8)
  })

  test('the trace hash depends on the seed, and the printed command reproduces it', async () => {
    const flags = [...short, '--chaos', '--fault', 'partition:0|1,2@300ms+200ms']
    const withSeed = (seed: string): Promise<RunReport> => quorateJson(...flags, '--seed', seed)
    const [one, same, other] = [await withSeed('7'), await withSeed('7'), await withSeed('8')]
    expect(same.traceHash).toBe(one.traceHash)
    expect(other.traceHash).not.toBe(one.traceHash)
    const again = await shell(`${one.replay} --json`)
    expect(JSON.parse(again).traceHash).toBe(one.traceHash)
  })

  test('reports a violation with its exit code and evidence', async () => {
    const found = hunt('raft+vote-not-persisted', 50).found as RunReport
    const path = written('planted.json', JSON.stringify(found.scenario))
    const { exitCode, stdout } = await quorate('run', path)
    expect(exitCode).toBe(1)
    const broken = found.properties.find(({ witness }) => witness)
    expect(stdout).toMatch(new RegExp(`^× violated: .* ‘${broken?.name}’: node`))
    expect(stdout).toContain(`\n  × violated   ${broken?.name}\n`)
    expect(stdout).toContain(`trace hash   ${found.traceHash}`)
  })

  test('reports an inconclusive run with its exit code and the reason', async () => {
    const { exitCode, stdout } = await quorate(...short, '--fault', 'crash:majority@1s')
    expect(exitCode).toBe(3)
    expect(stdout).toContain('\n… inconclusive: progress\n')
    expect(stdout).toContain('… liveness   progress: 2 of 3 nodes are down or faulty')
    const unreached = await quorate(...short, '--until', '1000000')
    expect(unreached.exitCode).toBe(3)
    expect(unreached.stdout).toMatch(
      /\n… inconclusive: the run ended after \d+ of 1000000 decisions\n/,
    )
  })

  test('uses colour if the terminal supports it, unless NO_COLOR is set', async () => {
    const [coloured, plain] = await Promise.all([
      start(short, { FORCE_COLOR: '1' }).result,
      start(short, { NO_COLOR: '1', FORCE_COLOR: '1' }).result,
    ])
    expect(coloured.stdout).toContain('\x1b[')
    expect(plain.stdout).toContain('✓ held')
  })
})

describe('a scenario file', () => {
  const scenario: Scenario = {
    title: 'A leader falls',
    protocol: 'raft',
    nodes: 3,
    for: '5s',
    thinkTime: '20ms',
    faults: ['crash:leader@1s+200ms'],
    expect: { verdict: 'held' },
  }

  test('in YAML or JSON can be overridden by flags, and matches the equivalent flags', async () => {
    const yaml = written(
      'leader.yaml',
      '# A comment\ntitle: A leader falls\nprotocol: raft\nnodes: 3\nfor: 5s\nthinkTime: 20ms\nfaults:\n  - crash:leader@1s+200ms\n',
    )
    const json = written('leader.json', JSON.stringify(scenario))
    const flags = [
      '--nodes',
      '3',
      '--for',
      '5s',
      '--think-time',
      '20ms',
      '--fault',
      'crash:leader@1s+200ms',
    ]
    const [fromYaml, fromJson, fromFlags, text, changed] = [
      await quorateJson('run', yaml),
      await quorateJson('run', json),
      await quorateJson('run', 'raft', ...flags),
      await quorate('run', yaml, '--details'),
      await quorateJson('run', yaml, '--fault', 'loss:1%@0s', '--seed', '5', '--clients', '1'),
    ]
    expect(fromYaml.traceHash).toBe(fromFlags.traceHash)
    expect(fromJson.traceHash).toBe(fromFlags.traceHash)
    expect(text.stdout).toMatch(/^A leader falls\nraft {2}3 nodes/)
    expect(changed.scenario).toMatchObject({
      faults: ['crash:leader@1s+200ms', 'loss:1%@0s'],
      seed: 5,
      clients: 1,
      nodes: 3,
    })
  })

  test('may be the positional argument, as in replay commands', async () => {
    const network = {
      regions: ['a', 'b'],
      roundTripMs: [
        [1, 5],
        [5, 1],
      ],
    }
    const inline = JSON.stringify({ ...scenario, network })
    const report = await quorateJson('run', inline)
    expect(report.scenario.network).toEqual(network)
    expect(JSON.parse(await shell(`${report.replay} --json`)).traceHash).toBe(report.traceHash)
    const file = written('network.json', JSON.stringify(network))
    const flags = [
      '--nodes',
      '3',
      '--for',
      '5s',
      '--think-time',
      '20ms',
      '--fault',
      'crash:leader@1s+200ms',
    ]
    const byFlag = await quorateJson('run', 'raft', '--network', file, ...flags)
    expect(byFlag.traceHash).toBe(report.traceHash)
  })

  test('exits with 0 on the expected verdict, and fails on any other', async () => {
    const violated = written(
      'v.json',
      JSON.stringify({ ...scenario, expect: { verdict: 'violated' } }),
    )
    const stuck = { ...scenario, faults: ['crash:majority@1s'] }
    const expected = { verdict: 'inconclusive', property: 'progress' }
    const inconclusive = written('i.json', JSON.stringify({ ...stuck, expect: expected }))
    const [unmet, met, unmetJson] = [
      await quorate('run', violated),
      await quorate('run', inconclusive),
      await quorate('run', violated, '--json'),
    ]
    expect(unmet.exitCode).toBe(1)
    expect(unmet.stderr).toMatch(
      /^quorate: the scenario expects the verdict violated, but the run gave another\n/,
    )
    expect(met.exitCode).toBe(0)
    expect([unmetJson.exitCode, unmetJson.stderr]).toEqual([1, ''])
    expect(JSON.parse(unmetJson.stdout)).toMatchObject({ verdict: 'held', asExpected: false })
  })

  test.each([
    ['not yaml', 'a: b: c', /not-yaml\.yaml: Nested mappings are not allowed/],
    ['no object', '- raft', /no-object\.yaml: the scenario must be an object/],
    ['nothing', '', /nothing\.yaml: the scenario must be an object, not null/],
    ['twice', 'protocol: raft\nprotocol: raft', /twice\.yaml: Map keys must be unique/],
    ['unknown tag', 'protocol: !!js/function raft', /unknown-tag\.yaml: Unresolved tag/],
    [
      'bad fault',
      'protocol: raft\nfaults: [crash:9@5s]',
      /bad-fault\.yaml: fault 'crash:9@5s': there is no node 9/,
    ],
    ['bytes', '\x00\x01\x02{\x7f', /bytes\.yaml is not UTF-8 text/],
  ])('that is %s gets a one-line error with the file name', async (name, content, reason) => {
    const path = written(`${name.replace(' ', '-')}.yaml`, content)
    expect(refusal(await quorate('run', path))).toMatch(reason)
  })
})

test('the campaign’s scenarios are those that the command runs', async () => {
  const scenario = campaignScenario('raft', 3)
  const report = await quorateJson('run', JSON.stringify(scenario))
  expect(report.scenario).toEqual({ version: 2, ...scenario })
  expect(report.verdict).toBe('held')
})

/** Runs a shell command line in which `quorate` is this command; anything on stderr fails the test. */
function shell(line: string): Promise<string> {
  const { NODE_OPTIONS: _, ...env } = process.env
  const script = `quorate() { "${process.execPath}" "${launcher}" "$@"; }\n${line}`
  return new Promise((resolve, reject) => {
    execFile('sh', ['-c', script], { env, maxBuffer: 1 << 28 }, (_, stdout, stderr) => {
      if (stderr === '') resolve(stdout)
      else reject(new Error(stderr))
    })
  })
}

describe('a chaos run', () => {
  test('randomizes and reports the missing settings, and the printed command reproduces it', async () => {
    const words = ['run', 'paxos', '--chaos', '--seed', '3', '--clients', '2']
    const { stdout } = await quorate(...words, '--details')
    const report = await quorateJson(...words)
    const { seed, clients, nodes, disk, parameters } = report.scenario
    expect([seed, clients]).toEqual([3, 2])
    const [, drawn = ''] = stdout.split('\n  swarm  ')
    expect(drawn.replace(/\s+/g, ' ')).toContain(`nodes ${nodes}, `)
    expect(drawn.replace(/\s+/g, ' ')).toContain(`disk ${disk}, `)
    expect(drawn).toContain(`backoffMs ${parameters.backoffMs}`)
    expect(drawn).not.toContain('clients')
    const again = JSON.parse(await shell(`${report.replay} --json`))
    expect(again.scenario).toEqual(report.scenario)
    expect(again.traceHash).toBe(report.traceHash)
  })

  test('randomizes nothing for a scenario file', async () => {
    const scenario = { protocol: 'paxos', chaos: true, seed: 3 }
    const report = await quorateJson('run', JSON.stringify(scenario))
    expect(report.scenario).toEqual({ version: 2, ...scenario })
    const again = JSON.parse(await shell(`${report.replay} --json`))
    expect(again.traceHash).toBe(report.traceHash)
  })
})

describe('a failing run', () => {
  const violated = 'run raft+vote-not-persisted --chaos --seed 2 --for 3s'.split(' ')

  test('is shrunk, and the printed command shows the same violation', async () => {
    const { exitCode, stdout } = await quorate(...violated)
    expect(exitCode).toBe(1)
    const [, how = '', command = ''] =
      /\n {2}shrunk {7}(.*)\n {15}quorate run '(.*)'\n$/.exec(stdout) ?? []
    expect(how).toMatch(/^5 nodes, .* events → 2 nodes, 1 fault, \d\d events$/)
    // The explanation is of the shrunk run, which has two nodes.
    expect(stdout).toMatch(/^× violated: .* ‘vote durability’: .*\n +node\n +0 +1\n.*requestVote/s)
    expect(stdout).toMatch(/node \d restarts ⇒ .*votedFor \d → none/)
    const again = await quorate('run', command)
    expect(again.stdout.split('\nRepeat it')[0]).toBe(stdout.split(/\n(Remarks|Repeat it)/)[0])
    // The shrunk scenario expects this verdict, so it is not shrunk again.
    expect(again.exitCode).toBe(0)
    expect(again.stdout).not.toContain('shrunk')
  })

  test('is saved as a scenario file, and included in the JSON document', async () => {
    for (const name of ['smallest.yaml', 'smallest.json']) {
      const path = join(temporaryFolder(), name)
      const report = await quorateJson(...violated, '--shrunk', path)
      expect(report.shrunk).toMatchObject({ property: 'vote durability', complete: true })
      const again = await quorateJson('run', path)
      expect(again.scenario).toEqual(report.shrunk.scenario)
      expect(again).toMatchObject({ verdict: 'violated', asExpected: true })
      expect(again.metrics.events).toBe(report.shrunk.to.events)
    }
  })

  test('is not shrunk if shrinking is disabled', async () => {
    expect((await quorate(...violated, '--no-shrink')).stdout).not.toMatch(/^ +shrunk /m)
    expect(await quorateJson(...violated, '--no-shrink')).not.toHaveProperty('shrunk')
    const both = await quorate(...violated, '--no-shrink', '--shrunk', 'x.yaml')
    expect(refusal(both)).toContain('--shrunk and --no-shrink cannot be used together')
  })
})

test('exits quietly if the reader closes the pipe', async () => {
  const output = await shell('quorate list --json | head -c 10; quorate list | head -1')
  expect(output).toMatch(/^\{\n {2}"schemQuorate has \d+ protocols/)
})

test('a block that crosses a LAN in under a millisecond does not take 0 s', async () => {
  const { stdout } = await quorate(
    'run',
    'nakamoto',
    '--nodes=3',
    '--network=lan',
    '--until=5',
    '--details',
  )
  expect(stdout).toMatch(/50% of nodes in 0\.000\d+ s, 90% in 0\.000\d+ s, all in 0\.000\d+ s/)
})

test('a run with an attacker that mines shows its share of the chain', async () => {
  const words = '--nodes 4 --network lan --byzantine 0=selfish-mining --hash-power 40,20,20,20'
  const { stdout } = await quorate('run', 'nakamoto', ...words.split(' '), '--until', '20')
  expect(stdout).toMatch(/\n {2}Attacker: +[\d.]+% of the chain, with 40% of the hash power\n/)
})
