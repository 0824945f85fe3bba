import { cpSync, rmSync } from 'node:fs'
import { encode } from '@quorate/protocol-api'
import { LogSummary } from '@quorate/protocols/members/log-comparison'
import type { Raft } from '@quorate/protocols/raft/raft'
import type { RaftMessage } from '@quorate/protocols/raft/raft.messages'
import { expect, onTestFinished, test, vi } from 'vitest'
import { LocalNodes, manualElections } from '../testing/local-nodes.ts'
import { until } from '../testing/raw-peer.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { internalRequest } from './internal-request.ts'
import { runsPath } from './runs-file.ts'
import { emptySummary } from './testing/empty-summary.ts'

/** A snapshot would repair the old copy. */
const noSnapshots = '--param snapshotEntries=1000'

async function started(flags: string): Promise<LocalNodes> {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const nodes = await LocalNodes.prepare()
  await nodes.startAll(flags)
  nodes.at(0).host.setTimer('election', 0)
  await nodes.agree()
  return nodes
}

/** Lets the leader check this many times, each time after these nodes have answered another heartbeat. */
async function check(nodes: LocalNodes, times = 1, answering = [0, 1, 2]): Promise<void> {
  const raft = nodes.at(await nodes.leader()).host.node as Raft
  for (let count = 0; count < times; count += 1) {
    const { round } = raft
    await until(() => answering.every((node) => (raft.acknowledgedRound[node] as number) > round))
    vi.advanceTimersByTime(1_000)
  }
}

test('an old copy of a directory is reported', async () => {
  const nodes = await started(`${manualElections} ${noSnapshots}`)
  // Otherwise the old copy would learn what it is, and stop.
  nodes.at(0).transport.calls.serve('members.logSummary', () => encode(LogSummary, emptySummary))
  const oldCopy = temporaryDirectory()
  await nodes.stop(2)
  cpSync(nodes.directory(2), oldCopy, { recursive: true })
  await nodes.start(2, manualElections)
  await nodes.fill('lost', 2)
  await nodes.agree()
  await until(() => new Set((nodes.at(0).host.node as Raft).matchIndex).size === 1)
  await nodes.stop(2)
  cpSync(runsPath(nodes.directory(2)), runsPath(oldCopy))
  rmSync(nodes.directory(2), { recursive: true })
  cpSync(oldCopy, nodes.directory(2), { recursive: true })
  await nodes.start(2, manualElections)
  while (nodes.progressEvents.length < 3) await check(nodes)
  const name = `node 2 at ${nodes.address(2)}`
  const warning = expect.stringMatching(`^${name} is connected, but its log does not .* --join`)
  expect(nodes.progressEvents.splice(0)).toEqual(
    Array(3).fill({ level: 'warning', message: warning }),
  )

  // A new leader does not know what the member has acknowledged, and sends it everything.
  const { host } = nodes.at(0)
  await internalRequest(host, { kind: 'transfer', to: 1 }, 60_000)
  while (nodes.progressEvents.length < 3) await check(nodes)
  expect(nodes.progressEvents).toEqual(
    Array(3).fill({ level: 'info', message: `${name} has caught up` }),
  )
})

test('a member that receives a snapshot is not reported, and a silent one only after a long time', async () => {
  const nodes = await started(manualElections)
  const { host } = nodes.at(2)
  const { filter } = host
  host.filter = () => {}
  await nodes.fill('k', 20)
  const raft = nodes.at(0).host.node as Raft
  await until(() => raft.discardedIndex > 10)
  host.filter = (from, message) => {
    if ((message as RaftMessage).kind !== 'installSnapshot') filter?.(from, message)
  }
  await until(() => raft.flows[2]?.state === 'snapshot')
  await check(nodes, 32)
  expect([raft.flows[2]?.state, nodes.progressEvents]).toEqual(['snapshot', []])

  host.filter = filter
  await nodes.agree()
  await until(() => raft.matchIndex[2] === raft.lastIndex)
  host.filter = () => {}
  await nodes.fill('later', 1)
  await check(nodes, 25, [1])
  expect(nodes.progressEvents).toEqual([])
  while (nodes.progressEvents.length === 0) await check(nodes, 1, [1])
  expect(nodes.progressEvents[0]?.message).toMatch(/^node 2 .* Check its disk/)
})
