// Each test provokes an error, does what its message says, and ends with a cluster that has the data.
import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, Supervisor } from '@quorate/cluster'
import { freePorts } from '@quorate/operating-system/free-ports'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, onTestFinished, test, vi } from 'vitest'
import { bundled, quorate, quorateJson, type Running, start } from '../testing/command.ts'

/** Three addresses with a data directory each, for `quorate node`. */
async function machines(protocol: string, nodes: number) {
  const folder = temporaryFolder()
  const ports = await freePorts(6)
  const peer = (id: number) => `127.0.0.1:${ports[id]}`
  const endpoint = (id: number) => `127.0.0.1:${ports[3 + id]}`
  const data = (id: number) => join(folder, String(id))
  const ids = Array.from({ length: nodes }, (_, id) => id)
  const running = new Map<number, Running>()
  const snapshots = protocol === 'raft' ? 'snapshotEntries=10' : 'snapshotSlots=10'
  /** Resolves to `ready`, or to the last line of a node that exits with code 2. */
  const run = async (id: number, ...flags: string[]): Promise<string> => {
    const where = flags.includes('--listen')
      ? []
      : ['--id', `${id}`, '--nodes', ids.map(peer).join()]
    const common = ['node', '--protocol', protocol, '--cluster', 'prod', '--param', snapshots]
    const own = ['--client-port', `${ports[3 + id]}`, '--data', data(id)]
    const node = start([...common, ...own, ...where, ...flags])
    running.set(id, node)
    const ready = new Promise<string>((resolve) =>
      node.process.stdout?.once('data', () => resolve('ready')),
    )
    return await Promise.race([ready, exitOf(id)])
  }
  const runAll = async (...started: number[]) => {
    expect(await Promise.all(started.map((id) => run(id)))).toEqual(started.map(() => 'ready'))
  }
  const exitOf = async (id: number) => {
    const { exitCode, stderr } = await (running.get(id) as Running).result
    return `${exitCode}: ${stderr.trimEnd().split('\n').at(-1)}`
  }
  const stop = async (...stopped: number[]) => {
    for (const id of stopped) running.get(id)?.process.kill()
    for (const id of stopped) await running.get(id)?.result
  }
  const clientOf = (...used: number[]) => {
    const client = connect({ endpoints: used.map(endpoint), timeoutMs: 60_000 })
    onTestFinished(() => client.close())
    return client
  }
  const expectHealthy = async (...healthy: number[]) => {
    for (const id of healthy) {
      expect(await clientOf(id).get('k19')).toBe('19')
      await clientOf(id).put('new', 'write')
    }
    await vi.waitFor(async () => {
      const members = await clientOf(...healthy).members()
      expect(members.map(({ isLearner }) => isLearner)).toEqual(healthy.map(() => false))
    }, 60_000)
  }
  const damage = (id: number, kind: string) => {
    const path = join(
      data(id),
      readdirSync(data(id))
        .sort()
        .findLast((name) => name.startsWith(kind)) as string,
    )
    const bytes = readFileSync(path)
    writeFileSync(path, bytes.with(-1, (bytes.at(-1) as number) ^ 1))
  }
  onTestFinished(() => stop(...running.keys()))
  await runAll(...ids)
  const client = clientOf(...ids)
  for (let i = 0; i < 20; i += 1) await client.put(`k${i}`, `${i}`)
  for (const id of ids) await clientOf(id).get('k19')
  return {
    folder,
    peer,
    endpoint,
    data,
    run,
    runAll,
    exitOf,
    stop,
    client,
    clientOf,
    expectHealthy,
    damage,
  }
}

test('after two of three disks are lost, the messages lead to quorate recover and a full cluster', async () => {
  const { folder, peer, data, run, stop, client, expectHealthy } = await machines('raft', 3)
  const { token } = await client.lock('job', { ttlSeconds: 2 })
  const changes = await client.watch('new')
  const watched = changes.next().catch(String)
  await stop(1, 2)
  for (const id of [1, 2]) rmSync(data(id), { recursive: true })
  expect(await run(1, '--join', peer(0))).toMatch(
    /^2: .*cannot join.*stop the rest and run 'quorate recover'/,
  )
  const recovered = join(folder, 'recovered')
  expect((await quorate('recover', data(0), '--data', recovered)).stderr).toMatch(
    /is in use .* stop it/,
  )
  await stop(0)
  expect(await run(0, '--nodes', peer(0))).toMatch(/^2: .*run 'quorate recover /)
  expect((await quorate('restore', data(0), '--data', recovered)).stderr).toContain(
    "run 'quorate recover ",
  )
  expect(await quorateJson('recover', data(0), '--data', recovered)).toMatchObject({
    cluster: 'prod',
    mayHaveLostWrites: true,
    problems: [],
  })
  expect(await run(0, '--join', `${peer(1)},${peer(2)}`, '--data', recovered)).toBe('ready')
  for (const id of [1, 2])
    expect(await run(id, '--listen', peer(id), '--join', peer(0))).toBe('ready')
  await expectHealthy(0, 1, 2)
  expect(await watched).toMatch(/^CompactedError/)
  expect((await client.lock('job')).token).toBeGreaterThan(token + 1e9)
})

test('a damaged node whose peers are down waits for them, and is then repaired', {
  tags: 'long',
}, async () => {
  const { data, run, runAll, stop, expectHealthy, damage } = await machines('raft', 3)
  await stop(0, 1, 2)
  damage(2, 'snapshot')
  const before = readdirSync(data(2))
  expect(await run(2)).toMatch(
    /^2: .*no peer could repair it .* start the other nodes, then this one/,
  )
  expect(readdirSync(data(2))).toEqual(before)
  await runAll(0, 1)
  expect(await run(2)).toBe('ready')
  await expectHealthy(0, 1, 2)
})

test('quorate recover claims no loss only for a majority of the directories, and takes the best if two are damaged', async () => {
  const { folder, peer, data, run, stop, expectHealthy, damage } = await machines('raft', 3)
  await stop(0, 1, 2)
  const recover = async (...ids: number[]) =>
    (await quorate('recover', ...ids.map(data), '--data', join(folder, `of-${ids.length}`))).stdout
  expect(await recover(0, 1, 2)).toMatch(
    /^No acknowledged write is lost: .*old copy.*all members had run together/m,
  )
  const ofOne = await recover(0)
  expect(ofOne).toContain('are lost, if the other nodes acknowledged any')
  expect(ofOne).not.toContain('No acknowledged write is lost')

  for (const id of [0, 1]) damage(id, 'snapshot')
  const recovered = join(folder, 'recovered')
  expect(
    await quorateJson('recover', data(0), data(1), data(2), '--data', recovered),
  ).toMatchObject({
    from: data(2),
    keys: 20,
  })
  // The survivor may once have joined, and still have those flags.
  await run(0, '--listen', peer(0), '--join', peer(1), '--data', recovered)
  await expectHealthy(0)
})

test('a single node with a damaged log keeps everything before the damage', async () => {
  const { folder, data, run, stop, client, expectHealthy, damage } = await machines('raft', 1)
  await client.put('last', 'write')
  await stop(0)
  damage(0, 'log-')
  expect(await run(0)).toMatch(/^2: .*run 'quorate recover /)
  const backup = await quorate('backup', join(folder, 'backup'), '--from', data(0))
  expect([backup.exitCode, backup.stderr]).toEqual([
    2,
    expect.stringContaining("run 'quorate recover "),
  ])
  const recovered = join(folder, 'recovered')
  expect(await quorateJson('recover', data(0), '--data', recovered)).toMatchObject({
    mayHaveLostWrites: true,
    problems: [expect.stringContaining('log-')],
  })
  await run(0, '--data', recovered)
  await expectHealthy(0)
})

test('a single node with a damaged snapshot is recovered from its log, or else restored from a backup', async () => {
  const { folder, data, run, stop, expectHealthy, damage } = await machines('raft', 1)
  await stop(0)
  const backup = join(folder, 'backup')
  expect(await quorate('backup', backup, '--from', data(0))).toMatchObject({ exitCode: 0 })
  damage(0, 'snapshot')
  expect(await run(0)).toMatch(/^2: .*restore a backup/)
  const recovered = await quorateJson('recover', data(0), '--data', join(folder, 'recovered'))
  expect(recovered).toMatchObject({ keys: 20 })
  truncateSync(join(data(0), 'log-0000000000000000'))
  const restored = join(folder, 'restored')
  expect((await quorate('recover', data(0), '--data', restored)).stderr).toMatch(
    /restore a backup\n$/,
  )
  await quorateJson('restore', backup, '--nodes', '1', '--id', '0', '--data', restored)
  await run(0, '--data', restored)
  await expectHealthy(0)
})

test.each(['damaged', 'lost'])(
  'Multi-Paxos with a %s directory is restored from the other nodes',
  { tags: 'long' },
  async (how) => {
    const { folder, endpoint, data, run, exitOf, stop, expectHealthy, damage } = await machines(
      'multi-paxos',
      3,
    )
    await stop(2)
    if (how === 'lost') rmSync(data(2), { recursive: true })
    else damage(2, 'snapshot')
    await run(2)
    expect(await exitOf(2)).toMatch(
      /^2: .*stop the clients, run 'quorate backup' on the other nodes, and restore every node/,
    )
    const backup = join(folder, 'backup')
    await quorateJson('backup', backup, '--endpoints', endpoint(0), '--timeout', '60s')
    await stop(0, 1)
    for (const id of [0, 1, 2]) {
      rmSync(data(id), { recursive: true })
      await quorateJson(
        'restore',
        backup,
        '--protocol',
        'multi-paxos',
        '--bump-revision=1000',
        '--id',
        `${id}`,
        '--data',
        data(id),
      )
      await run(id)
    }
    await expectHealthy(0, 1, 2)
  },
)

test('a node that was removed while it was down and damaged is told to join anew', {
  tags: 'long',
}, async () => {
  const { peer, data, run, stop, client, expectHealthy, damage } = await machines('raft', 3)
  await stop(2)
  damage(2, 'snapshot')
  await client.removeMember((await client.members())[2]?.id as string)
  expect(await run(2)).toMatch(
    /^2: .*no longer a member: start it with an empty directory and --join/,
  )
  rmSync(data(2), { recursive: true })
  await run(2, '--join', peer(0))
  await expectHealthy(0, 1, 2)
})

test('a damaged PBFT node that keeps only its key catches up, and helps to make a quorum', async () => {
  const cluster = await Supervisor.start({
    protocol: 'pbft',
    nodes: 4,
    program: bundled('node-process.js'),
  })
  const client = cluster.connect({ timeoutMs: 60_000 })
  onTestFinished(async () => {
    await client.close()
    await cluster.stop()
  })
  await client.put('k', 'v')
  await cluster.stopNode(3)
  const directory = cluster.directoryOf(3)
  rmSync(join(directory, 'log'))
  await expect(cluster.startNode(3)).rejects.toThrow(/delete everything in .* except key.pem/)
  for (const name of readdirSync(directory)) if (name !== 'key.pem') rmSync(join(directory, name))
  await cluster.startNode(3)
  await cluster.kill(2)
  await client.put('other', 'write')
  expect(await client.get('k')).toBe('v')
})

test('quorate recover refuses what is not a data directory, and writes nothing', async () => {
  const folder = temporaryFolder()
  for (const path of [folder, join(folder, 'missing')]) {
    const { exitCode, stderr } = await quorate('recover', path, '--data', join(folder, 'new'))
    expect([exitCode, stderr]).toEqual([2, expect.stringMatching(/^quorate: .*\n$/)])
  }
  expect(readdirSync(folder)).toEqual([])
})
