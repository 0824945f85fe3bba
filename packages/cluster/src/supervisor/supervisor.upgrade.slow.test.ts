import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { expect, test } from 'vitest'
import { eventually } from '../etcd/testing/eventually.ts'
import { memberPath } from '../members/member-identity.ts'
import { upgradedFormat, versionOf } from '../storage/checksummed-file.ts'
import { logFormatOf } from '../storage/log-head.ts'
import { released } from '../storage/testing/released-directory.ts'
import { hasCommit, previousRelease } from '../testing/earlier-release.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { MixedCluster } from './testing/mixed-cluster.ts'
import { bothWays, testRollingUpgrade } from './testing/upgrade-tests.ts'

testRollingUpgrade('raft', { changesLeaders: false })

for (const [members, joiner] of bothWays)
  test.runIf(hasCommit(previousRelease))(
    `a cluster of ${members} nodes takes in one ${joiner} node, which understands its refusals (needs the git history)`,
    longUnless(joiner === 'new'),
    async () => {
      const ports = await freePorts(6)
      let flagsOfJoiner: string[] = []
      const cluster = await MixedCluster.start({
        protocol: 'raft',
        builds: [members, members, joiner],
        peerPorts: ports.slice(0, 3),
        clientPorts: ports.slice(3),
        flags: (node) => (node === 2 ? flagsOfJoiner : []),
      })
      const { supervisor, client } = cluster
      await cluster.expectEqualHashes()
      await supervisor.stopNode(2)
      // There is no member 9. The node replaces the one at its own address only if it understands that refusal.
      flagsOfJoiner = ['--join', `127.0.0.1:${ports[0]}`, '--replace', '9']
      await eventually(() => {
        rmSync(supervisor.directoryOf(2), { recursive: true, force: true })
        return supervisor.startNode(2)
      })
      await eventually(async () => expect(await cluster.voters()).toBe(3))
      await cluster.restartAs(2, members)
      // Without node 1, a write needs the vote of the node that has joined.
      await supervisor.stopNode(1)
      await client.put('joined', joiner)
      expect(await client.get('joined')).toBe(joiner)
    },
  )

const release07 = 'f4c2959b'

test.runIf(hasCommit(release07))(
  'a node refuses peers of 0.7 in one line, and an upgrade that goes on regardless loses nothing (needs the git history)',
  { tags: 'long' },
  async () => {
    const builds = ['old', 'old', 'old'] as const
    const cluster = await MixedCluster.start({ protocol: 'raft', builds, commit: release07 })
    const { supervisor, client } = cluster
    for (const node of supervisor.nodes) {
      await client.put(`before ${node}`, '')
      await cluster.restartAs(node, 'new')
      if (node === 2) break
      await eventually(() =>
        expect(supervisor.logOf(node)).toContain('runs Quorate 0.7 or earlier'),
      )
    }
    await cluster.expectEqualHashes()
    expect((await client.list('before')).entries).toHaveLength(3)
  },
)

test.runIf(hasCommit(previousRelease))(
  'nodes of 0.8 take a node of this version for upgraded, and so migrate their old directories (needs the git history)',
  async () => {
    const directory = temporaryDirectory()
    for (const node of [0, 1, 2])
      cpSync(released('raft', node), join(directory, `node-${node}`), { recursive: true })
    const cluster = await MixedCluster.start({
      protocol: 'raft',
      builds: ['old', 'old', 'new'],
      directory,
      // Node 2 never stands for election, so a leader of 0.8 must raise the cluster version.
      flags: (node) => (node === 2 ? ['--param', 'electionTimeoutMs=600000'] : []),
    })
    const directories = [0, 1, 2].map((node) => cluster.supervisor.directoryOf(node))
    await eventually(() => expect(directories.map(logFormatOf)).toEqual([4, 4, 4]))
    // Release 0.8 writes this format once the cluster version has risen, and then refuses older wire versions.
    for (const old of directories.slice(0, 2))
      await eventually(() => expect(versionOf(readFileSync(memberPath(old)))).toBe(upgradedFormat))
    for (const release of ['new', 'old'] as const) {
      await cluster.restartAs(2, release)
      await cluster.expectAgreementAt(2)
    }
    expect(await cluster.client.get('k19')).toBeDefined()
  },
)
