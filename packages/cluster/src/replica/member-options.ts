import { resolve } from 'node:path'
import { keptRevisions } from '@quorate/state-machines/etcd'
import { BadRequestError } from '../client/client-errors.ts'
import { parseEndpoints } from '../client/endpoint-address.ts'
import { wholeNumber } from '../client/entries.ts'
import type { ClientOptions } from '../config/client-flags.ts'
import { type NodeOptions, parseNodeOptions } from '../config/node-options.ts'
import { howToRejoin } from '../members/remedies.ts'
import { addressText, isLoopback } from '../network/address.ts'
import type { ReplicaEvent } from './events.ts'

/** The options of `createReplica` that do not concern its machine. */
export interface MemberOptions {
  /**
   * The replicas' peer addresses, as `HOST:PORT`. The replicas of a new cluster must get the same list, in the same
   * order. After that, the list only tells a replica where to look for its peers.
   */
  readonly members: readonly string[]
  /** Says where this replica listens. Give its address, or its index in `members`, counted from 0. */
  readonly self: number | string
  /** This replica's data directory. It is created if it is missing. */
  readonly directory: string
  /**
   * If true, a replica whose data directory is empty joins the running cluster instead of bootstrapping a new cluster.
   * Use this option to add a replica. Use it also when a replica has lost its data and you replace it at the same
   * address, and on a cluster's only replica before others join it.
   */
  readonly join?: boolean
  /** Has no effect: a new cluster always serves requests only after all `members` have met. */
  readonly unanimousFirstElection?: boolean
  /**
   * This replica's certificate and key, and the certificate authority that signed the certificates of all replicas. All
   * are in PEM format.
   */
  readonly tls?: {
    readonly cert: string | Buffer
    readonly key: string | Buffer
    readonly ca: string | Buffer
  }
  /**
   * Allows the replica to listen without `tls` on an address that other machines can reach. Anyone who reaches that
   * address can change the state.
   */
  readonly insecure?: boolean
  /** The address to listen on. By default, the replica listens on the host of its own entry in `members`. */
  readonly bind?: string
  /** Raft's parameters, such as `electionTimeoutMs`. */
  readonly parameters?: { readonly [name: string]: number }
  /**
   * The maximum size of the key-value store, including its history. The default is a third of the heap, but at most 2
   * GiB. Give all replicas the same value.
   */
  readonly quotaBytes?: number
  /**
   * How many revisions of history the store keeps, as long as it has room for them. The default and the maximum are
   * 100,000. Give all replicas the same value.
   */
  readonly historyRevisions?: number
  /** How long a request may take (default: 10 s). */
  readonly timeoutMs?: number
  /**
   * Called on a fatal error, such as a full disk, after the replica has closed. By default the error ends
   * the process.
   */
  onFailure?(error: Error): void
  /** Called with each event. By default, warnings go to stderr. */
  onEvent?(event: ReplicaEvent): void
}

export function nodeOptionsOf(options: MemberOptions): NodeOptions {
  const { members, self, directory, join, tls, insecure, bind, parameters = {}, ...rest } = options
  const { quotaBytes, historyRevisions, unanimousFirstElection: _, ...others } = rest
  const [unknown] = Object.keys(others)
  if (unknown !== undefined)
    throw new BadRequestError(`'${unknown}' is not an option of createReplica`)
  if (typeof members === 'string')
    throw new BadRequestError(
      `members must be a list of addresses, not the string ${JSON.stringify(members)}`,
    )
  const addresses = parseEndpoints(members)
  const index = typeof self === 'string' ? members.indexOf(self) : self
  const own = addresses[index]
  if (own === undefined) {
    const given = typeof self === 'string' ? `the string '${self}'` : self
    throw new BadRequestError(
      `self is ${given}: it must be one of the members, or a number from 0 to ${members.length - 1}`,
    )
  }
  if (!directory)
    throw new BadRequestError('directory is missing: each replica needs one for its data')
  if (join && addresses.length === 1)
    throw new BadRequestError('join needs the address of a running replica in members')
  const host = bind ?? own.host
  if (!(tls || insecure || isLoopback(host))) {
    throw new BadRequestError(
      `other machines can reach ${host}: give tls, or insecure: true on a network that you trust`,
    )
  }
  const listed = addresses.map(addressText)
  // With `join`, the list may be put together from this replica's address and those of running replicas.
  const texts = join ? [...new Set(listed)] : listed
  const position = join ? texts.indexOf(addressText(own)) : index
  const flags = [
    '--protocol=raft',
    ...(join ? [`--join=${listed.toSpliced(index, 1).join()}`] : []),
    `--id=${position}`,
    `--nodes=${texts.join()}`,
    // The program may change its working directory later.
    `--data=${resolve(directory)}`,
    `--bind=${host}`,
    ...(insecure ? ['--insecure'] : []),
    ...Object.entries(parameters).map(([name, value]) => `--param=${name}=${value}`),
  ]
  const pem = tls && { cert: String(tls.cert), key: String(tls.key), ca: String(tls.ca) }
  return {
    ...parseNodeOptions(flags),
    ...spaceOptions(quotaBytes, historyRevisions),
    // A program has no call that disarms an alarm, so the healthy replicas would refuse writes for good.
    corruptionChecks: { raisesAlarm: false },
    ...(pem && { tls: { ...pem, requireClientCertificate: true } }),
  }
}

function spaceOptions(quotaBytes?: number, revisions?: number): Partial<ClientOptions> {
  if (revisions !== undefined && wholeNumber('historyRevisions', revisions, 1) > keptRevisions)
    throw new BadRequestError(`historyRevisions is ${revisions}: the maximum is ${keptRevisions}`)
  return {
    reclaimsSpace: true,
    quotaBytes: quotaBytes === undefined ? undefined : wholeNumber('quotaBytes', quotaBytes, 1),
    retention: revisions === undefined ? undefined : { revisions },
  }
}

/** Translates the flags and the commands that a node's advice names into the library's options and functions. */
export function inOptionNames(text: string): string {
  const names: Record<string, string> = { join: 'join: true', id: 'self', nodes: 'members' }
  return text
    .replace(howToRejoin({}), '--join')
    .replace(/(, or )?--initial-cluster-state existing/, '')
    .replace(/--id (\d+)/, "'self: $1'")
    .replaceAll(/(?<= )--(join|id|nodes)\b/g, (_, flag) => `'${names[flag]}'`)
    .replace(/--param (\w+)=(\d+)/, "'parameters: { $1: $2 }'")
    .replace(/(run )?'quorate recover[^']*'/, 'call recoverReplica')
    .replace(/(run )?'etcdctl member update'/, 'call moveMember')
}

export function withOptionNames(error: Error): Error {
  error.stack &&= inOptionNames(error.stack)
  error.message = inOptionNames(error.message)
  return error
}
