import { maxOf } from '@quorate/protocol-api'
import { print, row } from '../service/table.ts'
import { sized } from '../size.ts'
import type { MachineName } from './machines.ts'
import { type ReplicaGroup, replicas } from './replica-group.ts'

interface Shape {
  readonly name: string
  readonly machine: MachineName
  /** Together they make a snapshot of 25 MB. */
  readonly jobs: number
}

const inMap: Shape = { name: 'one Map', machine: 'map', jobs: 600_000 }
const inObject: Shape = { name: 'one plain object', machine: 'object', jobs: sized(410_000, 10) }
export const shapes = sized([inMap, inObject], [inObject])

export const payloadBytes = 20
const load = { kind: 'load', callers: 16, commands: sized(2_000, 20), payloadBytes } as const
/** The log before the second one is discarded, so a replica that has missed both needs a snapshot. */
const snapshotsPerStep = sized(2, 0)

/** Shows how long a large state blocks the event loop, and whether that causes an election. */
export async function measureLargeSnapshots(
  group: ReplicaGroup,
  { name, jobs }: Shape,
): Promise<void> {
  const leader = await group.leader()
  await group.fill(leader, jobs, payloadBytes)
  const lagging = (leader + 1) % replicas.length
  print(`\n${jobs} jobs of ${payloadBytes} bytes in ${name}, ${load.callers} callers.\n`)
  const delays = ['longest event-loop delay of the leader, ms', 'of a follower, ms']
  row(
    'step',
    'snapshot, MB',
    'term before',
    'term after',
    'longest block, CPU ms',
    ...delays,
    'slowest command, s',
    'duration, s',
  )
  await measureStep(group, leader, 'take snapshots', () => loadUntilSnapshots(group, leader))
  await measureHash(group, leader, lagging)
  await group.kill(lagging)
  await loadUntilSnapshots(group, leader)
  group.startReplica(lagging)
  await measureStep(group, leader, 'fetch and restore one', async () => {
    let isReady = false
    const ready = group.ask(lagging, { kind: 'ready' }).then(() => (isReady = true))
    const [, maxMs] = await Promise.all([ready, loadUntil(group, leader, () => isReady)])
    return maxMs
  })
}

/** A large state is hashed only rarely, but always when a replica starts. That replica's own start is not measured. */
async function measureHash(group: ReplicaGroup, leader: number, restarted: number): Promise<void> {
  await measureStep(group, leader, 'hash', async () => {
    await group.kill(restarted)
    group.startReplica(restarted)
    await group.ask(restarted, { kind: 'ready' })
    return undefined
  })
}

/** @returns the latency of the slowest command */
export async function loadUntilSnapshots(
  group: ReplicaGroup,
  leader: number,
  snapshots = snapshotsPerStep,
): Promise<number> {
  const count = async () => (await group.ask(leader, { kind: 'status' })).snapshots
  const wanted = (await count()) + snapshots
  return await loadUntil(group, leader, async () => (await count()) >= wanted)
}

/** @returns the latency of the slowest command */
async function loadUntil(
  group: ReplicaGroup,
  leader: number,
  isDone: () => boolean | Promise<boolean>,
): Promise<number> {
  let maxMs = 0
  do maxMs = Math.max(maxMs, (await group.ask(leader, load)).maxMs)
  while (!(await isDone()))
  return maxMs
}

/** @param step returns the latency of its slowest command, if it runs any */
async function measureStep(
  group: ReplicaGroup,
  leader: number,
  name: string,
  step: () => Promise<number | undefined>,
): Promise<void> {
  const before = await group.ask(leader, { kind: 'status' })
  await group.askAll({ kind: 'delay' })
  const startMs = performance.now()
  const maxLatencyMs = await step()
  const durationMs = performance.now() - startMs
  const delays = await group.askAll({ kind: 'delay' })
  const delaysMs = delays.map(({ maxMs }) => Math.round(maxMs))
  const after = await group.ask(leader, { kind: 'status' })
  row(
    name,
    ((after.snapshotBytes ?? 0) / 1e6).toFixed(1),
    before.term,
    await group.highestTerm(),
    Math.round(maxOf(delays.map(({ blockMs }) => blockMs))),
    delaysMs[leader] as number,
    delaysMs.toSpliced(leader, 1).reduce((a, b) => Math.max(a, b)),
    maxLatencyMs === undefined ? 'no commands' : (maxLatencyMs / 1000).toFixed(1),
    (durationMs / 1000).toFixed(1),
  )
}
