import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { resolve } from 'node:path'
import { Supervisor } from '@quorate/cluster'
import type { ProxiedLinks } from '@quorate/cluster/chaos/proxied-links'
import type { NodeOptions } from '@quorate/cluster/config/node-options'
import {
  type ClusterSettings,
  defaultFolder,
  defaultPort,
  highestPort,
  readClusterSettings,
  writeClusterSettings,
} from '@quorate/cluster/service/cluster-folder'
import type { ClusterProtocol } from '@quorate/cluster/service/cluster-protocol'
import { openFolder } from '@quorate/cluster/service/empty-folder'
import { nodeProgramOptions } from '@quorate/cluster/service/node-program'
import { hasRestoreMarker } from '@quorate/cluster/storage/restore-marker'
import { shellWord } from '@quorate/primitives/shell-word'
import { UsageError } from '@quorate/primitives/usage-error'
import { chainStateOf } from '@quorate/protocol-api/contract/chain-state'
import { nodeName } from '@quorate/protocol-api/contract/roles'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import type { Command } from 'commander'
import { findNetwork } from '../bitcoin/local-network.ts'
import { exitCodes } from '../exit-codes.ts'
import { withNpx } from '../output/with-npx.ts'
import { untilInterrupted } from '../process/terminal-job.ts'
import { warnOfImpureState } from '../protocol-arguments/named-protocols.ts'
import { collect, integerFlag } from '../run/run-flags.ts'
import { certificateFiles } from '../service/certificate-files.ts'
import { hashRateFlags, paceOf } from '../service/chain-pace.ts'
import {
  checkNeeds,
  checkNodeFlags,
  defaultNodes,
  nodesFlag,
  parameterFlags,
  savedProtocol,
  servedProtocol,
} from '../service/cluster-flags.ts'
import { checkListenSecurity } from '../service/exposure.ts'
import { prepareJoinFlags } from '../service/join-flags.ts'
import { asOwnerOf, checkAccepted, keepRunning, restartSeconds } from '../service/local-cluster.ts'
import { withPartitionRequests } from '../service/partition-requests.ts'
import { ensurePeerCertificates } from '../service/peer-certificates.ts'
import { portsOf, refuseOverlappingPorts } from '../service/ports.ts'
import { untilStoreReplayed } from '../service/store-replay.ts'

interface UpFlags {
  readonly nodes?: number
  readonly data: string
  readonly port?: number
  readonly peerPort?: number
  readonly param?: readonly string[]
  readonly certificates?: string
  readonly clientCertAuth?: boolean
  readonly rootPasswordFile?: string
  readonly bind: string
  readonly insecure?: boolean
  /** False for `--no-restart`. */
  readonly restart: boolean
  readonly detach?: boolean
  readonly json?: boolean
}

const help = `
The cluster runs until Ctrl-C or quorate down. Its folder stores the protocol,
nodes, ports, parameters and security settings, so --data is enough to start
the same cluster again.

A log protocol serves a key-value store. A chain protocol makes blocks: use
quorate status to see them, and quorate submit to send a transaction. To make
the chain fork, use quorate chaos --partition.

Without --certificates, the peers of a crash-tolerant store use the private
certificates in peer-tls, in the data folder. Once authentication is enabled, a
node needs those certificates to join.

quorate up bitcoin starts a private currency with three miners: alice, bob and
carol. Anybody can join it with quorate bitcoin --join. Its one parameter is
targetSpacingSeconds, and --bind opens only its peer ports.

Examples:
  quorate up --detach
  quorate up raft --nodes 5 --data data --port 7200 --peer-port 7300
  quorate up pbft --nodes 4 --data signed
  quorate up ./fixed-leader.ts --data mine
  quorate up nakamoto --param targetSpacingSeconds=2 --data chain
  quorate up bitcoin --param targetSpacingSeconds=5 --data coins
  quorate up --certificates tls --client-cert-auth`

export function addUp(program: Command): void {
  program
    .command('up')
    .argument(
      '[protocol]',
      'a log protocol such as raft or pbft, a chain protocol such as nakamoto, a file with your own protocol of either kind, or bitcoin (default: raft)',
    )
    .option(...nodesFlag)
    .option('--data <folder>', 'folder for the data and logs of the nodes', defaultFolder)
    .option(
      '--port <n>',
      'client port of the first node. The other nodes use the following ports (default: QUORATE_PORT, or 2379; free ports for bitcoin)',
      integerFlag('port', 1, highestPort),
    )
    .option(
      '--peer-port <n>',
      'peer port of the first node. The other nodes use the following ports (default: free ports)',
      integerFlag('peer-port', 1, highestPort),
    )
    .option('--param <name=value>', 'set a protocol parameter (repeatable)', collect)
    .option('--certificates <folder>', 'use TLS, with the files from quorate certificates')
    .option('--client-cert-auth', 'require client certificates')
    .option(
      '--root-password-file <file>',
      'require authentication, with the root password in this file',
    )
    .option(
      '--bind <address>',
      'address to listen on; 0.0.0.0 or :: accepts other machines',
      '127.0.0.1',
    )
    .option('--insecure', 'allow remote access without TLS and authentication')
    .option('--detach', 'run in the background, and return once the nodes are ready')
    .option(
      '--no-restart',
      `do not restart a node that exits (default: restart after ${restartSeconds} s)`,
    )
    .option('--json', 'print the addresses as JSON')
    .addHelpText('after', help)
    .action(act)
}

async function act(name: string | undefined, flags: UpFlags, command: Command): Promise<void> {
  if (flags.detach) process.exitCode = await runDetached()
  else if (name === 'bitcoin' || (name === undefined && findNetwork(flags.data))) {
    checkBind(flags.bind)
    const { upNetwork } = await import('../bitcoin-network/up-network.ts')
    await upNetwork(flags, command)
  } else await up(name, flags)
}

function checkBind(bind: string): void {
  if (!['127.0.0.1', '0.0.0.0', '::'].includes(bind))
    throw new UsageError(
      `--bind is '${bind}': it must be 127.0.0.1, 0.0.0.0 or ::, since the nodes meet at 127.0.0.1`,
    )
}

async function up(name: string | undefined, flags: UpFlags): Promise<void> {
  const { data: folder, bind } = flags
  const saved = readClusterSettings(folder)
  const loaded = await (name === undefined && saved
    ? savedProtocol(folder, saved, `quorate up FILE --data ${shellWord(folder)}`)
    : servedProtocol(name ?? 'raft'))
  warnOfImpureState(loaded.protocol)
  const settings = settingsOf(loaded, saved, flags)
  const nodeFlags = [...nodeFlagsOf(loaded, settings), '--bind', bind]
  // A refused command must write nothing, so the peers' certificates do not exist yet.
  const options = checkNodeFlags(loaded.protocol, settings.nodes, [...nodeFlags, '--insecure'])
  await checkNeeds(loaded, options)
  if (!flags.insecure) checkListenSecurity({ ...options, clientPort: settings.port })
  checkBind(bind)
  refuseOverlappingPorts(settings)
  refuseOtherData(folder)
  await asOwnerOf(folder, async () => {
    const ports = await portsOf(settings)
    writeClusterSettings(folder, { ...settings, peerPorts: ports.peerPorts })
    const peerTlsFlags = needsPeerCertificates(options) ? await ensurePeerCertificates(folder) : []
    const joinFlagsOf = await prepareJoinFlags(folder, options, ports.peerPorts)
    const run = (links?: ProxiedLinks) =>
      untilInterrupted(async ({ signal }) => {
        const cluster = await Supervisor.start({
          ...nodeProgramOptions(
            loaded,
            (node) => [
              ...nodeFlags,
              ...peerTlsFlags,
              ...hashRateFlags(options),
              ...joinFlagsOf(node),
            ],
            links,
          ),
          nodes: settings.nodes,
          directory: folder,
          ...ports,
        }).catch((error: unknown) => {
          // A file or parameters that do not fit the data must not replace those that do.
          if (saved) writeClusterSettings(folder, saved)
          throw error
        })
        writeClusterSettings(folder, { ...settings, peerPorts: ports.peerPorts, hasRun: true })
        if (loaded.protocol.shape === 'log') await untilStoreReplayed(cluster, folder)
        if (saved) await checkAccepted(cluster)
        const running = keepRunning(cluster, { folder, restart: flags.restart, signal })
        process.stdout.write(announcement(cluster, settings, options, flags))
        try {
          await running
        } finally {
          await cluster.stop()
        }
        process.exitCode = signal.aborted ? exitCodes.held : exitCodes.violated
      })
    // A store gets no proxies, since they would slow down every write.
    if (loaded.protocol.shape === 'chain') await withPartitionRequests(folder, ports.peerPorts, run)
    else await run()
  })
}

/** A store may have authentication in its data, or get it at any time. Chains and Byzantine stores have no users. */
function needsPeerCertificates({ protocol, tls }: NodeOptions): boolean {
  return tls === undefined && protocol.shape === 'log' && !protocol.clients?.signs
}

/** Flags take precedence over the settings stored in the folder, and those over the defaults. */
function settingsOf(
  loaded: ClusterProtocol,
  saved: ClusterSettings | undefined,
  flags: UpFlags,
): ClusterSettings {
  const { protocol, file } = loaded
  const nodes = flags.nodes ?? saved?.nodes ?? defaultNodes(loaded)
  if (saved && (saved.protocol !== protocol.name || saved.nodes !== nodes)) {
    throw new UsageError(
      `'${flags.data}' has the data of ${saved.protocol} with --nodes ${saved.nodes}: name another folder with --data`,
    )
  }
  const isChain = protocol.shape === 'chain'
  const [earlier, given] = [saved?.parameters ?? [], flags.param]
  if (saved && isChain && given && String(given.toSorted()) !== String(earlier.toSorted())) {
    throw new UsageError(
      `'${flags.data}' has a chain with ${earlier.join(', ') || 'the default parameters'}, whose blocks other parameters may make invalid: name another folder with --data`,
    )
  }
  const absolute = (path: string | undefined) => path && resolve(path)
  return {
    protocol: protocol.name,
    file,
    // As in a simulation, a chain begins at time 0 and need not skip all slots since 1970.
    clockOriginSeconds:
      saved?.clockOriginSeconds ?? (isChain ? Math.floor(Date.now() / 1_000) : undefined),
    nodes,
    port: flags.port ?? saved?.port ?? defaultPort(),
    peerPort: flags.peerPort ?? saved?.peerPort,
    peerPorts: saved?.peerPorts,
    parameters: flags.param ?? saved?.parameters,
    certificates: absolute(flags.certificates) ?? saved?.certificates,
    clientCertAuth: flags.clientCertAuth ?? saved?.clientCertAuth,
    rootPasswordFile: absolute(flags.rootPasswordFile) ?? saved?.rootPasswordFile,
    hasRun: saved?.hasRun,
  }
}

/** A folder with other files is refused, since the cluster would write among them. */
function refuseOtherData(folder: string): void {
  if (openFolder(folder).length === 0 || readClusterSettings(folder)) return
  if (findNetwork(folder))
    throw new UsageError(
      `'${folder}' has the data of a Bitcoin network: name another folder with --data`,
    )
  if (hasRestoreMarker(folder))
    throw new UsageError(
      `'${folder}' is incomplete, since a restore or a recovery into it was interrupted: run that again`,
    )
  throw new UsageError(
    `'${folder}' has files that quorate up did not write: name a new or empty folder with --data`,
  )
}

function nodeFlagsOf(
  loaded: ClusterProtocol,
  {
    nodes,
    clockOriginSeconds,
    parameters = [],
    certificates,
    clientCertAuth,
    rootPasswordFile,
  }: ClusterSettings,
): string[] {
  if (clientCertAuth && !certificates)
    throw new UsageError('--client-cert-auth needs --certificates')
  const files = certificates && certificateFiles(certificates)
  return [
    ...parameterFlags(loaded, nodes, parameters),
    ...(clockOriginSeconds ? ['--clock-origin-seconds', String(clockOriginSeconds)] : []),
    ...(files ? ['--cert', files.node, '--key', files.nodeKey, '--ca', files.ca] : []),
    ...(clientCertAuth ? ['--client-cert-auth'] : []),
    ...(rootPasswordFile ? ['--root-password-file', rootPasswordFile] : []),
  ]
}

function announcement(
  cluster: Supervisor,
  settings: ClusterSettings,
  options: NodeOptions,
  { data, json }: UpFlags,
): string {
  const { protocol, certificates, rootPasswordFile } = settings
  const endpoints = cluster.endpoints.map(
    (address) => `${certificates ? 'https' : 'http'}://${address}`,
  )
  const nodes = cluster.nodes.map((node) => ({
    node,
    endpoint: endpoints[node],
    pid: cluster.processOf(node),
  }))
  if (json) return `${JSON.stringify({ protocol, data, pid: process.pid, nodes })}\n`
  const where = data === defaultFolder ? '' : ` --data ${shellWord(data)}`
  const isChain = options.protocol.shape === 'chain'
  const isOpen = !(isChain || cluster.keysDirectory || certificates || rootPasswordFile)
  const roles = rolesOfNodes(options.protocol, nodes.length)
  // A chain with a state would refuse most texts.
  const submit = options.protocol.requests.submit ? ['submit hello'] : []
  const ofChain = chainStateOf(options.protocol) ? ["get '' --prefix"] : submit
  return [
    `${protocol} is ready, with its data in ${data}`,
    ...nodes.map(
      ({ node, endpoint, pid }) => `  ${nodeName(roles, node)}  ${endpoint}  process ${pid}`,
    ),
    ...(isChain ? paceOf(options) : []),
    ...(protocol === 'nakamoto'
      ? [`For a network that anybody can join and pay on, use ${withNpx('quorate up bitcoin')}.`]
      : []),
    '',
    'Try it:',
    ...[...(isChain ? ofChain : ['put greeting hello', 'get greeting']), 'status'].map(
      (words) => `  ${withNpx(`quorate ${words}${where}`)}`,
    ),
    ...(isOpen
      ? [
          `  curl ${endpoints[0]}/kv/greeting`,
          `  etcdctl --endpoints ${cluster.endpoints.join(',')} get greeting`,
        ]
      : []),
    '',
    `Stop it${process.stdout.isTTY ? ' with Ctrl-C, or' : ''}: ${withNpx(`quorate down${where}`)}`,
    '',
  ].join('\n')
}

/**
 * Runs this command again without `--detach`, in a process that outlives this one. It waits for that process to
 * print its result or to end.
 * @returns the exit code
 */
async function runDetached(): Promise<number> {
  const words = process.argv.slice(1).filter((word) => word !== '--detach')
  const child = spawn(process.execPath, [...process.execArgv, ...words], {
    detached: true,
    windowsHide: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  child.stdout.pipe(process.stdout)
  child.stderr.pipe(process.stderr)
  await Promise.race([once(child.stdout, 'data'), once(child, 'close')])
  child.stdout.destroy()
  child.stderr.destroy()
  child.unref()
  return child.signalCode === null ? (child.exitCode ?? exitCodes.held) : exitCodes.interrupted
}
