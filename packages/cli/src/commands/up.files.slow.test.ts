import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const root = join(import.meta.dirname, '../../../..')
const reference = readFileSync(join(root, 'docs/reference/protocol-definition.md'), 'utf8')
const fixedLeader = /```ts\n(.*?)```/s.exec(reference)?.[1] as string
const eventually = { timeout: 120_000, interval: 300 }

/** A file that changes the declaration of `fixed-leader.ts`. */
const variant = (members: string) => `import { defineProtocol } from 'quorate'
import base, { FixedLeader } from './fixed-leader.ts'
console.log('loaded')
export default defineProtocol({ ...base, name: 'variant', ${members} })`

/** A folder with the reference's log, a signed chain, and these files. */
function project(files: Record<string, string> = {}) {
  const folder = temporaryFolder()
  for (const [name, text] of Object.entries({ 'fixed-leader.ts': fixedLeader, ...files }))
    writeFileSync(join(folder, name), text)
  copyFileSync(join(root, 'bench/bugs/chains/clique.ts'), join(folder, 'clique.ts'))
  const run = (command: string) => quorateIn(folder, ...command.split(' '))
  const succeed = async (command: string) => {
    const { exitCode, stdout, stderr } = await run(command)
    expect(exitCode, stderr).toBe(0)
    return stdout
  }
  const refuse = async (command: string, reason: string) => {
    const { exitCode, stderr } = await run(command)
    const lines = stderr.replace('loaded\n', '').trimEnd().split('\n')
    expect(lines).toEqual([expect.stringContaining(reason)])
    expect(exitCode).toBe(2)
  }
  const up = async (words: string) => {
    onTestFinished(async () => void (await run('down')))
    const ports = `--port ${await firstOfFreePorts(3)} --peer-port ${await firstOfFreePorts(3)}`
    return await succeed(`up ${words} --nodes 3 --detach --no-restart ${ports}`)
  }
  const kill = (node: number) =>
    process.kill(Number(readFileSync(join(folder, `quorate-data/node-${node}.pid`), 'utf8')), 9)
  return { folder, run, succeed, refuse, up, kill }
}

async function portOf(node: number, succeed: (command: string) => Promise<string>) {
  return JSON.parse(await succeed('status --json')).nodes[node].endpoint.split(':')[1]
}

test('chaos fails a log whose last node applies other commands than its peers', async () => {
  const altered = 'this.host.self === 2 ? body.map((byte) => (byte === 107 ? 75 : byte)) : body'
  const { run } = project({
    'wrong.ts': fixedLeader.replace(
      'request, body, index, 10_000',
      `request, ${altered}, index, 10_000`,
    ),
  })
  const { exitCode, stdout } = await run(
    'chaos ./wrong.ts --faults pause --rounds 3 --data out --json',
  )
  expect(JSON.parse(stdout).properties).toContainEqual(
    expect.objectContaining({ name: 'equal stores', verdict: 'violated' }),
  )
  expect(exitCode).toBe(1)
})

test("the reference's log keeps its writes through kill -9, a moved file and an edit that cannot read them", async () => {
  const { folder, run, succeed, refuse, up, kill } = project()
  await up('./fixed-leader.ts --param heartbeatMs=20')
  await succeed(`put a 1 --port ${await portOf(1, succeed)}`)
  for (const node of [0, 1, 2]) kill(node)
  await run('down')
  await refuse('recover quorate-data', 'declares no storedLogOf')

  mkdirSync(join(folder, 'moved'))
  renameSync(join(folder, 'fixed-leader.ts'), join(folder, 'moved/Log.ts'))
  await refuse('up', 'is gone: give its new path')
  writeFileSync(
    join(folder, 'edited.ts'),
    fixedLeader.replace('entry: Entry }', 'entry: Entry, more: natural }'),
  )
  await refuse('up ./edited.ts', 'has a record that this version of fixed-leader cannot read')
  await refuse('up', 'fixed-leader.ts is gone')
  await up('moved/Log.ts')
  await succeed('down')

  const elsewhere = await quorateIn(
    join(folder, 'moved'),
    'up',
    '--detach',
    '--data',
    '../quorate-data',
  )
  expect(elsewhere.stdout).toContain('fixed-leader is ready')
  expect(await succeed(`get a --port ${await portOf(2, succeed)}`)).toBe('1\n')
})

test('a log without reads serves them through its log', async () => {
  const { succeed, up } = project({ 'v.ts': variant('requests: { write: base.requests.write }') })
  expect(await up('./v.ts')).toMatch(/^variant is ready/)
  await succeed('put a 1')
  expect(await succeed(`get a --port ${await portOf(2, succeed)}`)).toBe('1\n')
})

test("a user's copy of Raft is recovered and restored under its own name", async () => {
  const { succeed, up } = project({
    'mine.ts': `import { defineProtocol, protocolNamed } from 'quorate'
export default defineProtocol({ ...protocolNamed('raft'), name: 'mine' })`,
  })
  await up('./mine.ts')
  await succeed('put a 1')
  await succeed('down')
  await succeed('backup saved --from quorate-data')
  expect(await succeed('recover quorate-data')).toContain('Recovered 1 key')
  expect(await succeed('recover quorate-data/node-0 --protocol mine.ts --data one')).toMatch(
    /--protocol \S+mine.ts/,
  )
  expect(await succeed('restore saved --protocol mine.ts --data restored --json')).toContain(
    '"mine"',
  )
})

test("chaos passes the reference's log, and catches a follower that answers reads", {
  tags: 'long',
}, async () => {
  const stale = `class extends FixedLeader {
    propose(command, request) {
      if (command.kind === 'write') return super.propose(command, request)
      this.host.reply(request, { kind: 'done', result: this.host.application.query(command.body) })
    }
  }`
  const { run } = project({
    'v.ts': variant(`mutants: [{ name: 'stale', bug: 'stale reads', breaks: [], node: ${stale} }]`),
  })
  const chaos = async (name: string) =>
    JSON.parse(
      (await run(`chaos ${name} --faults kill-all --rounds 1 --data ${name}.data --json`)).stdout,
    )
  expect(await chaos('./fixed-leader.ts')).toMatchObject({ verdict: 'held' })
  expect((await chaos('./v.ts+stale')).properties[0]).toMatchObject({ verdict: 'violated' })
})

for (const words of [
  'nakamoto --param targetSpacingSeconds=1',
  './clique.ts --param periodMs=500 --param fixed=1',
]) {
  test(
    `the nodes of ${words} agree again after kill -9`,
    longUnless(words.startsWith('nakamoto')),
    async () => {
      const { succeed, refuse, up, kill } = project()
      expect(await up(words)).toContain('Expect a block about every')
      const agreedHeight = async () => {
        const { agree, nodes } = JSON.parse(await succeed('status --json'))
        return agree ? (nodes[0].chain.head?.height ?? 0) : 0
      }
      await expect.poll(agreedHeight, eventually).toBeGreaterThan(0)
      kill(2)
      await expect.poll(agreedHeight, eventually).toBeGreaterThan(2)
      await succeed('down')
      await up(words)
      await expect
        .poll(() => succeed('status'), eventually)
        .toMatch(/\b[0-9a-f]{12} .*\nAll nodes agree on the head/)
      await expect.poll(agreedHeight, eventually).toBeGreaterThan(3)
      await Promise.all(['put a 1', 'backup saved'].map((one) => refuse(one, 'is a chain')))
      if (words.startsWith('nakamoto')) {
        await refuse('submit a', 'takes only payments')
        for (const line of ['submit a', 'get alice']) await refuse(line, 'use quorate up bitcoin')
        const page = await fetch(`http://127.0.0.1:${await portOf(0, succeed)}/`)
        expect(await page.text()).toContain('use quorate up bitcoin')
      }
    },
  )
}

test('a node warns of a peer with other parameters', async () => {
  const { folder } = project()
  const nodes = (await freePorts(2)).map((port) => `127.0.0.1:${port}`).join(',')
  let log = ''
  for (const id of [0, 1]) {
    const words = `node --protocol ./fixed-leader.ts --id ${id} --nodes ${nodes} --data ${id} --param heartbeatMs=${50 + id}`
    const { process: child, result } = start(words.split(' '), {}, folder)
    child.stderr?.on('data', (chunk) => {
      log += chunk
    })
    onTestFinished(async () => {
      child.kill('SIGKILL')
      await result
    })
  }
  await expect
    .poll(() => log, eventually)
    .toContain("node 1 does not have this node's --param heartbeatMs=50")
})

test.each([
  ['up ./v.ts', "shape: 'none'", 'keeps no log'],
  ['up ./v.ts', "crashes: 'stop'", "declares crashes: 'stop'"],
  ['up ./v.ts', 'leader: undefined', 'does not say which node leads'],
  ['up ./v.ts', "name: 'raft'", 'give yours another name'],
  ['up praos', '', 'needs a verifiable lottery'],
  ['chaos ./v.ts', "channels: 'reliable'", 'assumes that messages arrive'],
  ['chaos ./clique.ts --faults bit-rot', '', 'The faults of a chain are kill, '],
  ['restore saved --protocol ./v.ts', '', 'declares bootstrapRecords'],
])('quorate %s with { %s } is refused, and writes nothing', async (command, members, reason) => {
  const { folder, refuse } = project({ 'v.ts': variant(members) })
  const before = readdirSync(folder)
  await refuse(command, reason)
  expect(readdirSync(folder)).toEqual(before)
})

test('roles fix the size and name the nodes, and assumptions that processes may break get a warning', async () => {
  const roles = "roles: { head: { crashes: 'never' }, store: { count: 2 } }, roleOf: base.roleOf"
  const { run, succeed, refuse } = project({
    'roles.ts': variant(`${roles}, resilience: undefined, minNodes: undefined, channels: 'fifo'`),
  })
  expect(await succeed('list ./roles.ts')).toMatch(
    /roles +head: 1 node; never crashes\n +store: 2 nodes; may crash and restart\n +nodes +3\n +channels +deliver each message exactly once, in order\n/,
  )
  await refuse('up ./roles.ts --nodes 5', 'roles need 3 (head: 1, store: 2) nodes, not 5')
  onTestFinished(async () => void (await run('down')))
  const { stdout, stderr } = await run(
    `up ./roles.ts --detach --no-restart --port ${await firstOfFreePorts(3)}`,
  )
  expect(stdout).toContain('  store 2  ')
  expect(stderr).toContain('variant assumes that channels do not lose or reorder messages')
  expect(stderr).toContain('variant assumes that nodes with the role head never crash')
  await succeed('put greeting hello')
  expect(await succeed('status')).toMatch(/node\n.* head\n.* store 1\n.* store 2\n/)
  await refuse('members remove node-2', 'roles fix the members')
})

test('submit finds the role that takes transactions', async () => {
  const { succeed, refuse, up } = project({
    'signed.ts': readFileSync(join(root, 'examples/chains/clique.ts'), 'utf8'),
    'gated.ts': `import { defineProtocol } from 'quorate'
import clique from './signed.ts'
const roles = { signer: { count: 2 }, gateway: { commands: ['submit'] } }
export default defineProtocol({ ...clique, name: 'gated', family: 'byzantine', roles, resilience: undefined, minNodes: undefined, defaultNodes: undefined })`,
  })
  await refuse(
    'node --protocol ./gated.ts --data d --listen 127.0.0.1:1 --join 127.0.0.1:2',
    'fix its members',
  )
  await up('./gated.ts --param intervalMs=300')
  expect(await succeed('submit hello')).toContain('Included at height')
  expect(await succeed('status')).toMatch(/ signer 0\n.* signer 1\n.* gateway\n/)
})
