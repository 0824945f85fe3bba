import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@quorate/cluster/runtime/free-ports'
import { bundleRelease, hasCommit } from '@quorate/cluster/testing/earlier-release'
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { bundled, temporaryFolder } from '../../packages/cli/src/testing/command.ts'
import { ReplicaProcess } from './testing/replica-process.ts'
import type { OpenOptions } from './testing/replica-program.ts'

/** Replicas have compared their states since 0.5.0. They have done so with other messages since 0.6.0. */
const releases = [
  { name: '0.5.0', commit: 'ed16890f' },
  { name: '0.6.0', commit: '25d17db6' },
  { name: '0.7.0', commit: 'f4c2959b' },
]

const eventually = (check: () => Promise<void>) => vi.waitFor(check, { timeout: 60_000 })

/** The replica at `lone` is of one release, and the two others are of the other. */
const lone = 2
const all = [0, 1, lone]

async function startCluster(processes: readonly ReplicaProcess[]) {
  const members = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const folder = temporaryFolder()
  const at = (index: number) => processes[index] as ReplicaProcess
  const restart = async (self: number, release: Pick<OpenOptions, 'version' | 'isFlawed'>) => {
    await at(self).call('close')
    await at(self).call('open', { members, self, directory: join(folder, `${self}`), ...release })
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
  onTestFinished(async () => void (await Promise.all(processes.map((one) => one.call('close')))))
  await Promise.all(all.map((index) => restart(index, { version: 1 })))
  const snapshotNumbers = (self: number) =>
    readdirSync(join(folder, `${self}`))
      .filter((name) => /^snapshot-\d+$/.test(name))
      .map((name) => Number(name.split('-')[1]))
  return { at, restart, expectAgreement, snapshotNumbers }
}

describe.runIf(releases.every(({ commit }) => hasCommit(commit))).for(releases)(
  'replicas of $name and of this version (needs the git history)',
  ({ commit }) => {
    let processes: { readonly [Release in 'earlier' | 'current']: ReplicaProcess[] }

    beforeAll(async () => {
      const folder = mkdtempSync(join(tmpdir(), 'quorate-release-'))
      const earlier = await bundleRelease(commit, 'index.ts', folder)
      const twoOf = (release: URL) => [new ReplicaProcess(release), new ReplicaProcess(release)]
      processes = { earlier: twoOf(earlier), current: twoOf(bundled('cluster.js')) }
      return async () => {
        await Promise.all([...processes.earlier, ...processes.current].map((one) => one.kill()))
        rmSync(folder, { recursive: true, force: true })
      }
    })

    test.for([
      ['earlier', 'current'],
      ['current', 'earlier'],
    ] as const)('two %s replicas and one %s replica are one cluster', async ([two, one]) => {
      const { at, restart, expectAgreement, snapshotNumbers } = await startCluster([
        ...processes[two],
        processes[one][0] as ReplicaProcess,
      ])
      for (const index of all) expect(await at(index).call('add', 1)).toBe(index + 1)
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
