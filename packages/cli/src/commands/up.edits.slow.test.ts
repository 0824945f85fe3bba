import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const reference = join(import.meta.dirname, '../../../../docs/reference/protocol-definition.md')
const fixedLeader = /```ts\n(.*?)```/s.exec(readFileSync(reference, 'utf8'))?.[1] as string
const eventually = { timeout: 120_000, interval: 50 }

/** Each block is final at once, so a late record would miss the last payment. */
const coin = (more = '', paid = 'Number(amount)') => `import { defineChain } from 'quorate'
export default defineChain({
  name: 'coin', intervalMs: 100, state: { alice: 10 }, final: (head) => head,
  apply(state, transaction, { height }) {
    const [from, to, amount] = transaction.split(' ')
    if ((state.get(from) ?? 0) < amount) return from + ' has too little'
    state.set(from, state.get(from) - amount)
    state.set(to, (state.get(to) ?? 0) + ${paid})
  },
  ${more}
})`

/** Edits of the reference's log that change what its stored write of `five` does. */
const editedLogs = {
  loses: fixedLeader
    .replace('this.log.push(entry)', "if (!Buffer.from(entry.body).includes('five')) $&")
    .replace('noteStored(leader, position)', 'noteStored(leader, this.log.length)'),
  alters: fixedLeader.replace(
    'this.log.push(entry)',
    `const text = Buffer.from(entry.body).toString('latin1').replace('five', 'nine')
    this.log.push({ ...entry, body: Buffer.from(text, 'latin1') })`,
  ),
}

/** A folder with one file of code, which each start replaces. */
async function project(nodes: number) {
  const folder = temporaryFolder()
  const [port, peerPort] = [await firstOfFreePorts(nodes), await firstOfFreePorts(nodes)]
  const run = (...words: string[]) => quorateIn(folder, ...words)
  onTestFinished(async () => void (await run('down')))
  const edit = (code: string) => writeFileSync(join(folder, 'code.ts'), code)
  const up = (code: string) => {
    edit(code)
    const flags = `--nodes ${nodes} --port ${port} --peer-port ${peerPort} --detach --no-restart`
    return run('up', './code.ts', ...flags.split(' '))
  }
  /** Runs node 0 alone, with `quorate node`. */
  const startNode = async (code: string) => {
    edit(code)
    const words = `node --protocol ./code.ts --id 0 --data quorate-data/node-0 --nodes 127.0.0.1:${peerPort} --client-port ${port}`
    const { process: child, result } = start(words.split(' '), {}, folder)
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (text) => (output += text))
    const kill = async () => {
      const pid = /"process":(\d+)/.exec(output)?.[1]
      if (pid && child.exitCode === null && child.signalCode === null) process.kill(Number(pid), 9)
      await result
    }
    onTestFinished(kill)
    await expect
      .poll(() => /^ready$/m.test(output) || child.exitCode !== null, eventually)
      .toBe(true)
    return { kill, result, log: () => output }
  }
  const ask = async (...words: string[]) => (await run(...words, '--port', `${port}`)).stdout
  const directory = join(folder, 'quorate-data/node-0')
  // After a crash, every start updates the head of the WAL, and trims the spare room of its segment.
  const files = () =>
    readdirSync(directory)
      .filter((name) => name !== 'log' && !name.startsWith('lock'))
      .map((name) => [name, readFileSync(join(directory, name), 'hex').replace(/0+$/, '')])
  return { run, edit, up, startNode, ask, files, record: join(directory, 'final-state') }
}

function refusal(reason: RegExp) {
  return { exitCode: 2, stdout: '', stderr: expect.stringMatching(reason) }
}

test('a node that was killed just after a final payment refuses rules that change it, and keeps its data', async () => {
  const { startNode, ask, files } = await project(1)
  const first = await startNode(coin())
  const { block } = JSON.parse(await ask('submit', 'alice bob 5', '--await', 'final', '--json'))
  await first.kill()

  const before = files()
  for (const [code, reason] of [
    [coin('', '100 * amount'), /^[^\n]*another state after the final block at height[^\n]*\n$/],
    [coin('state: { alice: 1 },'), /^[^\n]*cannot replay .* alice has too little.*old rules.*\n$/],
    [coin('apply: undefined, state: undefined,'), /another state after the final block/],
  ] as const)
    expect(await (await startNode(code)).result).toMatchObject(refusal(reason))
  expect(files()).toEqual(before)

  const harmless = 'difficulty: () => 0.9, head: (a, b) => (b.height > a.height ? b : a),'
  await startNode(coin(harmless, `(height > ${block.height} ? 100 : 1) * amount`))
  expect(await ask('get', 'bob', '--final')).toBe('5\n')
})

test('a rule that finalises later keeps the record of what was final', async () => {
  const { startNode, ask } = await project(1)
  const first = await startNode(coin())
  await ask('submit', 'alice bob 5', '--await', 'final')
  await first.kill()
  const later = 'final: (head) => head.ancestor(1e6),'
  const second = await startNode(coin(later))
  await ask('submit', 'alice carol 1')
  await second.kill()
  const { result } = await startNode(coin(later, "(to === 'bob' ? 100 : 1) * amount"))
  expect(await result).toMatchObject(refusal(/another state/))
})

test('up shows the refusal, and a node without a usable record accepts the new states once', async () => {
  const { run, up, startNode, ask, record } = await project(1)
  await up(coin())
  await ask('submit', 'alice bob 5', '--await', 'final')
  await run('down')
  const edited = coin('', '100 * amount')
  expect(await up(edited)).toMatchObject(
    refusal(/^quorate: node 0 ended with 2: the rules of coin .* delete \S+final-state, .*\n$/),
  )

  rmSync(record)
  await up(edited)
  expect(await ask('get', 'bob', '--final')).toBe('500\n')
  await run('down')
  expect(await up(coin())).toMatchObject(refusal(/another state/))

  writeFileSync(record, 'damaged')
  const { log } = await startNode(coin())
  expect(await ask('get', 'bob', '--final')).toBe('5\n')
  expect(log()).toContain('a file is damaged')
})

test('after a reorg has undone final blocks, the record follows the new branch', async () => {
  const folder = temporaryFolder()
  const ports = await freePorts(4)
  const peers = ports.slice(2).map((port) => `127.0.0.1:${port}`)
  // A branch that node 1 began always wins, even if it is shorter.
  const head = `head: (a, b) => {
    const rank = (block) => 1e9 * block.ancestor(block.height - 1).maker + block.height
    return rank(b) > rank(a) ? b : a
  },`
  const startNode = async (id: number, paid?: string) => {
    writeFileSync(join(folder, `${id}.mjs`), coin(head, paid))
    const words = `node --protocol ./${id}.mjs --id ${id} --data ${id} --nodes ${peers.join()} --client-port ${ports[id]}`
    const { process: child, result } = start(words.split(' '), {}, folder)
    const stop = async () => void (child.kill('SIGTERM') && (await result))
    onTestFinished(stop)
    await Promise.race([result, new Promise((ready) => child.stdout?.once('data', ready))])
    return stop
  }
  const ask = async (id: number, ...words: string[]) =>
    (await quorateIn(folder, ...words, '--port', `${ports[id]}`)).stdout
  const stopAlone = await startNode(1)
  await ask(1, 'submit', 'alice carol 7', '--await', 'final')
  await stopAlone()
  const stopFirst = await startNode(0)
  await ask(0, 'submit', 'alice bob 6', '--await', 'final')
  const stopSecond = await startNode(1)
  await expect.poll(() => ask(0, 'get', 'carol'), eventually).toBe('7\n')
  await Promise.all([stopFirst(), stopSecond()])

  await startNode(0, "(to === 'bob' ? 100 : 1) * amount")
  expect(await ask(0, 'get', 'carol')).toBe('7\n')
})

test.each([
  ['loses', 3],
  ['loses', 1],
  ['alters', 1],
] as const)('up refuses a log whose edit %s a write, with --nodes %i', async (change, nodes) => {
  const { run, up } = await project(nodes)
  await up(fixedLeader)
  await run('put', 'total', 'five')
  await run('down')
  expect(await up(editedLogs[change])).toMatchObject(
    refusal(/^quorate: node \d .*no longer gives the keys and values .* at revision 2: .*\n$/),
  )
  await up(`${fixedLeader}\n// A harmless edit.`)
  expect((await run('get', 'total')).stdout).toBe('five\n')
})

test('a backup of stopped nodes refuses an edit that loses or alters a write', async () => {
  const { run, up, edit, record } = await project(1)
  const withStoredLog = (code: string) =>
    code.replace(
      "leader: 'leader',",
      '$& storedLogOf: (node) => ({ snapshotIndex: 0, lastTerm: 0, entries: node.log }),',
    )
  const backup = () => run('backup', 'saved', '--from', 'quorate-data')
  await up(withStoredLog(fixedLeader))
  await run('put', 'total', 'five')
  await run('down')
  expect((await backup()).exitCode).toBe(0)
  for (const code of Object.values(editedLogs)) {
    edit(withStoredLog(code))
    expect(await backup()).toMatchObject(
      refusal(/^quorate: the stored log of fixed-leader does not give .* at revision 2\. .*\n$/),
    )
  }
  rmSync(record)
  expect((await backup()).exitCode).toBe(0)
})
