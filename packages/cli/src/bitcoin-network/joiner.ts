import { resolve } from 'node:path'
import type { NetworkNode } from '@quorate/bitcoin/network-node'
import { isLoopback, parseAddress } from '@quorate/cluster/network/address'
import { defaultFolder } from '@quorate/cluster/service/cluster-folder'
import type { Job } from '@quorate/jobs/job'
import { formatInteger } from '@quorate/primitives/quantity'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import { sleepUnlessAborted } from '@quorate/user-code/threads/sleep'
import { findNetwork, isAmbiguous } from '../bitcoin/local-network.ts'
import { runUntil, withStartErrors } from '../bitcoin/start-node.ts'
import { exitCodes } from '../exit-codes.ts'
import { withLoggedProgress } from '../process/logged-progress.ts'
import { printNotice, untilInterrupted } from '../process/terminal-job.ts'
import { commandFor } from './command-text.ts'
import { joinAddresses } from './join-addresses.ts'
import type { JoinFlags } from './join-flags.ts'
import { defaultDirectory } from './joiner-directory.ts'

const progressIntervalMs = 100

/** `quorate bitcoin --join`: runs one node of a network in this process. @returns the exit code */
export async function runJoiner(flags: JoinFlags): Promise<number> {
  const { join = [], bind = '127.0.0.1' } = flags
  const directory = flags.data ?? defaultDirectory(flags.name)
  const node = await start(directory, flags)
  await untilInterrupted(async (job) => {
    const stopped = new AbortController()
    const interruption = new Promise((done) => job.signal.addEventListener('abort', done))
    try {
      process.stdout.write(flags.json ? documentOf(node, directory) : textOf(node, directory, bind))
      if (isLoopback(bind) && join.some((peer) => !isLoopback(parseAddress(peer)?.host ?? '')))
        printNotice(
          'Other machines cannot dial this node, so it depends on the nodes that it can dial. To accept their connections, add --bind 0.0.0.0.',
        )
      void reportDownload(node, withLoggedProgress(job, printNotice), stopped.signal)
      await runUntil(node, interruption)
    } finally {
      stopped.abort()
      await node.stop()
    }
  })
  printNotice(
    `The node has stopped. Start it again: ${commandFor(directory, 'bitcoin', ...(flags.bind ? ['--bind', bind] : []))}`,
  )
  return exitCodes.held
}

async function start(
  directory: string,
  { data, json: _, ...options }: JoinFlags,
): Promise<NetworkNode> {
  const { NetworkNode } = await import('@quorate/bitcoin/network-node')
  const log = (line: string) => printNotice(oneLine(line))
  return await withStartErrors(directory, () =>
    NetworkNode.start({ ...options, directory, log }).catch((error: Error) => {
      if (data !== undefined || error.name !== 'DirectoryInUseError') throw error
      throw new UsageError(
        `a node is running in '${directory}' already: give this one another name with --name`,
      )
    }),
  )
}

async function reportDownload(node: NetworkNode, job: Job, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const { download, tip, hashesPerSecond } = node.status()
    if (!download) {
      const mining =
        hashesPerSecond > 0
          ? `Mining at ${formatInteger(hashesPerSecond)} hashes per second.`
          : 'Mining is off.'
      return printNotice(`Verified the chain up to height ${formatInteger(tip.height)}. ${mining}`)
    }
    job.progress(
      () =>
        `verified ${formatInteger(download.height)} of ${formatInteger(download.targetHeight)} blocks`,
    )
    await sleepUnlessAborted(progressIntervalMs, signal)
  }
}

function documentOf(
  { name, address, genesis, url, pageUrl, rpcUrl, peerAddress }: NetworkNode,
  data: string,
): Buffer {
  // As bytes, JSON is not changed by the filter for control characters.
  return Buffer.from(
    `${JSON.stringify({ name, address, genesis, url, pageUrl, rpcUrl, peerAddress, data })}\n`,
  )
}

function textOf(node: NetworkNode, directory: string, bind: string): string {
  const folder = isFoundByDefault(directory) ? defaultFolder : directory
  return [
    `${node.name} is ready, with its key and data in ${directory}`,
    `  genesis block  ${node.genesis}`,
    `  address        ${node.address}`,
    `  page           ${node.pageUrl}`,
    `  others join at ${joinAddresses(bind, node.peerPort).join(' or ') || node.peerAddress}`,
    'Check that the others have the same genesis block. The coins have no value.',
    '',
    'Open the page in your browser, or try in another terminal:',
    `  ${commandFor(folder, 'status')}`,
    `  ${commandFor(folder, 'get', '', '--prefix')}`,
    `  ${commandFor(folder, 'submit', `${node.name} pays ADDRESS 5`)}`,
    '',
    'Stop the node with Ctrl-C.',
    '',
  ].join('\n')
}

/** Whether the other commands find this node without `--data`. */
function isFoundByDefault(directory: string): boolean {
  const network = findNetwork(defaultFolder)
  if (!network || isAmbiguous(network)) return false
  return network.nodes.some((node) => resolve(node.directory) === resolve(directory))
}
