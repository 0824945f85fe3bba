import { cpSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { type Outcome, type Protocol, parameterValues } from '@quorate/protocol-api'
import { protocolNamed } from '@quorate/protocols'
import { Raft } from '@quorate/protocols/raft/raft'
import { decodeResult, encodeCommand } from '@quorate/state-machines'
import { EtcdStore } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { ProcessHost } from '../host/process-host.ts'
import { mulberry32, PowerCutDisk } from '../testing/power-cut-disk.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { Disk } from './disk.ts'
import { readableLabel } from './file-label.ts'
import { createLog } from './log-directory.ts'
import { released } from './testing/released-directory.ts'

const raft = protocolNamed('raft') as Protocol

/** Raft's node 0 without a network; undefined if the power fails while it starts. */
async function startAlone(
  directory: string,
  disk: Disk,
  failed = () => {},
): Promise<ProcessHost | undefined> {
  const given = {
    electionTimeoutMs: 600_000,
    snapshotEntries: 3,
    trailingEntries: 0,
  }
  const parameters = parameterValues(raft.node.schema.parameters, given)
  const network = { send() {}, pause() {}, resume() {} }
  const node = {
    protocol: raft,
    self: 0,
    nodes: 1,
    parameters,
    network,
    application: new EtcdStore(),
  }
  return await ProcessHost.start({ ...node, directory, disk, checkpointBytes: 200, failed }).catch(
    unlessPowerCut,
  )
}

function elect({ node }: ProcessHost): void {
  if (node instanceof Raft) node.startElection(false)
}

function unlessPowerCut(error: Error): undefined {
  if (error.name !== 'PowerCut') throw error
}

/** Puts keys until the power fails or `isDone` says so, and returns those that were acknowledged. */
async function putUntilCut(
  directory: string,
  disk: Disk,
  { client = 1, isDone = (_host: ProcessHost, _keys: number): boolean => false } = {},
): Promise<string[]> {
  const keys: string[] = []
  let answer: (outcome?: Outcome) => void = () => {}
  const host = await startAlone(directory, disk, () => answer())
  if (host) elect(host)
  while (host?.isRunning && !isDone(host, keys.length)) {
    const key = `k${client}.${keys.length}`
    const command = { kind: 'write', body: encodeCommand({ kind: 'put', key, value: '' }) }
    const outcome = await new Promise<Outcome | undefined>((resolve) => {
      answer = resolve
      host.propose(command, { client, sequence: keys.length + 1 }, resolve)
    })
    if (outcome?.kind === 'done') keys.push(key)
    await new Promise(setImmediate)
  }
  await host?.stop().catch(unlessPowerCut)
  return keys
}

async function expectKeys(directory: string, keys: readonly string[], when: string): Promise<void> {
  const host = (await startAlone(directory, new Disk())) as ProcessHost
  elect(host)
  await until(() => raft.eventually?.reached(new Map([[0, host.node]])) === true)
  for (const key of keys) {
    const found = decodeResult(host.application.query(encodeCommand({ kind: 'get', key })))
    expect(found, `${key}, ${when}`).toEqual({ kind: 'get', value: '' })
  }
  await host.stop()
}

test('a power cut at any operation, amid snapshots and checkpoints, loses nothing acknowledged', async () => {
  for (let cutAfter = 0; cutAfter < 150; cutAfter += 1) {
    const directory = temporaryDirectory()
    const disk = Object.assign(new PowerCutDisk(directory), { cutAfter })
    const acknowledged = await putUntilCut(directory, disk)
    await disk.cutPower(mulberry32(cutAfter))
    await expectKeys(directory, acknowledged, `cut after ${cutAfter}`)
  }
})

for (const stride of [3, 1])
  test(
    `a power cut at ${stride === 1 ? 'any' : 'every third'} operation of the migration from format 2 loses nothing, and the migration goes on`,
    longUnless(stride === 3),
    async () => {
      const old = temporaryDirectory()
      await createLog(
        { disk: new Disk(), directory: old, owner: { protocol: 'raft', node: 0 } },
        undefined,
        { records: [] },
      )
      const before = await putUntilCut(old, new Disk(), { isDone: (_, keys) => keys === 10 })
      const unlabelled = (directory: string) =>
        readdirSync(directory).filter(
          (name) => /-\d+$/.test(name) && !readableLabel(join(directory, name)),
        )
      expect(unlabelled(old).map((name) => name.split('-')[0])).toEqual(
        expect.arrayContaining(['checkpoint', 'log', 'snapshot']),
      )
      for (let cutAfter = 0; cutAfter < 70; cutAfter += stride) {
        const directory = temporaryDirectory()
        cpSync(old, directory, { recursive: true })
        const migrateUntil = (isDone: () => boolean) => (host: ProcessHost) => {
          void host.addLabels()
          return isDone()
        }
        const disk = Object.assign(new PowerCutDisk(directory), { cutAfter })
        const during = await putUntilCut(directory, disk, {
          client: 2,
          isDone: migrateUntil(() => false),
        })
        await disk.cutPower(mulberry32(cutAfter))
        const isMigrated = () => unlabelled(directory).length === 0
        const after = await putUntilCut(directory, new Disk(), {
          client: 3,
          isDone: migrateUntil(isMigrated),
        })
        await expectKeys(directory, [...before, ...during, ...after], `cut after ${cutAfter}`)
      }
    },
  )

test('a migration that a power cut interrupts gives the same node at the next start', async () => {
  const states = new Set<string>()
  for (let cutAfter = 0; cutAfter < 45; cutAfter += 1) {
    const directory = temporaryDirectory()
    cpSync(released('raft', 0), directory, { recursive: true })
    const disk = Object.assign(new PowerCutDisk(directory), { cutAfter })
    await (await startAlone(directory, disk))?.stop().catch(unlessPowerCut)
    await disk.cutPower(mulberry32(cutAfter))
    const host = (await startAlone(directory, new Disk())) as ProcessHost
    states.add(
      JSON.stringify([
        raft.node.state.durable.view(host.node as never),
        host.application.snapshot(),
      ]),
    )
    await host.stop()
  }
  expect(states.size).toBe(1)
})
