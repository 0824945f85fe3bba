import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { bundleRelease, hasCommit, previousRelease } from '@quorate/cluster/testing/earlier-release'
import { freePorts } from '@quorate/operating-system/free-ports'
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { bundled } from '../../packages/cli/src/testing/command.ts'
import { temporaryFolder } from '../../packages/operating-system/src/testing/temporary-folder.ts'
import { ReplicaProcess } from './testing/replica-process.ts'
import type { OpenOptions } from './testing/replica-program.ts'

type Release = 'earlier' | 'current'
/** A process of each release for each replica. Only one of the two has the replica open. */
type Processes = Record<Release, readonly ReplicaProcess[]>

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000 })

/** The replica at `lone` is of one release, and the two others are of the other. */
const lone = 2
const all = [0, 1, lone]
const bothWays = [
  ['earlier', 'current'],
  ['current', 'earlier'],
] as const

/** Starts the processes before the tests of a suite, and kills them afterwards. */
function processesWith(commit: string): Processes {
  const processes: Processes = { earlier: [], current: [] }
  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-release-'))
    const earlier = await bundleRelease(commit, 'index.ts', folder)
    processes.earlier = all.map(() => new ReplicaProcess(earlier))
    processes.current = all.map(() => new ReplicaProcess(bundled('cluster.js')))
    return async () => {
      await Promise.all([...processes.earlier, ...processes.current].map((one) => one.kill()))
      rmSync(folder, { recursive: true, force: true })
    }
  })
  return processes
}

async function startCluster(processes: Processes, releases: Release[], version: 1 | 2 = 1) {
  const members = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const folder = temporaryFolder()
  const directoryOf = (index: number) => join(folder, `${index}`)
  const at = (index: number) => processes[releases[index] as Release][index] as ReplicaProcess
  const restart = async (
    self: number,
    options: Pick<OpenOptions, 'version' | 'isFlawed' | 'join'>,
    release = releases[self] as Release,
  ) => {
    await at(self).call('close')
    releases[self] = release
    await at(self).call('open', { members, self, directory: directoryOf(self), ...options })
  }
  /** Reads wait until a replica has caught up, so the statuses after them are about the same state. */
  const expectAgreement = async (total: number, version: number, indexes = all) => {
    const states = await Promise.all(indexes.map((index) => at(index).call('read')))
    expect(states).toEqual(indexes.map(() => ({ ...states[0], total })))
    for (const index of indexes)
      await eventually(async () =>
        expect(await at(index).call('status')).toMatchObject({ agreement: 'agreed', version }),
      )
  }
  const closeAll = async () => void (await Promise.all(all.map((index) => at(index).call('close'))))
  onTestFinished(closeAll)
  await Promise.all(all.map((index) => restart(index, { version })))
  const snapshotNumbers = (self: number) =>
    readdirSync(directoryOf(self))
      .filter((name) => /^snapshot-\d+$/.test(name))
      .map((name) => Number(name.split('-')[1]))
  return { at, restart, closeAll, expectAgreement, directoryOf, snapshotNumbers }
}

describe.runIf(hasCommit(previousRelease))(
  'replicas of 0.8 and of this version (needs the git history)',
  () => {
    const processes = processesWith(previousRelease)

    test('run each command once through a rolling upgrade and back', async () => {
      const cluster = await startCluster(processes, ['earlier', 'earlier', 'earlier'])
      const { at, restart, expectAgreement, snapshotNumbers } = cluster
      let total = 0
      const addAt = async (index: number) => {
        expect(await at(index).call(total % 2 ? 'add' : 'addWithBytes', 1)).toBe(total + 1)
        total += 1
      }
      for (const release of ['current', 'earlier'] as const) {
        for (const index of all) {
          let isRestarting = true
          const writes = (async () => {
            while (isRestarting) await addAt((index + 1) % all.length)
          })()
          await restart(index, { version: 1 }, release)
          isRestarting = false
          await writes
          // The next release to open this directory finds a snapshot that this one has written.
          const before = snapshotNumbers(index).at(-1) ?? 0
          while ((snapshotNumbers(index)[0] ?? 0) <= before) await addAt(index)
          await expectAgreement(total, 1)
        }
      }
    })

    test('keep one file if they take turns to back up, and 0.8 restores the backup of this version', async () => {
      const { at, closeAll } = await startCluster(processes, ['earlier', 'earlier', 'current'])
      const folder = temporaryFolder()
      const [from, directory] = [join(folder, 'backup'), join(folder, 'restored')]
      for (const index of [0, lone, 1, lone]) {
        await at(index).call('add', 1)
        await at(index).call('backup', from)
      }
      expect(readdirSync(folder)).toEqual(['backup', 'backup.unknown-cluster'])
      await closeAll()
      await at(0).call('restore', { from, directory })
      const members = (await freePorts(1)).map((port) => `127.0.0.1:${port}`)
      await at(0).call('open', { members, self: 0, directory, version: 1 })
      expect(await at(0).call('add', 1)).toBe(5)
    })

    test.for(bothWays)('two %s replicas take in one %s replica', async ([two, one]) => {
      const cluster = await startCluster(processes, [two, two, two])
      const { at, restart, expectAgreement, directoryOf } = cluster
      await at(0).call('addWithBytes', 1)
      await expectAgreement(1, 1)
      await at(lone).call('close')
      rmSync(directoryOf(lone), { recursive: true })
      await eventually(() => restart(lone, { version: 1, join: true }, one))
      expect(await at(lone).call('addWithBytes', 1)).toBe(2)
      await expectAgreement(2, 1)
      await restart(lone, { version: 1 }, two)
      await expectAgreement(2, 1)
    })

    test.for(bothWays)('two %s replicas and one %s replica are one cluster', async ([two, one]) => {
      const cluster = await startCluster(processes, [two, two, one])
      const { at, restart, expectAgreement, snapshotNumbers } = cluster
      for (const index of all) expect(await at(index).call('addWithBytes', 1)).toBe(index + 1)
      await expectAgreement(3, 1)

      // Only a replica of the other release can send the snapshot.
      await at(lone).call('close')
      const before = [0, 1].map((index) => snapshotNumbers(index).at(-1) ?? 0)
      for (let i = 0; i < 97; i++) await at(0).call('add', 1)
      // The next snapshot may have begun before the replica stopped. A snapshot also waits for a comparison.
      const hasCompacted = (number: number, index: number) =>
        (snapshotNumbers(index)[0] ?? 0) >= number + 2
      let missed = 97
      for (; !before.every(hasCompacted); missed += 1) await at(0).call('add', 0)
      // The others restart too, because their send queues may still hold the entries that it has missed.
      for (const index of all) await restart(index, { version: 1 })
      await expectAgreement(100, 1)
      expect((await at(lone).call('status')).commandsSinceOpen).toBeLessThan(missed)

      for (const index of all) await restart(index, { version: 2 })
      for (const index of all)
        await eventually(async () => expect((await at(index).call('status')).version).toBe(2))
      for (const index of all) expect(await at(index).call('add', 1)).toBe(10_001 + index)
      let total = 10_003
      await expectAgreement(total, 2)

      // A majority of the other release stops the first of these, and a majority of both releases the second.
      for (const flawed of [lone, 0]) {
        const healthy = all.filter((index) => index !== flawed)
        await restart(flawed, { version: 2, isFlawed: true })
        // A replica that is still catching up could get the command in a snapshot, and never run it.
        // The read fails if the replica has already diverged while it replayed its log.
        await at(flawed)
          .call('read')
          .catch(() => {})
        await at(1).call('add', 1_000)
        total += 1_000
        await eventually(async () =>
          expect((await at(flawed).call('status')).failure).toBe('DivergedError'),
        )
        await expectAgreement(total, 2, healthy)
        await at(1).call('keepThisState')
        await restart(flawed, { version: 2 })
        await expectAgreement(total, 2)
      }
    })
  },
)

const release05 = 'ed16890f'

describe.runIf(hasCommit(release05))('replicas of 0.5 (needs the git history)', () => {
  const processes = processesWith(release05)

  test('are refused by a replica of this version, which could not compare its state with theirs', async () => {
    const { at, expectAgreement } = await startCluster(processes, ['earlier', 'earlier', 'current'])
    await at(0).call('add', 1)
    await expectAgreement(1, 1, [0, 1])
    await eventually(async () =>
      expect((await at(lone).call('status')).warnings).toContainEqual(
        expect.stringMatching(
          /the peer runs Quorate 0.7 or earlier.*together. Take a backup first$/,
        ),
      ),
    )
    expect((await at(lone).call('status')).commandsSinceOpen).toBe(0)
  })

  test('stop and start together on this version, and their saved hashes are no divergence', async () => {
    const cluster = await startCluster(processes, ['earlier', 'earlier', 'earlier'])
    const { at, restart, closeAll, expectAgreement, directoryOf } = cluster
    for (let i = 0; i < 30; i++) await at(0).call('add', 1)
    const savedBy = (index: number) =>
      JSON.parse(readFileSync(join(directoryOf(index), 'machine.json'), 'utf8'))
    for (const index of all)
      await eventually(() => expect(savedBy(index).agreed.commandsRun).toBe(30))
    await closeAll()
    const sources = { from: directoryOf(0), others: [directoryOf(1), directoryOf(2)] }
    const recovered = await processes.current[0]?.call('recover', {
      ...sources,
      directory: directoryOf(3),
    })
    expect(recovered).toMatchObject({ damage: expect.not.stringContaining('another state') })
    await Promise.all(all.map((index) => restart(index, { version: 1 }, 'current')))
    await expectAgreement(30, 1)
    for (const index of all) {
      const { warnings } = await at(index).call('status')
      expect(warnings.filter((warning) => /state|damaged/.test(warning))).toEqual([])
    }
    expect(await at(lone).call('add', 1)).toBe(31)
  })
})
