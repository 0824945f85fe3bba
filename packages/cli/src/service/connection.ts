import { createSecureContext } from 'node:tls'
import {
  type Client,
  type ConnectOptions,
  connect,
  RefusedError,
  UnknownOutcomeError,
} from '@quorate/cluster'
import { readPasswordFile } from '@quorate/cluster/config/password-file'
import {
  type ClusterSettings,
  clientPorts,
  defaultFolder,
  defaultPort,
  existingClusterSettings,
  readClusterSettings,
} from '@quorate/cluster/service/cluster-folder'
import { hasClientKey } from '@quorate/cluster/wire/client-keys'
import { readText } from '@quorate/jobs/input/text-file'
import { firstLine } from '@quorate/primitives/error-text'
import { oneLine, UsageError } from '@quorate/primitives/usage-error'
import { protocolNamed } from '@quorate/protocols'
import { type Command, Option } from 'commander'
import { refuseNetworkFolder } from '../bitcoin/local-network.ts'
import { exitCodes } from '../exit-codes.ts'
import { integerFlag } from '../run/run-flags.ts'
import { certificateFiles } from './certificate-files.ts'
import { durationMs } from './duration-flag.ts'

/** The flags of every command that connects to a cluster. */
export interface ConnectionFlags {
  readonly data?: string
  readonly port?: number
  readonly node?: string
  readonly endpoints?: string
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  readonly keys?: string
  readonly user?: string
  readonly passwordFile?: string
  readonly timeout?: number
  readonly json?: boolean
}

/** What the help of the store's commands says about `--timeout` and the exit codes, and the limit of `--timeout`. */
export const storeTerms = {
  timeout: 'request timeout (default: 10s)',
  maxTimeoutMinutes: 60,
  exitCodes: `Exit codes: 0 success, 1 not found, 2 invalid usage or permission denied, 3 the
cluster is unavailable. With exit code 3, the error message says whether a write
may have happened.`,
}

/** @param examples the end of the command's help */
export function addConnectionFlags(
  command: Command,
  examples: readonly string[],
  terms = storeTerms,
): Command {
  const lines = examples.map((example) => `\n  ${example}`).join('')
  return command
    .option('--json', 'print JSON')
    .optionsGroup('Connection:')
    .option('--data <folder>', `data folder of quorate up (default: ${defaultFolder})`)
    .option('--port <n>', 'client port of a local node', integerFlag('port', 1, 65_535))
    .option('--endpoints <list>', 'HOST:PORT,... (env: QUORATE_ENDPOINTS)')
    .option('--ca <file>', 'use TLS, and trust this CA certificate')
    .option('--cert <file>', 'client certificate')
    .option('--key <file>', 'private key of the client certificate')
    .option('--keys <folder>', 'signing keys of a Byzantine cluster')
    .option('--user <name>', 'log in as this user')
    .option('--password-file <file>', 'file with the password (env: QUORATE_PASSWORD)')
    .addOption(
      new Option('--timeout <time>', terms.timeout)
        .env('QUORATE_TIMEOUT')
        .argParser(durationMs('timeout', terms.maxTimeoutMinutes)),
    )
    .addHelpText('after', `\n${terms.exitCodes}${lines.length > 0 ? `\n\nExamples:${lines}` : ''}`)
}

/** For a command whose answer depends on the node that it asks. */
export function nodeOption(): Option {
  return new Option(
    '--node <n>',
    'ask only this node of the cluster that quorate up started. A node of a Bitcoin network also has a name',
  ).conflicts(['port', 'endpoints'])
}

/**
 * Connects, acts, and sets the exit code.
 * @param act returns false if the answer is no
 */
export async function withClient(
  flags: ConnectionFlags,
  act: (client: Client) => Promise<boolean>,
): Promise<void> {
  const client = connect(connectOptions(flags))
  try {
    process.exitCode = (await act(client)) ? exitCodes.held : exitCodes.violated
  } catch (error) {
    if (!(error instanceof RefusedError || error instanceof UnknownOutcomeError)) throw error
    process.stderr.write(`quorate: ${oneLine(error.message)}\n`)
    process.exitCode = exitCodes.inconclusive
  } finally {
    await client.close()
  }
}

/** Prints a result as JSON or as text, as the flags ask. */
export function print({ json }: ConnectionFlags, document: unknown, text: string): void {
  // As bytes, JSON is not changed by the filter for control characters.
  if (json) process.stdout.write(Buffer.from(`${JSON.stringify(document)}\n`))
  else if (text !== '') process.stdout.write(`${text}\n`)
}

/** The endpoints in the flags or the environment. They take precedence over the default folder. */
export function listedEndpoints({
  endpoints,
  port,
  data,
  node,
}: ConnectionFlags): string | undefined {
  const named = endpoints ?? (port === undefined ? undefined : `127.0.0.1:${port}`)
  return (
    named ?? (data === undefined && node === undefined ? process.env.QUORATE_ENDPOINTS : undefined)
  )
}

export function connectOptions(flags: ConnectionFlags): ConnectOptions {
  const folder = flags.data ?? defaultFolder
  const listed = listedEndpoints(flags)
  if (!listed || flags.data !== undefined) refuseNetworkFolder(folder)
  // Never send the local cluster's credentials to other addresses unless the user asks for it.
  const defaultSettings = () => (listed ? undefined : readClusterSettings(folder))
  const local = flags.data === undefined ? defaultSettings() : existingClusterSettings(folder)
  // A client does not load a user's protocol, so it works even if that file is gone or broken.
  const signs = local?.file
    ? hasClientKey(folder)
    : protocolNamed(local?.protocol ?? '')?.clients?.signs
  return {
    endpoints: listed
      ? listed.split(/[,\s]+/).filter((word) => word !== '')
      : localPorts(local, flags.node).map((port) => `127.0.0.1:${port}`),
    keys: flags.keys ?? (signs ? folder : undefined),
    timeoutMs: flags.timeout,
    tls: tlsOf(flags, local),
    ...loginOf(flags, local),
  }
}

function localPorts(local: ClusterSettings | undefined, given: string | undefined): number[] {
  const ports = clientPorts(local ?? { nodes: 3, port: defaultPort() })
  if (given === undefined) return ports
  const node = integerFlag('node', 0)(given)
  if (node < ports.length) return ports.slice(node, node + 1)
  throw new UsageError(`--node is ${node}, but the cluster's last node is ${ports.length - 1}`)
}

function tlsOf(flags: ConnectionFlags, local: ClusterSettings | undefined): ConnectOptions['tls'] {
  const files = local?.certificates === undefined ? undefined : certificateFiles(local.certificates)
  const { ca = files?.ca, cert = files?.client, key = files?.clientKey } = flags
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError('give both --cert and --key')
  if (ca === undefined && cert === undefined) return undefined
  const tls = { ca: ca && readText(ca), cert: cert && readText(cert), key: key && readText(key) }
  try {
    createSecureContext(tls)
  } catch (error) {
    throw new UsageError(
      `${cert} and ${key} are not a certificate and its key: ${firstLine(error)}`,
    )
  }
  return tls
}

function loginOf({ user, passwordFile }: ConnectionFlags, local: ClusterSettings | undefined) {
  const file = passwordFile ?? (user === undefined ? local?.rootPasswordFile : undefined)
  if (user === undefined && file === undefined) return {}
  const password =
    file === undefined
      ? process.env.QUORATE_PASSWORD
      : readPasswordFile(file, (problem) => new UsageError(problem))
  if (password === undefined)
    throw new UsageError('--user needs --password-file or QUORATE_PASSWORD')
  return { user: user ?? 'root', password }
}
