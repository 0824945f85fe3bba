import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import type { IncentivesReport } from 'quorate/engines'
import { describe, expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const examples = join(import.meta.dirname, '../../../../examples/chains')
const example = (name: string) => join(examples, `${name}.ts`)
const policy = 'selfish-mining'
/** The tests of the search itself, and of the tutorial, use the whole budget. */
const smallBudget = ['--budget-factor', '0.25']

/** A folder with `chain.ts`, which declares these members. */
function folderWith(members: string): string {
  const folder = temporaryFolder()
  const text = `import { defineChain } from 'quorate'\nexport default defineChain({ name: 'chain',\n${members} })`
  writeFileSync(join(folder, 'chain.ts'), text)
  return folder
}

const selfishMining = ['incentives', './chain.ts', '--policy', policy, ...smallBudget, '--json']

test('the report is the same in any number of threads', { tags: 'long' }, async () => {
  const folder = folderWith('')
  const reportIn = async (threads: string) => {
    const { stdout } = await quorateIn(folder, ...selfishMining, '--threads', threads)
    return { ...JSON.parse(stdout), wallSeconds: 0 }
  }
  expect(await reportIn('2')).toEqual(await reportIn('1'))
})

test('the run and the page of a report show the attack', async () => {
  const folder = folderWith('')
  const flags = ['--threads', '1', '--html', 'page.html']
  const { exitCode, stdout } = await quorateIn(folder, ...selfishMining, ...flags)
  const report: IncentivesReport = JSON.parse(stdout)
  expect(exitCode).toBe(0)
  // A small budget ends the search a little above Eyal and Sirer's threshold.
  const share = expect.toSatisfy((found) => found > 1 / 3 && found < 1 / 3 + 0.015)
  expect(report.thresholds).toEqual({ share, income: null })
  expect(
    readFileSync(join(folder, 'page.html'), 'utf8').match(/<svg/g)?.length,
  ).toBeGreaterThanOrEqual(2)

  const shown = await runPrinted(folder, report.attacks.share?.command)
  expect(shown.exitCode).toBe(0)
  expect(shown.stdout).toMatch(
    /Attacker: +(4[4-9]|5[0-2])[.\d]*% of the rewards.*\s40%\s+of\s+the\s+hash\s+power/s,
  )
})

/** Runs a command as the report prints it. */
function runPrinted(folder: string, command = '') {
  const words = command.match(/'[^']*'|\S+/g) ?? []
  return quorateIn(folder, ...words.slice(1).map((word) => word.replaceAll("'", '')))
}

const retargeting = (periodMs: string) => `difficulty(parent) {
  if (parent.height === 0 || parent.height % 100 !== 0) return parent.difficulty
  const speed = ${periodMs} / (parent.timeMs - parent.ancestor(100).timeMs)
  return parent.difficulty * Math.min(4, Math.max(1 / 4, speed))
}, valid: (block) => block.timeMs > block.parent.timeMs`

for (const [name, members, flags, expected] of [
  [
    'a limit on reorgs',
    `head: (current, added) =>
      added.work > current.work && current.height - current.commonAncestor(added).height <= 2 ? added : current,
    policies: { mine: { act: ({ own, others }) => (others > own ? 'adopt' : 'match') } }`,
    '--gamma 50% --policy mine',
    { failure: 'split', property: 'convergence' },
  ],
  [
    'no limit on timestamps',
    `${retargeting('1_000_000')}, policies: { mine: { timeMs: () => 365 * 86_400_000 } }`,
    '--policy mine',
    { failure: 'slow', property: 'pace', hashShare: 0.05 },
  ],
  [
    'seconds in place of milliseconds',
    retargeting('1_000'),
    '--seed 1',
    { failure: 'fast', hashShare: 0, message: expect.stringContaining('rule difficulty') },
  ],
] as const) {
  test(
    `${name} is a violation, which the printed run shows`,
    longUnless(expected.failure === 'fast'),
    async () => {
      const folder = folderWith(members)
      const words = ['incentives', './chain.ts', ...flags.split(' '), ...smallBudget, '--json']
      const { exitCode, stdout } = await quorateIn(folder, ...words, '--threads', '1')
      const { violation }: IncentivesReport = JSON.parse(stdout)
      expect([exitCode, violation]).toMatchObject([1, expected])
      const shown = await runPrinted(folder, `${violation?.command} --no-shrink`)
      expect(shown.stdout).toMatch(new RegExp(`^× violated: (.* ‘)?${violation?.property}`, 'm'))
    },
  )
}

test('a rule that reads the whole chain many times ends within the budget, without an answer', async () => {
  const folder = folderWith(`difficulty(parent) {
    for (let i = 0; i < 2_000; i += 1) parent.latest(parent.height)
    return 1
  }`)
  const words = ['incentives', './chain.ts', '--budget-factor', '0.01', '--threads', '1']
  const { exitCode, stdout } = await quorateIn(folder, ...words)
  expect(stdout).toMatch(/^When does cheating pay\? +… The rules are too costly/m)
  expect(exitCode).toBe(3)
})

test.each([
  ['nakamoto', '', 'write its rules with defineChain'],
  ['raft', '', 'raft is not a mined chain'],
  [example('aura'), '', 'is not a mined chain'],
  ['./chain.ts --gamma 2', '', "--gamma is '2'"],
  ['./chain.ts --budget-factor 0', '', "--budget-factor is '0'"],
  ['./chain.ts --policy mien', 'policies: { mine: {} }', 'Did you mean mine?'],
  ['./chain.ts --param attackGamma=1', '', 'set gamma or a policy instead'],
  ['./chain.ts', 'reward: (block) => block.miner.id', 'a block has no miner'],
])('incentives %s is refused in one line', async (words, members, reason) => {
  const { exitCode, stderr } = await quorateIn(
    folderWith(members),
    'incentives',
    ...words.split(' '),
  )
  const lines = stderr.trimEnd().split('\n')
  expect(lines.filter((line) => !/^after \d+ s: /.test(line))).toEqual([
    expect.stringContaining(reason),
  ])
  expect(exitCode).toBe(2)
})

describe('the example chains', () => {
  const names = readdirSync(examples).flatMap((file) => /^(.*)\.ts$/.exec(file)?.[1] ?? [])

  for (const name of names) {
    test(
      `${name} is short, and new writes a copy that runs`,
      longUnless(['heaviest', 'coin'].includes(name)),
      async () => {
        const folder = temporaryFolder()
        await quorateIn(
          folder,
          'new',
          'mine',
          ...(name === 'heaviest' ? ['--chain'] : ['--example', name]),
        )
        const text = readFileSync(join(folder, 'mine.ts'), 'utf8')
        expect(text).toContain("name: 'mine'")
        // The coin also has a state, its transactions and an invariant.
        expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(name === 'coin' ? 60 : 40)
        expect((await quorateIn(folder, 'run', './mine.ts', '--chaos')).stdout).toContain('✓ held')
      },
    )
  }

  test.each([
    ['clique', 'chain growth'],
    ['aura', 'finalised blocks agree'],
  ])('plain check finds the flaw of %s', { tags: 'long' }, async (name, property) => {
    const { exitCode, stdout } = await quorateIn(
      temporaryFolder(),
      'check',
      example(name),
      '--threads=1',
    )
    expect(exitCode).toBe(1)
    expect(stdout).toContain(`breaks the property ‘${property}’`)
  })

  test('compare invents no finality for them', { tags: 'long' }, async () => {
    const { exitCode, stdout } = await quorateIn(
      examples,
      'compare',
      './heaviest.ts',
      './clique.ts',
      'raft',
      '--nodes',
      '5',
      '--clients',
      '16',
      '--details',
    )
    expect(stdout).toMatch(/^final +[\d.]+ s; p99 [^;]*? – /m)
    expect(stdout).not.toMatch(/probability 0%|– times|p99 –/)
    expect(exitCode).toBe(0)
  })
})
