import { copyFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { prose, quorateIn } from '../testing/command.ts'

const chains = join(import.meta.dirname, '../../../../bench/bugs/chains')

function check(file: string, ...flags: string[]) {
  const folder = temporaryFolder()
  copyFileSync(join(chains, file), join(folder, file))
  return quorateIn(folder, 'check', `./${file}`, '--threads', '1', ...flags)
}

for (const [file, verdict] of [
  ['aura.ts', /violated: .*finalised block/],
  ['clique.ts', /violated: .*chain growth/],
] as const) {
  test(
    `the deep search finds the bug of ${file} in derived worlds`,
    longUnless(file === 'aura.ts'),
    async () => {
      const { exitCode, stdout } = await check(file, '--search', 'deep')
      expect([exitCode, stdout]).toEqual([1, expect.stringMatching(verdict)])
    },
  )
}

test.each(['clique.ts --param fixed=1', 'proof-of-work.ts'])(
  '%s holds',
  { tags: 'long' },
  async (words) => {
    const [file, ...flags] = words.split(' ')
    expect((await check(file as string, ...flags, '--steps', '300000')).exitCode).toBe(0)
  },
)

test('the rule gets the whole text of a world, and again from its counterexample', async () => {
  const folder = temporaryFolder()
  writeFileSync(
    join(folder, 'seats.mjs'),
    `import { defineChain } from 'quorate'
      export default defineChain({
        name: 'seats',
        apply: (state, text) => void state.set(text, (state.get(text) ?? 0) + 1),
        invariants: [{ property: 'sold once', holds: (state) => state.get('seat #5') !== 2 }],
      })`,
  )
  const commands = [{ submit: 'seat #5' }, { submit: 'seat #5', nonce: 2 }]
  const world = { nodes: 1, commands, bounds: { blocks: 1 } }
  writeFileSync(join(folder, 'world.json'), JSON.stringify(world))
  for (const words of ['check ./seats.mjs --world world.json --trace a.json', 'replay a.json']) {
    const { exitCode, stdout, stderr } = await quorateIn(folder, ...words.split(' '))
    expect(exitCode, stdout + stderr).toBe(1)
    expect(stdout).toContain('"seat #5" (nonce 2)')
    expect(stdout).not.toContain('#0')
  }
})

test('the headlines say that a chain has refused every transaction, and why', async () => {
  const folder = temporaryFolder()
  writeFileSync(
    join(folder, 'seats.mjs'),
    `import { defineChain } from 'quorate'
      export default defineChain({
        name: 'seats',
        apply: (state, text) => (/#\\d+$/.test(text) ? state.set(text, Date.now()) : 'which seat?'),
        transactions: ['ann buys a seat'],
        invariants: [{ property: 'few', holds: (state) => state.size < 2 }],
      })`,
  )
  const run = await quorateIn(folder, 'run', './seats.mjs', '--until', '10')
  expect(prose(run.stdout)).toMatch(
    /^✓ held: .*, but the rule apply was not exercised: no transaction/,
  )
  expect(run.stdout).toContain('always refused "ann buys a seat" (which seat?)')
  const flags = ['--property', 'few', '--world', '1', '--steps', '0']
  const { exitCode, stdout, stderr } = await quorateIn(folder, 'check', './seats.mjs', ...flags)
  expect([exitCode, prose(stdout)]).toEqual([
    3,
    expect.stringContaining('no transaction was applied'),
  ])
  expect(stderr).toContain('calls Date.now(), so the nodes may get different states')
})
