import type { Regtest, RegtestOptions } from '@quorate/bitcoin'
import type { Command } from 'commander'
import { exitCodes } from '../exit-codes.ts'
import { numberFlag } from './number-flag.ts'
import { PortInUse, runUntil, startNode, untilInterrupted } from './start-node.ts'

export interface RegtestFlags {
  readonly port?: number
  readonly electrumPort?: number
  readonly peerPort?: number
  readonly zmqPort?: number
  readonly connect?: readonly string[]
  readonly json?: boolean
  readonly data?: string
  readonly seed?: string
  readonly user?: string
  readonly password?: string
}

/** Bitcoin Core's port for JSON-RPC on regtest. */
const defaultPort = 18_443

export function addRegtestFlags(bitcoin: Command): void {
  bitcoin
    .option(
      '--port <n>',
      `port for JSON-RPC, Esplora and the explorer; 0 picks a free one (default: ${defaultPort}, or a free port with --join)`,
      portNumber('port'),
    )
    .option(
      '--electrum-port <n>',
      'port for the Electrum protocol (default: a free port)',
      portNumber('electrum-port'),
    )
    .option(
      '--peer-port <n>',
      'port for the P2P protocol (default: a free port)',
      portNumber('peer-port'),
    )
    .option(
      '--zmq-port <n>',
      'port for ZeroMQ notifications (default: a free port)',
      portNumber('zmq-port'),
    )
    .option(
      '--connect <host:port>',
      'a node to stay connected to; may be repeated',
      (address: string, earlier?: readonly string[]) => [...(earlier ?? []), address],
    )
    .option(
      '--data <dir>',
      'data directory (default: keep everything in memory, or quorate-data/NAME with --join)',
    )
    .option('--seed <text>', 'random seed, for reproducible blocks and txids')
    .option('--user <name>', 'JSON-RPC user name (default: __cookie__)')
    .option('--password <text>', 'JSON-RPC password (default: random)')
    .option('--json', 'print the addresses as one line of JSON')
}

function portNumber(flag: string): (text: string) => number {
  return numberFlag(flag, 65_535)
}

export async function runRegtest({
  json,
  data,
  zmqPort: zmq = 0,
  ...flags
}: RegtestFlags): Promise<number> {
  const interruption = untilInterrupted()
  const regtest = await started({
    ...flags,
    ...(data !== undefined && { directory: data }),
    zmq,
    log,
  })
  process.stdout.write(json ? documentOf(regtest) : addressesOf(regtest))
  log('The test network is open. Its coins are worth nothing. Press Ctrl-C to stop.')
  await runUntil(regtest, interruption)
  return exitCodes.held
}

function log(line: string): void {
  process.stderr.write(`${line}\n`)
}

/** Falls back to a free port if the default is in use, unless the user specified the port. */
async function started(options: RegtestOptions): Promise<Regtest> {
  try {
    return await startNode({ port: defaultPort, ...options })
  } catch (error) {
    if (!(error instanceof PortInUse) || error.port !== defaultPort || options.port !== undefined)
      throw error
    log(`Port ${defaultPort} is in use: taking a free one.`)
    return await startNode({ ...options, port: 0 })
  }
}

/** The keys are the library's property names. */
function documentOf(regtest: Regtest): string {
  const names: (keyof Regtest)[] = [
    'url',
    'rpcUrl',
    'user',
    'password',
    'regtestClientUrl',
    'peerAddress',
    'port',
    'electrumPort',
    'peerPort',
    'esploraUrl',
    'zmqAddress',
  ]
  return `${JSON.stringify(regtest, names)}\n`
}

function addressesOf(regtest: Regtest): string {
  const addresses = {
    'JSON-RPC': regtest.url,
    user: regtest.user,
    password: regtest.password,
    'regtest-client': regtest.regtestClientUrl,
    Electrum: `127.0.0.1:${regtest.electrumPort}`,
    Esplora: regtest.esploraUrl,
    ZeroMQ: regtest.zmqAddress,
    peers: regtest.peerAddress,
    explorer: `${regtest.url}/`,
  }
  return Object.entries(addresses)
    .map(([name, address]) => `${name.padEnd(16)}${address}\n`)
    .join('')
}
