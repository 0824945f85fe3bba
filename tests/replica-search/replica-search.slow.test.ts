// The short form of `npm run replica-search`: see "The search of embedded replicas" in CONTRIBUTING.md.
import type { TestResult } from '@quorate/engines'
import { expect, test } from 'vitest'
import { quorateIn, temporaryFolder } from '../../packages/cli/src/testing/command.ts'
import { bundleSystem } from './testing/bundle-system.ts'
import {
  type PlantedBug,
  replayForgetsLaterHashes,
  restoredDirectoryIgnoresPeers,
} from './testing/planted-bugs.ts'
import { searchFlags } from './testing/search-flags.ts'

async function search(flags: string, bug?: PlantedBug): Promise<TestResult> {
  const folder = temporaryFolder()
  const words = [...searchFlags, ...`${flags} --threads 1 --no-shrink --json`.split(' ')]
  const { stdout, stderr } = await quorateIn(
    folder,
    'test',
    await bundleSystem(folder, bug),
    ...words,
  )
  expect(stdout, stderr).not.toBe('')
  return JSON.parse(stdout)
}

const namesWith = (verdict: string, { properties }: TestResult) =>
  properties.filter((one) => one.verdict === verdict).map(({ name }) => name)

test('replicas keep their promises through upgrades, restores and a diverging release', async () => {
  const result = await search('--seed 31 --test-count 3 --time-limit 12')
  expect(namesWith('violated', result)).toEqual([])
  expect(namesWith('held', result)).toEqual(
    expect.arrayContaining([
      'the replicas keep one ledger',
      'acknowledged history is not rewritten',
      'no healthy replica stops',
      'all replicas answer after the remedies',
      'sometimes: the machine switches to version 2',
      'sometimes: a restored directory is refused',
      'sometimes: a replica with another result is stopped',
    ]),
  )
})

// Any change to the replicas can change a seed's timing, so a bug has more seeds than the first, which is enough today.
test.for([
  {
    name: 'a restored directory that ignores its peers',
    bug: restoredDirectoryIgnoresPeers,
    seeds: [178, 351, 136],
    // Which of these fails first depends on the replica that is asked next.
    property: /^(the replicas keep one ledger|no acknowledged payment is lost)$/,
  },
  {
    name: 'a replay that forgets the saved hashes',
    bug: replayForgetsLaterHashes,
    seeds: [66, 722],
    property: /^acknowledged history is not rewritten$/,
  },
])('the search finds $name', async ({ bug, seeds, property }) => {
  let violated: string[] = []
  for (const seed of seeds) {
    violated = namesWith('violated', await search(`--seed ${seed} --test-count 1`, bug))
    if (violated.length > 0) break
  }
  expect(violated).toEqual([expect.stringMatching(property)])
})

test('a planted bug that no longer fits the sources is refused', async () => {
  const bug = [{ file: 'replica/replica.ts', right: 'no such code', wrong: '' }]
  await expect(bundleSystem(temporaryFolder(), bug)).rejects.toThrow(
    'replica/replica.ts does not have "no such code" exactly once',
  )
})
