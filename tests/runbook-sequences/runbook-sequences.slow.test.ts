// The short form of `npm run runbook-sequences`: see README.md.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hasCommit, previousRelease } from '@quorate/cluster/testing/earlier-release'
import { beforeAll, describe, expect, test, vi } from 'vitest'
import { longUnless } from '../../packages/primitives/src/testing/long-tier.ts'
import { fixedAccidents } from './testing/accidents/fixed-accidents.ts'
import { type Build, bundleCommit, checkoutBuild } from './testing/builds.ts'
import { judge } from './testing/judge.ts'
import { fixedSequences } from './testing/sequences.ts'

vi.setConfig({ maxConcurrency: 3 })

const options = { build: checkoutBuild, timeoutMs: 120_000 }

// CI leaves out 'replicas-current-list', because 'store-current-list' has the same kinds of step. It runs one accident
// for each of Raft, Multi-Paxos and replicas.
const runsInCi = (name: string) =>
  name in fixedAccidents
    ? ['store-old-copy', 'multi-paxos-emptied-majority', 'replicas-old-copy'].includes(name)
    : name !== 'replicas-current-list'

for (const name of Object.keys(fixedSequences))
  test.concurrent(
    `the cluster is healthy after the sequence ${name}`,
    longUnless(runsInCi(name)),
    async () => {
      expect((await judge(name, options)).failure?.report).toBeUndefined()
    },
  )

/** Bundles a commit before the tests of a suite. */
function buildOf(commit: string): () => Build {
  let build: Build
  beforeAll(() => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-release-'))
    build = bundleCommit(commit, folder)
    return () => rmSync(folder, { recursive: true })
  })
  return () => build
}

const release07 = 'f4c2959b'

describe.runIf(hasCommit(release07))(
  'with Quorate 0.7.0 (needs the git history)',
  { tags: 'long' },
  () => {
    const release = buildOf(release07)

    test.concurrent('a member of that release exits when the current list is rolled out', async () => {
      const { failure } = await judge('store-current-list', { ...options, build: release() })
      if (failure) rmSync(failure.folder, { recursive: true })
      expect(failure?.summary).toMatch(/^step 2, roll out .* exited with 2$/)
      expect(failure?.report).toContain('give each node a data directory of its own')
    })
  },
)

describe.runIf(hasCommit(previousRelease))(
  'with Quorate 0.8.0 (needs the git history)',
  { tags: 'long' },
  () => {
    const release = buildOf(previousRelease)

    // The accident lasts for a fixed time, so these tests do not compete with each other for the processors.
    test.for(['store-emptied-majority', 'multi-paxos-old-copy', 'replicas-old-copy'])(
      'a read of that release lacks acknowledged writes in the sequence %s',
      async (name) => {
        const { failure } = await judge(name, { ...options, build: release() })
        if (failure) rmSync(failure.folder, { recursive: true })
        expect(failure?.summary).toMatch(/lacks \d+ of \d+ acknowledged writes/)
      },
    )

    test.concurrent('a roll-out of the current list can also upgrade the members', async () => {
      const mixed = {
        ...options,
        initialBuild: release(),
        buildFlags: ['--upgrade-from', previousRelease],
      }
      expect((await judge('store-current-list', mixed)).failure?.report).toBeUndefined()
    })
  },
)
