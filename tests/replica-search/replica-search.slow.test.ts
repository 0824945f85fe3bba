// The short form of `npm run replica-search`: see README.md.
import type { TestResult } from 'quorate/engines'
import { describe, expect, test } from 'vitest'
import { quorateIn } from '../../packages/cli/src/testing/command.ts'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { longUnless } from '../../packages/primitives/src/testing/long-tier.ts'
import { bundleSystem, type SystemVariant } from './testing/bundle-system.ts'
import type { Case } from './testing/facts.ts'
import {
  type PlantedBug,
  previewServesGuess,
  replayForgetsLaterHashes,
  restoredDirectoryIgnoresPeers,
} from './testing/planted-bugs.ts'
import type { Request } from './testing/requests.ts'
import { writeScenarioPlan } from './testing/scenario-plan.ts'
import { searchFlags } from './testing/search-flags.ts'

async function testSystem(flags: readonly string[], variant?: SystemVariant): Promise<TestResult> {
  const folder = temporaryFolder()
  const system = await bundleSystem(folder, variant)
  const words = ['test', system, ...flags, '--no-shrink', '--json']
  const { stdout, stderr } = await quorateIn(folder, ...words)
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout)
}

const namesWith = (verdict: string, { properties }: TestResult) =>
  properties.filter((one) => one.verdict === verdict).map(({ name }) => name)

for (const size of ['--runs=1 --for=6s', '--runs=3 --for=12s'])
  test(
    `replicas keep their promises through upgrades and restores: ${size}`,
    longUnless(size.includes('--runs=1')),
    async () => {
      const flags = ['--seed=32', ...size.split(' '), '--threads=1']
      const result = await testSystem([...searchFlags, ...flags])
      expect(namesWith('violated', result)).toEqual([])
      expect(namesWith('held', result)).toEqual(
        expect.arrayContaining([
          'the replicas keep one ledger',
          'acknowledged history is not rewritten',
          'no healthy replica stops',
          'all replicas answer after the remedies',
          'sometimes: the machine switches to version 2',
          'sometimes: a command is deferred behind a walk',
        ]),
      )
    },
  )

test('a release that computes another result is stopped', async () => {
  const flaw = { flaw: 'other result', changesReplay: true, isFixedPartly: false } as const
  const plan = writeScenarioPlan([
    { type: 'pay', host: 0, id: 1 },
    { type: 'operate', action: { kind: 'canary', host: 0, isPeerDown: false, ...flaw } },
    { type: 'pay', host: 1, id: 2 },
    { type: 'read', host: 0 },
  ])
  const result = await testSystem(['--plan', plan, '--runs=1'], {
    snapshotEntriesChoices: [1_000],
  })
  expect(namesWith('violated', result)).toEqual([])
  expect(namesWith('held', result)).toContain('sometimes: a replica with another result is stopped')
})

/** Requests of the kinds that the search draws, in an order that triggers a bug with any seed. */
interface BugTrigger {
  readonly name: string
  readonly bug: PlantedBug
  readonly requests: readonly Request[]
  /** The property that the bug violates. */
  readonly property: string
  /** What happens instead without the bug. */
  readonly safeguard: Case
}

const scenarios: BugTrigger[] = [
  {
    name: 'a restore beside a running cluster',
    bug: restoredDirectoryIgnoresPeers,
    requests: [
      { type: 'operate', action: { kind: 'restore', way: 'beside the running cluster', host: 0 } },
      { type: 'pay', host: 1, id: 1 },
      { type: 'read', host: 0 },
    ],
    property: 'no acknowledged payment is lost',
    safeguard: 'a restored directory is refused',
  },
  {
    name: 'a changed command after keepThisState',
    bug: replayForgetsLaterHashes,
    requests: [
      { type: 'operate', action: { kind: 'keep state', host: 0 } },
      { type: 'pay', host: 0, id: 1 },
      { type: 'operate', action: { kind: 'change command', host: 0 } },
    ],
    property: 'acknowledged history is not rewritten',
    safeguard: 'a command that was changed in place is refused',
  },
  {
    name: 'an upgrade whose migration draws a random number',
    bug: previewServesGuess,
    requests: [
      { type: 'pay', host: 0, id: 1 },
      { type: 'operate', action: { kind: 'upgrade', host: 0 } },
      { type: 'read', host: 0 },
    ],
    property: 'a reader gets only committed values',
    safeguard: 'the machine switches to version 2',
  },
]

describe.for(scenarios)('$name', ({ bug, requests, property, safeguard }) => {
  // No snapshot is due within a scenario, so a restart replays the whole log.
  const runWith = (planted: PlantedBug) =>
    testSystem(['--plan', writeScenarioPlan(requests), '--runs=1'], {
      bug: planted,
      snapshotEntriesChoices: [1_000],
    })

  // This tests the search's checks rather than the product.
  test(`violates '${property}' with the bug`, { tags: 'long' }, async () => {
    expect(namesWith('violated', await runWith(bug))).toEqual([property])
  })

  test('violates nothing without the bug', async () => {
    const result = await runWith([])
    expect(namesWith('violated', result)).toEqual([])
    expect(namesWith('held', result)).toEqual(
      expect.arrayContaining([property, `sometimes: ${safeguard}`]),
    )
  })
})

test('a planted bug that no longer fits the sources is refused', async () => {
  const bug = [{ file: 'replica/replica.ts', right: 'no such code', wrong: '' }]
  await expect(bundleSystem(temporaryFolder(), { bug })).rejects.toThrow(
    'replica/replica.ts does not have "no such code" exactly once',
  )
})
