import { writeSide } from '@quorate/bitcoin/network/partition-side'
import { NodeProcesses } from '@quorate/cluster/supervisor/node-processes'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { sleepUnlessAborted } from '@quorate/user-code/threads/sleep'
import type { Command } from 'commander'
import {
  type InitialNodes,
  readInitialNodes,
  writeInitialNodes,
} from '../bitcoin/initial-nodes-file.ts'
import { findNetwork, type LocalNode } from '../bitcoin/local-network.ts'
import { withStartErrors } from '../bitcoin/start-node.ts'
import { exitCodes } from '../exit-codes.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, printResult, untilInterrupted } from '../process/terminal-job.ts'
import { asOwnerOf, keepRunning } from '../service/local-cluster.ts'
import { bootstrapDraft, openInitialNodes, requireUnusedFolder } from './bootstrap-folder.ts'
import { pollMs, statusesOf } from './node-requests.ts'
import { announcement } from './up-announcement.ts'
import { checkUpFlags, initialPorts, spacingOf, type UpNetworkFlags } from './up-flags.ts'

const connectTimeoutMs = 60_000

/** `quorate up bitcoin`: creates a network unless the folder has one, and runs its initial nodes until it is interrupted. */
export async function upNetwork(flags: UpNetworkFlags, command: Command): Promise<void> {
  const { data: folder } = flags
  checkUpFlags(flags, command)
  const saved = readInitialNodes(folder)
  const targetSpacingSeconds = spacingOf(flags, saved)
  if (!saved) requireUnusedFolder(folder)
  // Ctrl-C is handled before the folder is locked, so it leaves no lock behind.
  await untilInterrupted((job) =>
    asOwnerOf(folder, async () => {
      process.exitCode = await withStartErrors(folder, async () => {
        const ports = await initialPorts(flags, saved)
        const genesis =
          saved?.genesis ??
          (await bootstrapDraft(folder, targetSpacingSeconds, withLoggedProgress(job, printNotice)))
        if (genesis === undefined) return exitCodes.interrupted
        const initial = { genesis, targetSpacingSeconds, ...ports }
        writeInitialNodes(folder, initial)
        await runInitialNodes(initial, flags, job.signal)
        return job.signal.aborted ? exitCodes.held : exitCodes.violated
      })
    }),
  )
}

async function runInitialNodes(
  initial: InitialNodes,
  flags: UpNetworkFlags,
  signal: AbortSignal,
): Promise<void> {
  const { data: folder, bind, restart } = flags
  const { genesis, ports, peerPorts } = initial
  const nodes = openInitialNodes(folder, genesis)
  // As for other chains, a partition does not outlast `up`.
  for (const { directory } of findNetwork(folder)?.nodes ?? []) writeSide(directory, undefined)
  const optionsOf = (node: number) => ({
    directory: nodes[node]?.directory,
    bind,
    port: ports[node],
    peerPort: peerPorts[node],
    join: peerPorts.toSpliced(node, 1).map((port) => `127.0.0.1:${port}`),
  })
  const processes = new NodeProcesses({
    nodes: nodes.length,
    directory: folder,
    program: siblingModule(import.meta.url, 'bitcoin-process'),
    flags: (node) => [JSON.stringify(optionsOf(node))],
  })
  const announce = async () => {
    await untilConnected(nodes, signal)
    if (!signal.aborted) printResult(announcement(initial, nodes, processes, flags))
  }
  try {
    await Promise.all(processes.nodes.map((node) => processes.startNode(node)))
    await Promise.all([keepRunning(processes, { folder, restart, signal }), announce()])
  } catch (error) {
    // Ctrl-C in a terminal also ends the nodes that are still starting.
    if (!signal.aborted) throw error
  } finally {
    await processes.stop()
  }
}

async function untilConnected(nodes: readonly LocalNode[], signal: AbortSignal): Promise<void> {
  const deadline = performance.now() + connectTimeoutMs
  while (performance.now() < deadline) {
    const isConnected = (await statusesOf(nodes)).every(
      (status) => status && !status.download && status.peers.length >= nodes.length - 1,
    )
    if (isConnected || signal.aborted) return
    await sleepUnlessAborted(pollMs, signal)
  }
  printNotice('The nodes have not all connected yet: quorate status shows their peers.')
}
