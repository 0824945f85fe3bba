import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test } from 'vitest'
import { quorateIn, start } from '../testing/command.ts'

const root = join(import.meta.dirname, '../../../..')
const durableIds = join(root, 'packages/system-tester/src/job/testing/durable-ids/node.mjs')
const small = ['--node-count', '1', '--time-limit', '4', '--rate', '5', '--budget', '1h']
const search = ['test', '-w', 'unique-ids', '--bin', durableIds, ...small]

async function resultIn(folder: string, ...words: string[]) {
  const { exitCode, stdout } = await quorateIn(folder, ...words.toSpliced(1, 0, '--json'))
  return { exitCode, ...JSON.parse(stdout) }
}

test('a search stops at the first seed that fails, and its commands repeat the failure', async () => {
  const folder = temporaryFolder()
  const found = await resultIn(
    folder,
    ...search,
    '--junit',
    'junit.xml',
    '--seed',
    '13',
    'no-directory-sync',
  )
  const verdicts = found.runs.map(({ verdict }: { verdict: string }) => verdict)
  expect([found.exitCode, verdicts.indexOf('violated'), verdicts.length > 1]).toEqual([
    1,
    verdicts.length - 1,
    true,
  ])
  expect(found.shrunk.requests).toHaveLength(1)
  expect(found.shrunk.lostWrites).not.toEqual([])
  const junit = readFileSync(join(folder, 'junit.xml'), 'utf8')
  expect(junit).toContain(`tests="${verdicts.length}" failures="1" errors="0"`)
  expect(junit).toMatch(
    /<failure type="violated" message="ids are unique: n0 generated the id &quot;/,
  )
  for (const { replay, traceHash } of [found, found.shrunk]) {
    const again = await resultIn(folder, ...replay.split(' ').slice(1), '--no-shrink')
    expect(again).toMatchObject({ exitCode: 1, traceHash })
  }
})

test('a file defines a workload, and an assertion that no seed reaches leaves no verdict', {
  tags: 'long',
}, async () => {
  const folder = temporaryFolder()
  const page = readFileSync(join(root, 'docs/reference/programs.md'), 'utf8')
  writeFileSync(join(folder, 'bank.ts'), /```ts\n(.*?)```/s.exec(page)?.[1] ?? '')
  writeFileSync(
    join(folder, 'bank.mjs'),
    `import { createInterface } from 'node:readline'
const balances = [100, 100, 100]
for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest, body: { type, msg_id, from, to, amount } } = JSON.parse(line)
  if (type === 'transfer') [balances[from], balances[to]] = [balances[from] - amount, balances[to] + amount]
  if (type === 'transfer' && from === to && process.argv[2] === 'careful') balances[to] -= amount
  console.error('[quorate] sometimes false an account is closed')
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: type + '_ok', in_reply_to: msg_id, balances } }))
}`,
  )
  const words = [
    'test',
    '-w',
    './bank.ts',
    '--bin',
    'bank.mjs',
    ...small,
    '--nemesis',
    'pause',
    '--test-count',
    '4',
  ]
  const careful = await resultIn(folder, ...words, 'careful')
  expect([careful.exitCode, careful.runs.length, careful.properties.at(-1).name]).toEqual([
    3,
    4,
    'sometimes: an account is closed',
  ])
  const { exitCode, shrunk } = await resultIn(folder, ...words)
  expect([exitCode, shrunk.requests.map(({ f }: { f: string }) => f)]).toEqual([1, ['transfer']])
  expect((await resultIn(folder, ...shrunk.replay.split(' ').slice(1))).exitCode).toBe(1)
})

test.for([
  ['export default {}', /must export by default/],
  [
    'export default { requests: () => () => 1, finalRequest: [], properties: { a() {} } }',
    /unknown key 'finalRequest': .*Did you mean finalRequests/,
  ],
  [
    'export default { requests: () => () => 1, properties: { a() {} } }',
    /requests: a request must be an object/,
  ],
  [
    'export default { requests: () => () => ({ type: "generate" }), properties: { a: () => false } }',
    /a: a property must return/,
  ],
] as const)('the workload %s gets a one-line error', async ([text, message]) => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'w.mjs'), text)
  const { exitCode, stderr } = await quorateIn(
    folder,
    'test',
    '-w',
    './w.mjs',
    '--bin',
    durableIds,
    '--node-count',
    '1',
    '--time-limit',
    '1',
  )
  expect(exitCode).toBe(2)
  expect(stderr.trim().split('\n').at(-1)).toMatch(message)
})

test.runIf(process.platform === 'linux')(
  'Ctrl-C ends a search, and leaves no process and no temporary file (needs Linux)',
  { tags: 'long' },
  async () => {
    const temporary = temporaryFolder()
    const marker = `search-${process.pid}`
    const running = start(
      [...search, marker],
      { TMPDIR: temporary, NODE_COMPILE_CACHE: temporaryFolder() },
      temporaryFolder(),
    )
    onTestFinished(() => void running.process.kill('SIGKILL'))
    // Each thread has a folder of its own.
    await expect.poll(() => readdirSync(temporary).length, { timeout: 120_000 }).toBeGreaterThan(1)
    running.process.kill('SIGINT')
    expect((await running.result).exitCode).toBe(130)
    expect(readdirSync(temporary)).toEqual([])
    await expect
      .poll(() => spawnSync('pgrep', ['-f', marker]).status, { timeout: 60_000 })
      .not.toBe(0)
  },
)

test('a search does not blame a correct echo node for faults that nobody asked for', {
  tags: 'long',
}, async () => {
  const folder = temporaryFolder()
  await quorateIn(folder, 'new', 'node', '--node', 'js')
  const [bin = ''] = readdirSync(folder)
  const echo = ['-w', 'echo', '--bin', bin, '--budget', '1h', '--test-count', '3']
  expect(await resultIn(folder, 'test', ...echo)).toMatchObject({ exitCode: 0, verdict: 'held' })
})
