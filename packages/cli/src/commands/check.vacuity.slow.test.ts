import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

/**
 * A node decides its client's value once `answers` others have answered it. It counts timeouts
 * modulo `period`, or without end if that is 99.
 */
const protocol = `import { bytes, defineProtocol, machine, natural, nodeSet, option, union } from 'quorate'
const number = (initial) => ({ what: '', unit: '', initial, minimum: 0, maximum: 99 })
class Asker extends machine({
  state: { value: option(bytes), oks: nodeSet, ticks: natural },
  message: union({ ask: {}, ok: {} }), record: union({}), command: union({ propose: { value: bytes } }),
  timers: ['tick'], parameters: { answers: number(2), period: number(0) },
}) {
  start() { if (this.parameters.period > 0) this.host.setTimer('tick', 1000) }
  apply() {}
  timeout() { this.ticks = (this.ticks + 1) % (this.parameters.period === 99 ? Infinity : this.parameters.period); this.start() }
  propose({ value }) { if (!this.value) { this.value = value; this.broadcast({ kind: 'ask' }) } }
  receive(from, { kind }) {
    if (kind === 'ask') this.host.send(from, { kind: 'ok' })
    else if (this.oks.add(from).size === this.parameters.answers) this.host.output({ kind: 'decided', value: this.value })
  }
}
export default defineProtocol({
  name: 'asker', family: 'byzantine', shape: 'decision', node: Asker,
  eventually: { property: 'node 0 decides', reached: (nodes) => nodes.get(0).oks.size >= nodes.get(0).parameters.answers },
})`

function check(flags: string) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'asker.mjs'), protocol)
  const silent = {
    name: 'silent',
    nodes: 4,
    commands: [{ propose: 'a', node: 0 }],
    attackers: [{ node: 3, attack: 'silent' }],
  }
  writeFileSync(join(folder, 'silent.json'), JSON.stringify(silent))
  return quorateIn(
    folder,
    'check',
    './asker.mjs',
    ...flags.split(' '),
    ...(flags.includes('--search') ? [] : ['--steps', '20000']),
  )
}

// Only a breadth-first search has the graph that the declared goal needs.
test.each([
  ['breadth-first', 1, 'the goal has not been reached'],
  ['depth-first --property integrity', 3, 'no correct node ever decides'],
])('a protocol that never decides does not hold in a %s search', async (search, code, reason) => {
  expect(await check(`--world 1 --param answers=2 --search ${search}`)).toMatchObject({
    exitCode: 0,
  })
  const { exitCode, stdout } = await check(`--world 1 --param answers=9 --search ${search}`)
  expect([exitCode, stdout]).toEqual([code, expect.stringContaining(reason)])
})

test('a goal that no search has decided is not held', async () => {
  const { exitCode, stdout } = await check('--world 1 --search depth-first')
  expect([exitCode, stdout]).toEqual([
    3,
    expect.stringContaining("the goal 'node 0 decides' was not decided by any search"),
  ])
})

for (const world of ['--nodes 4 --twin 3:1', '--world ./silent.json']) {
  test(
    `liveness does not rely on a Byzantine node: ${world}`,
    longUnless(world.includes('--twin')),
    async () => {
      expect(await check(`${world} --liveness --param answers=2`)).toMatchObject({ exitCode: 0 })
      const { exitCode, stdout } = await check(`${world} --liveness --param answers=3`)
      expect([exitCode, stdout]).toEqual([
        1,
        expect.stringContaining('changes anything after this'),
      ])
    },
  )
}

test('a liveness counterexample shows its loop beyond the bounds', async () => {
  const { exitCode, stdout } = await check(
    '--liveness --timeouts 0 --param answers=3 --param period=2',
  )
  expect(exitCode).toBe(1)
  expect(stdout).toMatch(/repeat for ever.*times out \(tick\)/s)
})

test('a fair run that hits its step limit is inconclusive', { tags: 'long' }, async () => {
  const { exitCode, stdout } = await check(
    '--liveness --timeouts 0 --param answers=3 --param period=99',
  )
  expect([exitCode, stdout]).toEqual([
    3,
    expect.stringMatching(/nor repeated itself in [\d,]+ steps.*Not checked:.*termination/s),
  ])
})

test('the requests to a twin go to its copies in turn', async () => {
  const { stdout } = await check('--nodes 4 --twin 0:1 --propose a@0 --propose b@0 --json')
  expect(JSON.parse(stdout).worlds[0].world.commands).toEqual([
    { propose: 'a', node: 0 },
    { propose: 'b', node: 0, copy: 'second' },
  ])
})

/** Node 0 proposes, every node votes once, and a node decides on `quorum` votes for one value. */
const voting = `import { bool, bytes, defineProtocol, durable, machine, nodeSet, option, union } from 'quorate'
class Voter extends machine({
  state: { value: durable(option(bytes)), votes: nodeSet, hasDecided: bool },
  message: union({ offer: { value: bytes }, vote: { value: bytes } }), record: union({ voted: { value: bytes } }),
  command: union({ propose: { value: bytes } }), timers: [], parameters: {},
}) {
  start() {}
  timeout() {}
  apply({ value }) { this.value = value }
  propose({ value }) { if (this.host.self === 0 && !this.value) { this.broadcast({ kind: 'offer', value }); this.vote(value) } }
  vote(value) { this.record({ kind: 'voted', value }); this.broadcast({ kind: 'vote', value }); this.votes.add(this.host.self) }
  receive(from, { kind, value }) {
    if (kind === 'offer') return from === 0 && !this.value ? this.vote(value) : undefined
    const n = this.host.nodes.length, f = Math.floor((n - 1) / 3)
    if (this.hasDecided || String(value) !== String(this.value) || this.votes.add(from).size < QUORUM) return
    this.hasDecided = true
    this.host.output({ kind: 'decided', value })
  }
}
export default defineProtocol({ name: 'voter', family: 'byzantine', shape: 'decision', node: Voter })`

test.each([
  ['n - f', 0, /^✓ held/],
  [
    'f + 1',
    1,
    /‘agreement’.*\nFaults: node 0 is Byzantine: twins\n.*‘4 nodes, node 0 equivocates’/s,
  ],
  ['2 * f + 1', 1, /‘agreement’.*‘5 nodes, node 0 equivocates’/s],
])('the default worlds have a Byzantine node: a quorum of %s', async (quorum, code, verdict) => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'voter.mjs'), voting.replace('QUORUM', quorum))
  const { exitCode, stdout } = await quorateIn(folder, 'check', './voter.mjs', '--steps', '0')
  expect([exitCode, stdout]).toEqual([code, expect.stringMatching(verdict)])
})
