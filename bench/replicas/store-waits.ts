import { maxOf } from '@quorate/core/model'
import { median, print, row } from '../service/table.ts'
import { sized } from '../size.ts'
import { loadUntilSnapshots, payloadBytes } from './large-snapshot.ts'
import type { ReplicaGroup } from './replica-group.ts'
import type { Answers } from './requests.ts'

/** Together they make a snapshot of 50 MB. */
const jobs = sized(1_180_000, 10)

interface Turn {
  readonly commandMs: number
  readonly probes: readonly Answers['probe'][]
}

/**
 * Shows what waits while a large state is saved and hashed. The groups take turns of one snapshot each, and the first
 * is compared with the others.
 */
export async function compareWaits(groups: readonly ReplicaGroup[], rounds: number): Promise<void> {
  for (const group of groups) await group.fill(await group.leader(), jobs, payloadBytes)
  const results = groups.map((group) => ({ group, turns: [] as Turn[] }))
  for (let round = 0; round < rounds; round += 1)
    for (const { group, turns } of results) turns.push(await takeTurn(group))
  print(
    `\n${jobs} jobs of ${payloadBytes} bytes in one Map, ${rounds} snapshots under load. Each replica holds a lock with a lease of 3 s,`,
  )
  print("and calls get and put. CPU: what the caller's own process has used during the call.\n")
  row(
    'library',
    'snapshot, MB',
    'locks lost',
    'slowest get or put, ms',
    'in CPU ms',
    'slowest command, ms',
    `${groups[0]?.name} divided by it`,
    'slowest command of the median snapshot, ms',
  )
  const slowestMs = (turns: readonly Turn[]) => maxOf(turns.map(({ commandMs }) => commandMs))
  for (const { group, turns } of results) {
    const { snapshotBytes = 0 } = await group.ask(await group.leader(), { kind: 'status' })
    const probes = turns.flatMap((turn) => turn.probes)
    row(
      group.name,
      (snapshotBytes / 1e6).toFixed(1),
      probes.reduce((sum, { lostLocks }) => sum + lostLocks, 0),
      Math.round(maxOf(probes.map(({ maxMs }) => maxMs))),
      Math.round(maxOf(probes.map(({ maxProcessorMs }) => maxProcessorMs))),
      Math.round(slowestMs(turns)),
      (slowestMs(results[0]?.turns ?? []) / slowestMs(turns)).toFixed(2),
      Math.round(median(turns.map(({ commandMs }) => commandMs))),
    )
  }
}

async function takeTurn(group: ReplicaGroup): Promise<Turn> {
  const leader = await group.leader()
  await group.askAll({ kind: 'probe' })
  const commandMs = await loadUntilSnapshots(group, leader, sized(1, 0))
  return { commandMs, probes: await group.askAll({ kind: 'probe' }) }
}
