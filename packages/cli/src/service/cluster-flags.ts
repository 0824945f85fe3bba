import { existsSync } from 'node:fs'
import { type NodeOptions, parseNodeOptions } from '@quorate/cluster/config/node-options'
import {
  type ClusterSettings,
  existingClusterSettings,
  readClusterSettings,
} from '@quorate/cluster/service/cluster-folder'
import {
  type ClusterProtocol,
  loadClusterProtocol,
} from '@quorate/cluster/service/cluster-protocol'
import { UsageError } from '@quorate/primitives/usage-error'
import type { Protocol } from '@quorate/protocol-api'
import { catalogue } from '@quorate/protocols'
import { refuseNetworkFolder } from '../bitcoin/local-network.ts'
import { printNotice } from '../process/terminal-job.ts'
import { integerFlag } from '../run/run-flags.ts'

const maxNodes = 9

/** The size of a cluster on this machine, for commander. */
export const nodesFlag = [
  '--nodes <n>',
  `number of nodes, at most ${maxNodes} (default: the fewest nodes that tolerate a fault. For a protocol in a file, the default is its defaultNodes)`,
  integerFlag('nodes', 1, maxNodes),
] as const

/** For commands that read stopped nodes. */
export const protocolOfDataFlag = [
  '--protocol <file>',
  'the file of your own protocol, if that protocol wrote the data (default: the file that quorate up recorded in its data folder)',
] as const

/** What a user's protocol declares, or else the fewest nodes that survive one faulty node. */
export function defaultNodes({ protocol, file }: ClusterProtocol): number {
  if (protocol.nodeRoles && protocol.defaultNodes > maxNodes)
    throw new UsageError(
      `the roles of ${protocol.name} need ${protocol.defaultNodes} nodes, but at most ${maxNodes} run on one machine: start each with quorate node`,
    )
  if (file !== undefined) return Math.min(protocol.defaultNodes, maxNodes)
  return [3, 4, 5, 6, 7].find((nodes) => protocol.resilience.maximumFaulty(nodes) > 0) ?? 3
}

/** Δ for `defaultParameters`. On one machine, delays come from fsync and the scheduler. */
const delayBoundMicros = 50_000

/** @throws UsageError unless the protocol keeps a log, and so can replicate the store */
export function requireLog(name: string, { shape }: Protocol): void {
  if (shape === 'log') return
  if (shape === 'chain') {
    throw new UsageError(`${name} is a chain, and has no key-value store: run it with quorate up`)
  }
  const names = catalogue.filter((known) => known.shape === 'log').map((known) => known.name)
  throw new UsageError(
    `${name} keeps no log for a store: name one of ${names.join(', ')}, or a file with shape: 'log'`,
  )
}

/** Loads a log or a chain. @throws UsageError for another shape, and for a planted bug */
export async function servedProtocol(name: string): Promise<ClusterProtocol> {
  const loaded = await loadClusterProtocol(name, printNotice)
  const isChain = loaded.protocol.shape === 'chain'
  if (!isChain) requireLog(name, loaded.protocol)
  if (loaded.mutant === undefined) return loaded
  const command = isChain ? 'sweep --chaos' : 'chaos'
  throw new UsageError(
    `${name} has a planted bug, and would lose data: try it with quorate ${command}`,
  )
}

/**
 * Loads the protocol of a folder of `quorate up`.
 * @param remedy how the command takes the file's new path
 * @throws UsageError
 */
export function savedProtocol(
  folder: string,
  { protocol, file }: ClusterSettings,
  remedy: string,
): Promise<ClusterProtocol> {
  if (file === undefined || existsSync(file)) return servedProtocol(file ?? protocol)
  throw new UsageError(
    `'${folder}' has the data of ${protocol}, whose file ${file} is gone: give its new path, as in ${remedy}`,
  )
}

/**
 * Loads the protocol that wrote these stopped nodes, if the flag or a folder of `quorate up` names one.
 * @returns the absolute path of a user's protocol
 * @throws UsageError if its data cannot be read without a quorum
 */
export async function loadProtocolOfData(
  paths: readonly string[],
  given: string | undefined,
): Promise<string | undefined> {
  for (const path of paths) refuseNetworkFolder(path)
  const folder = paths.find(readClusterSettings)
  const saved = () =>
    folder && savedProtocol(folder, existingClusterSettings(folder), '--protocol FILE')
  const loaded = await (given === undefined ? saved() : servedProtocol(given))
  if (!loaded) return undefined
  const { protocol, file } = loaded
  requireLog(protocol.name, protocol)
  if (protocol.storedLogOf) return file
  throw new UsageError(
    `${protocol.name} declares no storedLogOf, so its data cannot be read without a quorum, as that of raft and multi-paxos can`,
  )
}

/**
 * Reads flags as a node would, before any process starts or any file is written.
 * @throws NodeOptionsError
 */
export function checkNodeFlags(
  protocol: Protocol,
  nodes: number,
  flags: readonly string[],
): NodeOptions {
  const addresses = Array.from({ length: nodes }, (_, node) => `127.0.0.1:${node + 1}`)
  const placeholders = ['--id', '0', '--data', '.', '--keys', '.', '--nodes', addresses.join(',')]
  return parseNodeOptions(['--protocol', protocol.name, ...placeholders, ...flags])
}

/** The schemas of the built-in logs have defaults for real processes, and their needs are known. */
function isBuiltInLog({ protocol, file }: ClusterProtocol): boolean {
  return file === undefined && protocol.shape === 'log'
}

/** The `--param` flags for these `NAME=VALUE` settings, after those for the protocol's `defaultParameters`. */
export function parameterFlags(
  loaded: ClusterProtocol,
  nodes: number,
  settings: readonly string[],
): string[] {
  const given = settings
    .map((text) => text.split('='))
    .map(([name, value]) => [name, Number(value)])
  const defaults = isBuiltInLog(loaded)
    ? {}
    : loaded.protocol.defaultParameters?.(nodes, delayBoundMicros, Object.fromEntries(given))
  const derived = Object.entries(defaults ?? {}).map(([name, value]) => `${name}=${value}`)
  return [...derived, ...settings].flatMap((text) => ['--param', text])
}

/**
 * Warns of the assumptions of a user's protocol that processes may break.
 * @throws UsageError if the protocol needs something that a cluster does not have
 */
export async function checkNeeds(loaded: ClusterProtocol, options: NodeOptions): Promise<void> {
  if (isBuiltInLog(loaded)) return
  const { unmetAssumptions, unmetNeed } = await import('@quorate/cluster/service/unmet-needs')
  const need = unmetNeed(loaded.protocol, options.addresses.length, options.parameters)
  if (need) throw new UsageError(`${loaded.protocol.name} cannot run as processes: it ${need}`)
  if (loaded.file === undefined) return
  for (const assumption of unmetAssumptions(loaded.protocol))
    printNotice(`${loaded.protocol.name} assumes that ${assumption}`)
}
