// Members that lose their disks, and that a service manager restarts with their old flags.
import { rmSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeId } from '@quorate/protocol-api'
import { NodeStartError } from '../index.ts'
import type { ChaosCluster } from './chaos-cluster.ts'
import { exitKindIn } from './exit-kind.ts'
import type { Round } from './round.ts'

/** Long enough for an election with the default timeouts. */
const electionMs = 2_500

export function emptyDirectory({ processes }: ChaosCluster, node: NodeId): void {
  rmSync(processes.directoryOf(node), { recursive: true })
}

/** The flags of kubeadm's first member, which list only itself even after others have joined. */
export function flagsOfFirstMember({ peerAddresses }: ChaosCluster, node: NodeId): string[] {
  return ['--id', '0', '--nodes', peerAddresses[node] as string]
}

/** Starts an emptied member, and waits until it finds out and exits. */
export async function startUntilRefused(
  { cluster, victim, until }: Round,
  flags: readonly string[],
): Promise<void> {
  const { processes } = cluster
  await tryStart(cluster, victim, flags)
  await until(
    () => processes.processOf(victim) === undefined,
    `node ${victim} kept running after it had lost its data`,
  )
  const kind = exitKindIn(processes.logOf(victim))
  if (processes.processOf(victim) !== undefined || kind === 'lost data' || kind === 'removed')
    return
  const reason = processes.lastLogLineOf(victim)
  throw new NodeStartError(`node ${victim} did not say that it had lost its data: ${reason}`)
}

/** Does what the refusal says: starts the node with an empty directory and `--join`. */
export async function rejoin({ cluster, victim, until }: Round): Promise<void> {
  const peers = cluster.peerAddresses.toSpliced(victim, 1).join()
  await until(() => {
    emptyDirectory(cluster, victim)
    return tryStart(cluster, victim, ['--join', peers])
  }, `node ${victim} could not join again`)
}

/** Restarts emptied members while the survivor is down. Clients reach them, so the history shows if they serve. */
export async function restartWithoutSurvivor(
  { processes }: ChaosCluster,
  emptied: readonly NodeId[],
): Promise<void> {
  await Promise.all(emptied.map((node) => processes.startNode(node)))
  await sleep(electionMs)
  for (const node of emptied) await processes.stopNode(node)
}

async function tryStart(
  cluster: ChaosCluster,
  node: NodeId,
  flags: readonly string[],
): Promise<boolean> {
  try {
    await cluster.startWith(node, flags)
    return true
  } catch (error) {
    if (error instanceof NodeStartError) return false
    throw error
  }
}
