import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'

const eventually = { timeout: 120_000, interval: 50 }

/** A branch that node 1 began always wins, so the test does not depend on who finds more blocks. */
const chainFile = (more = '') => `import { defineChain } from 'quorate'
const rank = (block) => 1e9 * block.ancestor(block.height - 1).maker + block.height
export default defineChain({
  name: 'coin', intervalMs: 200, state: { alice: 10 }, ${more}
  head: (current, added) => (rank(added) > rank(current) ? added : current),
  final: (head) => head.ancestor(1e6),
  apply(state, transaction) {
    const [from, to, amount] = transaction.split(' ')
    if ((state.get(from) ?? 0) < amount) return from + ' has too little'
    state.set(from, state.get(from) - amount)
    state.set(to, (state.get(to) ?? 0) + Number(amount))
  },
})`

async function twoNodes() {
  const folder = temporaryFolder()
  const ports = await freePorts(4)
  const peers = ports.slice(2).map((port) => `127.0.0.1:${port}`)
  const startNode = async (id: number, { file = chainFile(), flags = [] as string[] } = {}) => {
    writeFileSync(join(folder, `coin-${id}.mjs`), file)
    const words = `node --protocol ./coin-${id}.mjs --id ${id} --data data-${id} --nodes ${peers.join()} --client-port ${ports[id]} --checkpoint-bytes 500`
    const { process: child, result } = start([...words.split(' '), ...flags], {}, folder)
    let output = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (text) => (output += text))
    const stop = async () => child.kill('SIGKILL') && (await result)
    onTestFinished(async () => void (await stop()))
    await expect.poll(() => output, eventually).toMatch(/^ready$/m)
    return { stop, log: () => output }
  }
  const ask = (id: number, ...words: string[]) =>
    quorateIn(folder, ...words, '--port', `${ports[id]}`)
  return { startNode, ask, ports }
}

test('a double spend is undone, and submit says so while it waits and after a restart', async () => {
  const { startNode, ask, ports } = await twoNodes()
  const alone = await startNode(1)
  expect((await ask(1, 'submit', 'alice carol 7')).exitCode).toBe(0)
  await alone.stop()

  const first = await startNode(0)
  for (const text of ['alice bob 6', 'alice dave 1'])
    expect((await ask(0, 'submit', text)).stdout).toMatch(/^Included/)
  expect((await ask(0, 'submit', 'alice bob 6')).stdout).toContain('submitted before')
  expect(await ask(0, 'submit', 'alice bob 6', '--nonce', '2')).toMatchObject({
    exitCode: 1,
    stdout: 'Refused: alice has too little\n',
  })
  expect((await ask(0, 'submit', 'alice bob many')).stdout).toContain('has NaN')
  expect(await ask(0, 'get', 'bob')).toMatchObject({
    stdout: '6\n',
    stderr: expect.stringMatching(/^Read on node 0 at height \d+/),
  })

  const client = connect({ endpoints: [`127.0.0.1:${ports[0]}`] })
  onTestFinished(() => client.close())
  const polls: unknown[] = []
  const options = { awaits: 'final', timeoutMs: 120_000, onProgress: () => polls.push(0) } as const
  const waiting = client.submit('alice bob 6', options).catch((error: unknown) => error)
  await expect.poll(() => polls.length, eventually).toBeGreaterThan(0)
  // Node 1 hardly mines now, so no further reorg follows.
  const second = await startNode(1, { flags: ['--hashes-per-second', '1'] })
  expect(await waiting).toMatchObject({ reason: 'alice has too little', undoneBlock: {} })
  expect((await ask(0, 'submit', 'alice dave 1')).stdout).toMatch(/Undone: .*\nIncluded again at/)

  await first.stop()
  await second.stop()
  await startNode(0)
  expect(await ask(0, 'submit', 'alice bob 6')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(/^Undone: .*\nNow refused: alice has too little\n$/),
  })
  expect((await ask(0, 'get', '', '--prefix')).stdout).toMatch(/^alice\t\d\ncarol\t7\n/)
  expect(await ask(0, 'get', 'bob')).toMatchObject({ exitCode: 1, stdout: '' })
  expect(JSON.parse((await ask(0, 'get', 'alice', '--final', '--json')).stdout)).toEqual({
    key: 'alice',
    value: 10,
    node: 0,
    block: { id: 'genesis', height: 0 },
    isFinal: true,
  })

  const strict = await startNode(1, { file: chainFile('valid: (block) => block.maker === 1,') })
  await expect
    .poll(strict.log, eventually)
    .toMatch(/rejected block \w+ at height \d+ from node 0: the rule valid returned false/)
})

test('get lists a state of many pages, on the node that --node names', async () => {
  const folder = temporaryFolder()
  const state =
    "state: Object.fromEntries(Array.from({ length: 3000 }, (_, i) => ['key' + i, 'x'.repeat(99)])),"
  writeFileSync(join(folder, 'coin.mjs'), chainFile(state))
  const run = (words: string) => quorateIn(folder, ...words.split(' '))
  onTestFinished(async () => void (await run('down')))
  expect(
    (await run(`up ./coin.mjs --nodes 2 --port ${await firstOfFreePorts(2)} --detach`)).exitCode,
  ).toBe(0)
  const { stdout, stderr } = await run('get key --prefix --node 1')
  const keys = Array.from({ length: 3_000 }, (_, i) => `key${i}`).sort()
  expect(stdout.replaceAll(/\t.*/g, '')).toBe(`${keys.join('\n')}\n`)
  expect(stderr).toContain('on node 1')
  for (const words of ['get a --node 2', 'get a --revision 1'])
    expect((await run(words)).exitCode).toBe(2)
})

test('the rule gets the whole text, and a nonce makes the text count again', async () => {
  const { startNode, ask, ports } = await twoNodes()
  await startNode(0, {
    file: `import { defineChain } from 'quorate'
export default defineChain({
  name: 'seats', intervalMs: 100,
  apply: (state, text) => void state.set(text, (state.get(text) ?? 0) + 1),
})`,
  })
  const text = 'ann buys seat #7'
  expect((await ask(0, 'submit', text)).stdout).toMatch(/^Included/)
  expect((await ask(0, 'submit', text)).stdout).toMatch(/submitted before.*--nonce/)
  expect((await ask(0, 'submit', text, '--nonce', '2')).stdout).toMatch(/^Included/)
  expect(await ask(0, 'submit', text, '--nonce', '0')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('a whole number from 1'),
  })
  expect(await ask(0, 'submit', `${'a'.repeat(997)} #7`)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(
      "1003 bytes is too large: the limit is 1000 bytes (the nonce ' #0' adds 3 bytes)",
    ),
  })

  const client = connect({ endpoints: [`127.0.0.1:${ports[0]}`] })
  onTestFinished(() => client.close())
  expect(await client.submit(Buffer.from(text))).toHaveProperty('isRepeat')
  expect(await client.submit(text, { nonce: 2 })).toHaveProperty('isRepeat')
  await client.submit(Buffer.from('é #1'), { nonce: 3 })
  await expect(client.submit(text, { nonce: -1 })).rejects.toThrow(RangeError)
  expect((await client.readState('', { prefix: true })).entries).toEqual([
    { key: text, value: 2 },
    { key: 'é #1', value: 1 },
  ])
})

test('a chain without a state stores the bytes of a text, and appends only a nonce', async () => {
  const { startNode, ask } = await twoNodes()
  await startNode(0, {
    file: `import { defineChain } from 'quorate'
export default defineChain({ name: 'texts', intervalMs: 100 })`,
  })
  const blockOf = async (...words: string[]) =>
    JSON.parse((await ask(0, 'submit', ...words, '--json')).stdout).block.id
  const [first, again] = [await blockOf('seat'), await blockOf('seat', '--nonce', '7')]
  expect(again).not.toBe(first)
  expect(await blockOf('seat #7')).toBe(again)
})
