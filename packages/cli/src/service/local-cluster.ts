import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { NodeStartError } from '@quorate/cluster'
import { DirectoryInUseError, DirectoryLock } from '@quorate/cluster/storage/directory-lock'
import type { NodeProcesses } from '@quorate/cluster/supervisor/node-processes'
import { readText } from '@quorate/jobs/input/text-file'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'
import type { NodeId } from '@quorate/protocol-api'
import { sleepUnlessAborted } from '@quorate/user-code/threads/sleep'

/** Long enough to see that the others serve without the node. */
export const restartSeconds = 10
/** A node that has not stopped by then is killed. */
const stopMs = 10_000
const pollMs = 100
/** This is shorter than the first election, so it delays no request. */
const meetingMs = 500
const isWindows = process.platform === 'win32'
/** On Windows SIGTERM kills at once, so there this file asks the owner to stop. */
const stopFileName = 'up.stop'
export const ownerPidFileName = 'up.pid'

type Processes = Pick<NodeProcesses, keyof NodeProcesses>

interface KeepRunningOptions {
  readonly folder: string
  /** Whether a node that ends is started again. */
  readonly restart: boolean
  readonly signal: AbortSignal
}

/**
 * Acts as the one process that runs the cluster of a folder.
 * @throws UsageError if another process does
 */
export async function asOwnerOf(folder: string, act: () => Promise<void>): Promise<void> {
  if (hasOwner(folder))
    throw new UsageError(`the cluster in '${folder}' is running already: quorate down stops it`)
  const lock = lockOf(folder, (path) => DirectoryLock.acquire(path))
  const stopPath = join(folder, stopFileName)
  rmSync(stopPath, { force: true })
  const poll = isWindows ? setInterval(() => stopIfAsked(stopPath), pollMs) : undefined
  await withPidFile(join(folder, ownerPidFileName), process.pid, act).finally(() => {
    clearInterval(poll)
    lock.release()
  })
}

function stopIfAsked(stopPath: string): void {
  // Nothing listens yet while the ports are chosen.
  if (existsSync(stopPath) && process.emit('SIGTERM', 'SIGTERM')) rmSync(stopPath, { force: true })
}

/** Stops that process, and waits until it has stopped its nodes. Returns false if there was none. */
export async function stopOwnerOf(folder: string): Promise<boolean> {
  // Check the lock first: after a crash, the pid in the file may belong to another program.
  if (!hasOwner(folder)) return false
  const pid = Number.parseInt(readText(join(folder, ownerPidFileName)), 10)
  try {
    if (isWindows) writeFileSync(join(folder, stopFileName), '')
    else process.kill(pid, 'SIGTERM')
  } catch (error) {
    throw new UsageError(`cannot stop process ${pid}: ${plainReason(error)}`)
  }
  while (hasOwner(folder)) await sleep(pollMs)
  return true
}

/** Whether a process runs the cluster of this folder. */
export function hasOwner(folder: string): boolean {
  try {
    lockOf(folder, (path) => DirectoryLock.acquireIfWritable(path))?.release()
    return false
  } catch (error) {
    if (error instanceof DirectoryInUseError) return true
    throw error
  }
}

function lockOf<Lock>(folder: string, acquire: (folder: string) => Lock): Lock {
  try {
    return acquire(folder)
  } catch (error) {
    if (error instanceof DirectoryInUseError) throw error
    throw new UsageError(`cannot write into '${folder}': ${plainReason(error)}`)
  }
}

/**
 * A node that its peers refuse exits just after it has started, so this gives the nodes a moment to meet.
 * @throws NodeStartError, after stopping the other nodes
 */
export async function checkAccepted(cluster: Processes): Promise<void> {
  await sleep(meetingMs)
  const node = cluster.nodes.find((node) => cluster.processOf(node) === undefined)
  if (node === undefined) return
  const error = new NodeStartError(`node ${node} has ended: ${cluster.lastLogLineOf(node)}`)
  await cluster.stop()
  throw error
}

/** Supervises the nodes, with a pid file for each, until the signal aborts or no node is left. */
export async function keepRunning(cluster: Processes, options: KeepRunningOptions): Promise<void> {
  const stop = () => {
    for (const node of cluster.nodes) cluster.signal(node, 'SIGTERM')
    setTimeout(() => void cluster.stop(), stopMs).unref()
  }
  if (options.signal.aborted) stop()
  else options.signal.addEventListener('abort', stop)
  await Promise.all(cluster.nodes.map((node) => keepNode(cluster, node, options)))
}

async function keepNode(
  cluster: Processes,
  node: NodeId,
  { folder, restart, signal }: KeepRunningOptions,
): Promise<void> {
  const report = (text: string) => signal.aborted || process.stderr.write(`${text}\n`)
  const path = join(folder, `node-${node}`)
  for (;;) {
    await withPidFile(`${path}.pid`, cluster.processOf(node), () => cluster.ended(node))
    report(
      `node ${node} has ended${restart ? `, and starts again in ${restartSeconds} s` : ''}; its log is ${path}.log`,
    )
    if (restart) await sleepUnlessAborted(restartSeconds * 1_000, signal)
    if (!restart || signal.aborted) return
    try {
      await cluster.startNode(node)
      report(`node ${node} is back`)
    } catch (error) {
      if (!(error instanceof NodeStartError)) throw error
      report(`${error.message}; it stays down`)
      return
    }
  }
}

async function withPidFile(
  path: string,
  pid: number | undefined,
  act: () => Promise<unknown>,
): Promise<void> {
  writeFileSync(path, `${pid ?? ''}\n`)
  await act().finally(() => rmSync(path, { force: true }))
}
