import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const languages = [
  { language: 'js', isInstalled: true },
  { language: 'python', isInstalled: spawnSync('python3', ['--version']).status === 0 },
  { language: 'go', isInstalled: spawnSync('go', ['version']).status === 0 },
]

for (const { language, isInstalled } of languages) {
  test.skipIf(!isInstalled)(
    `a new node in ${language} passes echo in virtual and in real time, and loses an element in a partition (needs ${language})`,
    // main-jobs.slow.test.ts runs the node in JavaScript.
    longUnless(language !== 'js'),
    async () => {
      const folder = temporaryFolder()
      const { stdout } = await quorateIn(folder, 'new', 'my-node', '--node', language)
      const [words = [], flawed = []] = Array.from(
        stdout.matchAll(/npx quorate (.*)/g),
        ([, command = '']) => command.split(' '),
      )

      const virtual = await quorateIn(folder, ...words)
      expect(virtual.stdout).toMatch(/held: echo passed .* in virtual time/s)
      const real = await quorateIn(folder, ...words, '--real-time', '--for', '1s')
      expect(real.stdout).toMatch(/held: echo passed seed 1 in real time/)

      const partitioned = await quorateIn(folder, ...flawed, '--no-shrink')
      expect(partitioned.stdout).toMatch(/^× violated: .* ‘no element is lost’/)
      const connected = await quorateIn(folder, ...flawed.slice(0, flawed.indexOf('--faults')))
      expect(connected.stdout).toMatch(/held: g-set/)
    },
  )
}

test('a node is not written in an unknown language, or over an existing file', async () => {
  const folder = temporaryFolder()
  expect(await quorateIn(folder, 'new', 'a', '--node', 'rust')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('python, js, go'),
  })
  expect(readdirSync(folder)).toEqual([])

  await quorateIn(folder, 'new', 'a', '--node', 'js')
  expect(await quorateIn(folder, 'new', 'a', '--node', 'js')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('there is a file a.mjs already'),
  })
})

test.for(['register', 'broadcast'])(
  'a copy of the example %s holds in a simulation',
  async (example) => {
    const folder = temporaryFolder()
    await quorateIn(folder, 'new', 'mine', '--example', example)
    expect((await quorateIn(folder, 'run', './mine.ts')).stdout).toMatch(/^✓ held/)
  },
)

// lease-lock-tutorial.slow.test.ts checks the third example.
test.for(['register', 'broadcast'])(
  'a copy of the example %s holds, with a world that is explored in full',
  { tags: 'long' },
  async (example) => {
    const folder = temporaryFolder()
    await quorateIn(folder, 'new', 'mine', '--example', example)
    const flags = ['--steps', '20000', '--threads', '1']
    const { stdout } = await quorateIn(folder, 'check', './mine.ts', ...flags)
    expect(stdout).toMatch(
      /^✓ held: mine broke none .*\n {2}(Proved for all runs|Each proved in at least one) of [1-9]/s,
    )
  },
)

test('--chain refuses an example that is no chain', async () => {
  const words = ['new', 'mine', '--chain', '--example', 'register']
  expect(await quorateIn(temporaryFolder(), ...words)).toMatchObject({
    exitCode: 2,
    stderr: 'quorate: the example register is not a chain: leave out --chain\n',
  })
})
