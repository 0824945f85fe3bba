import { maxOf } from '@quorate/protocol-api'
import { print, row } from '../service/table.ts'
import { sized } from '../size.ts'
import { loadUntilSnapshots, payloadBytes } from './large-snapshot.ts'
import type { ReplicaGroup } from './replica-group.ts'
import type { Answers, Wait } from './requests.ts'

/** Together they make a snapshot of 50 MB. */
const jobs = sized(1_180_000, 10)

type Probe = Answers['probe']

/**
 * Shows what waits while a large state is saved and hashed. The groups take turns of one snapshot each, and the first
 * is compared with the others.
 */
export async function compareWaits(
  groups: readonly ReplicaGroup[],
  snapshots: number,
): Promise<void> {
  for (const group of groups) await group.fill(await group.leader(), jobs, payloadBytes)
  for (const group of groups) await group.askAll({ kind: 'probe' })
  print(
    `\n${jobs} jobs of ${payloadBytes} bytes in one Map, under load. Each replica holds a lock with a lease of 3 s.`,
  )
  print("CPU: what the caller's own thread has used during the call.\n")
  const waits = ['slowest get or put, ms', 'in CPU ms', 'slowest command, ms', 'in CPU ms']
  row('snapshot', 'library', 'MB', 'locks lost', ...waits)
  const results = groups.map((group) => ({ group, probes: [] as Probe[] }))
  for (let snapshot = 1; snapshot <= snapshots; snapshot += 1) {
    for (const { group, probes } of results) {
      const turn = await takeTurn(group)
      for (const probe of turn) probes.push(probe)
      await printRow(snapshot, group, turn)
    }
  }
  for (const { group, probes } of results) await printRow('all', group, probes)
  const [own, ...others] = results.map(({ group, probes }) => ({
    name: group.name,
    ...slowest(probes, 'command'),
  }))
  for (const { name, wallMs, processorMs } of others) {
    const [wall, processor] = [
      (own as Wait).wallMs / wallMs,
      (own as Wait).processorMs / processorMs,
    ]
    print(
      `\nThe slowest command, divided by that of ${name}: ${wall.toFixed(2)}, and ${processor.toFixed(2)} in CPU time.`,
    )
  }
}

async function takeTurn(group: ReplicaGroup): Promise<Probe[]> {
  await loadUntilSnapshots(group, await group.leader(), sized(1, 0))
  return await group.askAll({ kind: 'probe' })
}

async function printRow(
  snapshot: number | string,
  group: ReplicaGroup,
  probes: readonly Probe[],
): Promise<void> {
  const { snapshotBytes = 0 } = await group.ask(await group.leader(), { kind: 'status' })
  const waits = [slowest(probes, 'store'), slowest(probes, 'command')]
  row(
    snapshot,
    group.name,
    (snapshotBytes / 1e6).toFixed(1),
    probes.reduce((sum, { lostLocks }) => sum + lostLocks, 0),
    ...waits.flatMap(({ wallMs, processorMs }) => [wallMs, processorMs].map(Math.round)),
  )
}

function slowest(probes: readonly Probe[], kind: 'store' | 'command'): Wait {
  return {
    wallMs: maxOf(probes.map((probe) => probe[kind].wallMs)),
    processorMs: maxOf(probes.map((probe) => probe[kind].processorMs)),
  }
}
