import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Supervisor } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { installBundle } from '../testing/install-bundle.ts'

/** The programs that the pages of the library print, run in a project that has the bundle installed. */

const root = new URL('../../../../', import.meta.url)
const project = mkdtempSync(join(tmpdir(), 'quorate-pages-'))
const pollOptions = { timeout: 120_000 }
const programs = ['store', 'replicas'].flatMap((page) => {
  const text = readFileSync(new URL(`docs/run/${page}.md`, root), 'utf8')
  return Array.from(
    text.matchAll(/```js\n(\/\/ (\S+)\n.*?)\n```/gs),
    ([, code = '', name = '']) => ({ name, code }),
  )
})

beforeAll(() => {
  installBundle(project)
  for (const { name, code } of programs) writeFileSync(join(project, name), code)
})

afterAll(() => rmSync(project, { recursive: true, force: true }))

/** Starts a program, and adds what it prints to `lines`. */
function run(words: readonly string[], lines: string[], env = {}) {
  const child = spawn(process.execPath, words, {
    cwd: project,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  createInterface(child.stdout).on('line', (line) => lines.push(line))
  const closed = once(child, 'close')
  const kill = async () => {
    child.kill('SIGKILL')
    await closed
  }
  onTestFinished(kill)
  return { closed, kill }
}

async function threeOf(program: string) {
  const env = { MEMBERS: (await freePorts(3)).map((port) => `127.0.0.1:${port}`).join() }
  const lines: string[] = []
  return { lines, start: () => ['0', '1', '2'].map((self) => run([program, self], lines, env)) }
}

test('each program has fewer than twenty lines', () => {
  expect(programs.map(({ code }) => code.split('\n').length < 20)).toEqual([true, true, true, true])
})

for (const [program, protocol, nodes, printed] of [
  ['client.mjs', 'raft', 1, ['put config/colour blue', 'put config/colour green']],
  ['signed.mjs', 'tendermint', 4, ['retreat']],
  ['signed.mjs', 'hotstuff', 4, ['retreat']],
] as const) {
  test(
    `${program} runs against ${protocol}, and exits`,
    longUnless(protocol !== 'hotstuff'),
    async () => {
      const cluster = await Supervisor.start({
        protocol,
        nodes,
        program: new URL('packages/cli/bundle-under-test/node-process.js', root),
      })
      onTestFinished(() => cluster.stop())
      const lines: string[] = []
      const { closed } = run(
        [program, cluster.keysDirectory ?? [], cluster.endpoints].flat(),
        lines,
      )
      expect(await closed).toEqual([0, null])
      expect(lines).toEqual(printed)
    },
  )
}

test('the job fails over with a higher token when its instance is killed', {
  tags: 'long',
}, async () => {
  const { lines, start } = await threeOf('job.mjs')
  const instances = start()
  const latest = () => lines.at(-1)?.match(/\d+/g)?.map(Number) ?? []
  await expect.poll(latest, pollOptions).toHaveLength(2)
  const [worker = 0, token = 0] = latest()
  await instances[worker]?.kill()
  await expect.poll(() => latest()[0], pollOptions).not.toBe(worker)
  expect(latest()[1]).toBeGreaterThan(token)
})

test('the counter continues after all instances are killed', { tags: 'long' }, async () => {
  const { lines, start } = await threeOf('counter.mjs')
  const instances = start()
  await expect.poll(() => lines.length, pollOptions).toBeGreaterThan(2)
  await Promise.all(instances.map(({ kill }) => kill()))
  const before = lines.splice(0).map(Number)
  start()
  await expect.poll(() => lines.length, pollOptions).toBeGreaterThan(0)
  expect(new Set(before).size).toBe(before.length)
  expect(Number(lines[0])).toBeGreaterThan(Math.max(...before))
})
