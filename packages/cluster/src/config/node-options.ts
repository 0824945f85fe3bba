import { parseArgs } from 'node:util'
import type { NodeId } from '@quorate/protocol-api'
import {
  type Micros,
  type Output,
  type ParameterValues,
  type Protocol,
  parameterValues,
  type StateMachine,
} from '@quorate/protocol-api'
import { rolesOfNodes } from '@quorate/protocol-api/system-model/role-assignment'
import { catalogue, protocolNamed } from '@quorate/protocols'
import { unknownProtocol } from '@quorate/protocols/variant-name'
import type { Address, Listener } from '../network/address.ts'
import { addressText, isWildcard, parseAddress } from '../network/address.ts'
import type { NodeTls } from '../network/tls.ts'
import type { Disk } from '../storage/disk.ts'
import { type ClientOptions, clientFlags, clientUsage, parseClientFlags } from './client-flags.ts'
import { NodeOptionsError, optionalNumber, parseNatural, required } from './flag-values.ts'
import { parseTlsFlags, tlsFlags } from './tls-flags.ts'
import { unprotectedPeersProblem } from './unprotected-peers.ts'

/** The configuration of one node. `parseNodeOptions` builds it from command-line flags. */
export interface NodeOptions extends ClientOptions {
  readonly protocol: Protocol
  readonly self: number
  /** The address at which each node listens for its peers, including this one. */
  readonly addresses: readonly Address[]
  /** The address to bind to, for peers and clients alike. */
  readonly bind: string
  /** The data directory. Give an absolute path if the process may change its working directory. */
  readonly directory: string
  readonly parameters: ParameterValues
  /** The name of the cluster: any text. Nodes of different clusters refuse each other. */
  readonly cluster: string
  /** The file with the public keys of all nodes; undefined for protocols that do not sign. */
  readonly publicKeysPath: string | undefined
  readonly hashesPerSecond: number | undefined
  /** When the protocol's clock reads 0, in seconds since 1970 (default: 0). All nodes need the same value. */
  readonly clockOriginSeconds?: number
  readonly checkpointBytes: number | undefined
  /** Whether to exit when standard input closes, which happens when the parent process exits. */
  readonly endWithInput: boolean
  /** The node joins only if its directory is empty. It gets its number from the cluster: see `host.self`. */
  readonly join?: JoinOptions
  readonly tls?: NodeTls
  /** Whether authentication may be enabled although the peers have no TLS. */
  readonly insecure?: boolean
  /** Set if the node was started with etcd's flags. */
  readonly etcd?: EtcdOptions
  /** The state machine to replicate, in its initial state. Default: a key-value store. */
  readonly application?: StateMachine
  /**
   * @internal Resolves once the caller has added its own handlers of peer calls to the started node. Until then, the node
   * answers no call as unknown, because Quorate 0.8 takes that answer to mean that its peer runs 0.4.
   */
  readonly allHandlersAdded?: Promise<void>
  readonly disk?: Disk
  /** The address to dial for a peer, to test it with a faulty network in between. */
  readonly proxyFor?: (peer: Address) => Address
  /** Added to the clock that the protocol reads, to test it with a clock that jumps. */
  readonly clockOffsetMicros?: () => Micros
  /** @internal Gets the outputs of a node that `runNode` runs, to check them. It must not call the node. */
  readonly onOutput?: (output: Output) => void
}

/** What only etcd's flags can say. The listeners replace `bind` and `clientPort`, and `tls` is then for peers only. */
interface EtcdOptions {
  readonly name: string
  /** The URLs under which clients reach this member. */
  readonly clientUrls: readonly string[]
  /** The names in `--initial-cluster`, by `HOST:PORT`. They stand in until a member has published its own. */
  readonly initialNames: ReadonlyMap<string, string>
  readonly peerListeners: readonly Address[]
  readonly clientListeners: readonly Listener[]
  readonly metricsListeners: readonly Listener[]
  /** The certificate of the secure listeners for clients and for metrics. */
  readonly clientTls: NodeTls | undefined
}

/** The options with which a node with an empty directory becomes a member of a running cluster. */
export interface JoinOptions {
  /** Addresses of members, with their ports for peers or for clients. They are tried in turn. */
  readonly through: readonly Address[]
  /** The lost member that this node replaces. By default, the one at this node's address, if any. */
  readonly replaces?: NodeId | undefined
  /** True if `addresses` holds only this node's own address, and not those of the initial members. */
  readonly knowsNoPeers: boolean
  /** True if no flag asked the node to join, so that it does so only to repair its directory. */
  readonly isImplied?: boolean
}

export { NodeOptionsError }

/** The certificate of the node's client port; undefined if that port has no TLS. */
export function clientTlsOf({ tls, etcd }: Pick<NodeOptions, 'tls' | 'etcd'>): NodeTls | undefined {
  if (etcd) return etcd.clientTls
  return tls?.isForPeersOnly ? undefined : tls
}

/** The flags of a node, as a usage text. */
export const nodeUsage = `--protocol NAME|FILE --id N --data DIR
  --nodes HOST:PORT,HOST:PORT,... [--bind ADDRESS]
  [--join HOST:PORT,... [--replace N] [--listen HOST:PORT]]
  ${clientUsage}
  [--cert FILE --key FILE [--ca FILE] [--client-cert-auth | --no-client-tls]
    [--allow-plaintext-peers]] [--insecure]
  [--param NAME=VALUE]... [--cluster NAME] [--keys FILE]
  [--hashes-per-second N] [--clock-origin-seconds N]
  [--checkpoint-bytes N] [--end-with-input]`

const flags = {
  protocol: { type: 'string' },
  id: { type: 'string' },
  nodes: { type: 'string' },
  join: { type: 'string' },
  listen: { type: 'string' },
  replace: { type: 'string' },
  // It has no effect, but the flags of 0.8 have it.
  'unanimous-first-election': { type: 'boolean' },
  data: { type: 'string' },
  param: { type: 'string', multiple: true },
  bind: { type: 'string' },
  cluster: { type: 'string' },
  keys: { type: 'string' },
  'hashes-per-second': { type: 'string' },
  'clock-origin-seconds': { type: 'string' },
  'checkpoint-bytes': { type: 'string' },
  ...clientFlags,
  ...tlsFlags,
  insecure: { type: 'boolean' },
  'end-with-input': { type: 'boolean' },
} as const

/** Parses the flags of `quorate node`. @throws NodeOptionsError */
export function parseNodeOptions(argv: readonly string[]): NodeOptions {
  const given = parseFlags(argv)
  const protocol = parseProtocol(required(given.protocol, '--protocol NAME'))
  const { addresses, self } = parseAddressFlags(given)
  const join = parseJoin(given)
  checkRoles(protocol, addresses.length, join)
  const clients = parseClientFlags(given)
  if (clients.clientPort === addresses[self]?.port) {
    throw new NodeOptionsError(
      `--client-port is ${clients.clientPort}, where this node listens for its peers: choose another port`,
    )
  }
  const tls = parseTlsFlags(given)
  const peerSecurity = { ...(tls && { tls }), insecure: given.insecure ?? false }
  const problem = clients.rootPassword !== undefined && unprotectedPeersProblem(peerSecurity)
  if (problem) throw new NodeOptionsError(`authentication is enabled, but ${problem}`)
  const origin = given['clock-origin-seconds'] ?? '0'
  const nowSeconds = Math.floor(Date.now() / 1_000)
  const clockOriginSeconds = parseNatural('--clock-origin-seconds', origin, nowSeconds)
  const parameters = {
    ...('clockOriginSeconds' in protocol.node.schema.parameters && { clockOriginSeconds }),
    ...parseParameters(given.param ?? []),
  }
  return {
    protocol,
    self,
    addresses,
    bind: given.bind ?? (addresses[self] as Address).host,
    ...clients,
    ...(join && { join }),
    directory: required(given.data, '--data DIR'),
    parameters: nodeParameters(protocol, parameters, addresses.length),
    cluster: given.cluster ?? '',
    publicKeysPath: given.keys,
    hashesPerSecond: optionalNumber('--hashes-per-second', given['hashes-per-second']),
    ...(clockOriginSeconds > 0 && { clockOriginSeconds }),
    checkpointBytes: optionalNumber('--checkpoint-bytes', given['checkpoint-bytes']),
    ...peerSecurity,
    endWithInput: given['end-with-input'] ?? false,
  }
}

function checkRoles(protocol: Protocol, nodes: number, join: JoinOptions | undefined): void {
  if (protocol.nodeRoles && join)
    throw new NodeOptionsError(
      `--join: the roles of ${protocol.name} fix its members: start every node with --id and --nodes`,
    )
  try {
    rolesOfNodes(protocol, nodes)
  } catch (error) {
    throw new NodeOptionsError(`--nodes: ${(error as Error).message}`)
  }
}

function parseFlags(argv: readonly string[]) {
  try {
    return parseArgs({ args: [...argv], options: flags, strict: true }).values
  } catch (error) {
    throw new NodeOptionsError((error as Error).message)
  }
}

function parseProtocol(name: string): Protocol {
  const protocol = protocolNamed(name)
  if (protocol === undefined) {
    const names = catalogue.map((known) => known.name)
    throw new NodeOptionsError(unknownProtocol(name, names).message)
  }
  return protocol
}

type Given = ReturnType<typeof parseFlags>

function parseAddressFlags({
  listen,
  nodes,
  id,
  join,
}: Given): Pick<NodeOptions, 'addresses' | 'self'> {
  if (listen !== undefined || (join !== undefined && nodes === undefined)) {
    const addresses = parseAddresses('--listen', required(listen, '--listen HOST:PORT'))
    if (addresses.length > 1 || (nodes ?? id) !== undefined) {
      throw new NodeOptionsError('--listen takes one address, in place of --id and --nodes')
    }
    if (addresses.some(isWildcard)) {
      throw new NodeOptionsError(
        `--listen is '${listen}': give the address that peers dial, and use --bind to listen on all`,
      )
    }
    return { addresses, self: 0 }
  }
  const addresses = parseAddresses('--nodes', required(nodes, '--nodes HOST:PORT,HOST:PORT,...'))
  const twice = addresses.map(addressText).find((text, index, all) => all.indexOf(text) < index)
  if (twice !== undefined)
    throw new NodeOptionsError(`--nodes has ${twice} twice: each node needs its own address`)
  return { addresses, self: parseNatural('--id', required(id, '--id N'), addresses.length - 1) }
}

function parseJoin({ join, listen, replace }: Given): JoinOptions | undefined {
  if ((join ?? listen ?? replace) === undefined) return undefined
  return {
    through: parseAddresses('--join', required(join, '--join HOST:PORT')),
    replaces: replace === undefined ? undefined : parseNatural('--replace', replace, 1_000_000),
    knowsNoPeers: listen !== undefined,
  }
}

function parseAddresses(flag: string, text: string): Address[] {
  return text.split(',').map((address) => {
    const parsed = parseAddress(address)
    if (parsed === undefined) {
      throw new NodeOptionsError(
        `${flag} has '${address}': write HOST:PORT, with a port of 1 to 65535`,
      )
    }
    return parsed
  })
}

/** Defaults that differ from the simulator's, for the protocols that have these parameters. */
const processParameters = {
  // Here a node's clock counts from 1970.
  clockOriginSeconds: 0,
  // After a restart, Raft applies its whole log again. A batch of this size takes a few milliseconds.
  maxAppliedAtOnce: 500,
  batchWrites: 1,
}

function parseParameters(settings: readonly string[]): { [name: string]: number } {
  return Object.fromEntries(
    settings.map((setting) => {
      const [, name, value] = /^([^=]+)=(.+)$/.exec(setting) ?? []
      if (name === undefined)
        throw new NodeOptionsError(`--param is '${setting}': write NAME=VALUE`)
      return [name, Number(value)]
    }),
  )
}

/** The given parameters, and the defaults of a real process for the others. @throws NodeOptionsError */
export function nodeParameters(
  protocol: Protocol,
  given: { readonly [name: string]: number },
  nodes: number,
): ParameterValues {
  const declarations = protocol.node.schema.parameters
  const defaults = Object.entries(processParameters).filter(([name]) => name in declarations)
  try {
    const parameters = parameterValues(declarations, { ...Object.fromEntries(defaults), ...given })
    protocol.checkParameters?.(parameters, nodes, true)
    return parameters
  } catch (error) {
    throw new NodeOptionsError(`--param: ${(error as Error).message}`)
  }
}
