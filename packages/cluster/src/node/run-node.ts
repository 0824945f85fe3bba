import { pino } from 'pino'
import {
  type NodeOptions,
  NodeOptionsError,
  nodeUsage,
  parseNodeOptions,
} from '../config/node-options.ts'
import { isLoopback } from '../network/address.ts'
import { ClusterNode } from './cluster-node.ts'
import { exitCodes, explainFailure } from './node-failure.ts'

const log = pino(
  { base: null, timestamp: pino.stdTimeFunctions.isoTime },
  pino.destination({ fd: 2, sync: true }),
)

const storageMessages = {
  damaged: 'a file is damaged, and is being rewritten from memory: check the disk',
  'snapshot rejected':
    'a peer sent a corrupt snapshot, which was discarded: if this repeats, restart the leader',
  rejoined:
    "the data directory was damaged, so this node has rejoined as a new member; the old files are in its folder 'damaged': check the disk",
}

function fail(error: unknown, options: NodeOptions | undefined): never {
  // If the user can fix the error, one line is enough. Otherwise the stack is needed.
  const known = options && explainFailure(error, options)
  if (known) log.fatal(known.line)
  else log.fatal({ err: error }, 'the node cannot go on')
  process.exit(known?.exitCode ?? exitCodes.internal)
}

async function run(options: NodeOptions): Promise<void> {
  const { protocol, self, addresses, clientPort, bind, tls } = options
  if (tls === undefined && !isLoopback(bind)) {
    log.warn(
      `listening on ${bind} without TLS: anyone who reaches it can read and change the data; see --cert, --key and --ca`,
    )
  }
  const node = await ClusterNode.start(options, {
    network: ({ kind, ...details }) => log.info(details, kind),
    storage: ({ kind, ...details }) => log.warn(details, storageMessages[kind]),
    failed: (error) => fail(error, options),
  })
  let ending = false
  const end = (reason: string): void => {
    if (ending) return
    ending = true
    log.info({ reason }, 'ending')
    node.stop().then(
      () => process.exit(0),
      (error: unknown) => fail(error, options),
    )
  }
  process.on('SIGTERM', end)
  process.on('SIGINT', end)
  if (options.endWithInput) process.stdin.on('end', () => end('standard input ended')).resume()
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
  let options: NodeOptions | undefined
  try {
    options = { ...parseNodeOptions(flags), ...overrides }
    await run(options)
  } catch (error) {
    if (error instanceof NodeOptionsError) {
      process.stderr.write(`${error.message}\nusage: ${nodeUsage}\n`)
      process.exit(exitCodes.unusable)
    }
    fail(error, options)
  }
}
