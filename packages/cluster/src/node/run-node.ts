import { setTimeout as sleep } from 'node:timers/promises'
import type { Logger } from 'pino'
import {
  clientTlsOf,
  type NodeOptions,
  NodeOptionsError,
  nodeUsage,
  parseNodeOptions,
} from '../config/node-options.ts'
import { ChangedStateError } from '../host/replay-check.ts'
import { NotAMemberError } from '../members/member-identity.ts'
import { isLoopback } from '../network/address.ts'
import { ClusterNode } from './cluster-node.ts'
import { type InitialMembers, resolveMember } from './etcd-bootstrap.ts'
import { exitCodes, explainFailure } from './node-failure.ts'
import { createEtcdLog, createLog, type EtcdLogOptions } from './node-log.ts'
import { storageMessages } from './storage-messages.ts'

const readyPollMs = 50

function fail(log: Logger, error: unknown, options: NodeOptions | undefined): never {
  // If the user can fix the error, one line is enough. Otherwise the stack is needed.
  const known = options && explainFailure(error, options)
  const hasKind = error instanceof NotAMemberError || error instanceof ChangedStateError
  const kind = hasKind ? error.kind : undefined
  if (known) log.fatal({ kind }, known.line)
  else log.fatal({ err: error }, 'the node cannot go on')
  process.exit(known?.exitCode ?? exitCodes.internal)
}

/** Starts the node, and stops it on a signal. */
async function start(log: Logger, options: NodeOptions): Promise<ClusterNode> {
  const node = await ClusterNode.start(options, {
    network: ({ kind, ...details }) => log.info(details, kind),
    storage: ({ kind, ...details }) => log.warn(details, storageMessages[kind]),
    clientWarning: (message) => log.warn(message),
    peerWarning: (message) => log.warn(message),
    unreachable: (message) => log.warn(message),
    progress: ({ level, message }) => (level === 'info' ? log.info(message) : log.warn(message)),
    comparison: ({ level, message }) => (level === 'info' ? log.info(message) : log.warn(message)),
    output: (event) => options.onOutput?.(event),
    finalityReversed: (reversal) => log.warn(reversal, 'a reorg undid final blocks'),
    failed: (error) => fail(log, error, options),
  })
  let ending = false
  const end = (reason: string): void => {
    if (ending) return
    ending = true
    log.info({ reason }, 'ending')
    node.stop().then(
      () => process.exit(0),
      (error: unknown) => fail(log, error, options),
    )
  }
  process.on('SIGTERM', end)
  process.on('SIGINT', end)
  if (options.endWithInput) process.stdin.on('end', () => end('standard input ended')).resume()
  return node
}

async function run(log: Logger, options: NodeOptions): Promise<void> {
  const { protocol, self, addresses, clientPort, bind, tls } = options
  const isPlaintext = (clientPort === 0 ? tls : clientTlsOf(options)) === undefined
  if (isPlaintext && !isLoopback(bind)) {
    log.warn(
      `listening on ${bind} without TLS: anyone who reaches it can read and change the data; see --cert, --key and --ca`,
    )
  }
  const node = await start(log, options)
  const { host, port } = addresses[self] ?? {}
  log.info(
    { protocol: protocol.name, node: node.host.self, host, port, clientPort, process: process.pid },
    'ready',
  )
  process.stdout.write('ready\n')
}

/**
 * Runs one node in this process. It logs to standard error, one JSON object per line. It prints `ready` to
 * standard output once the node has started. SIGTERM and SIGINT stop it cleanly.
 * @param flags see `nodeUsage`; wrong ones end the process with exit code 2
 * @param overrides options that override the flags
 */
export async function runNode(
  flags: readonly string[],
  overrides: Partial<NodeOptions> = {},
): Promise<void> {
  const log = createLog()
  let options: NodeOptions | undefined
  try {
    options = { ...parseNodeOptions(flags), ...overrides }
    await run(log, options)
  } catch (error) {
    if (error instanceof NodeOptionsError) {
      process.stderr.write(`${error.message}\nusage: ${nodeUsage}\n`)
      process.exit(exitCodes.unusable)
    }
    fail(log, error, options)
  }
}

/** What etcd's flags, variables and configuration file say. */
export interface EtcdConfiguration {
  /** Its `addresses`, `self` and `cluster` are replaced according to `initial` and the data directory. */
  readonly options: NodeOptions
  readonly initial: InitialMembers
  readonly log: EtcdLogOptions
  /** Remarks about the configuration, for the log. */
  readonly remarks: readonly { readonly level: 'info' | 'warn'; readonly message: string }[]
}

/**
 * Runs one node in this process, in place of etcd.
 * @throws NodeOptionsError
 */
export async function runEtcdNode(configuration: EtcdConfiguration): Promise<void> {
  const { options, initial, remarks } = configuration
  const log = createEtcdLog(configuration.log)
  try {
    const member = await resolveMember(options.directory, initial, (message) => log.warn(message))
    for (const { level, message } of remarks) log[level](message)
    const node = await start(log, { ...options, ...member })
    const { members, host } = node
    const details = {
      name: initial.name,
      'local-member-id': members.idOf(host.self).toString(16),
      'cluster-id': members.clusterId.toString(16),
      'data-dir': options.directory,
      'advertise-client-urls': options.etcd?.clientUrls,
    }
    log.info(details, 'started, and waiting for a leader')
    while (!(await isReady(node))) await sleep(readyPollMs)
    // Scripts and test harnesses wait for this line of etcd.
    log.info('ready to serve client requests')
  } catch (error) {
    if (error instanceof NodeOptionsError) throw error
    fail(log, error, options)
  }
}

/** As in etcd, a member is ready when it can serve and the others know its name. */
async function isReady({ members, host, clientSide: { etcd } }: ClusterNode): Promise<boolean> {
  if (etcd === undefined || (await etcd.checkHealth('without alarms'))) return false
  // Names are published only once the leader has raised the cluster version.
  return !etcd.store.isUpgraded || etcd.store.members.has(members.idOf(host.self))
}
