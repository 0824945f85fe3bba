import { protocolNamed } from '@quorate/protocols'
import { keptRevisions } from '@quorate/state-machines/etcd'
import { type GivenFlags, NodeOptionsError, optionalNumber, parseNatural } from './flag-values.ts'
import { readPasswordFile } from './password-file.ts'

/** How much MVCC history auto-compaction keeps. */
export type Retention = { readonly revisions: number } | { readonly ageMs: number }

/** The limits on clients. `defaultClientLimits` has the value of each one that is left out. */
export interface ClientLimits {
  /** Further connections may only use the probes and `/metrics`. */
  readonly maxConnections?: number | undefined
  readonly maxRequestBytes?: number | undefined
  /** The largest response to a range or a transaction. */
  readonly maxResponseBytes?: number | undefined
  /** The most keys that one write may delete. A node applies a write without a pause. */
  readonly maxKeysPerWrite?: number | undefined
  /** The interval of progress notifications for idle watches that requested them. */
  readonly watchProgressNotifyIntervalMs?: number | undefined
}

export const defaultClientLimits = {
  maxConnections: 16_384,
  maxRequestBytes: 1.5 * 2 ** 20,
  maxResponseBytes: 2 ** 30,
  maxKeysPerWrite: 2_000_000,
  watchProgressNotifyIntervalMs: 5_000,
} as const

/** A request must fit into one message between nodes, together with others. */
export const maxRequestLimitBytes = 10 * 2 ** 20

/** When the members compare their stores, and whether a difference raises an alarm. */
export interface CorruptionChecks {
  /** Whether a node compares its store after a start, before it answers from it (default: true). */
  readonly atStart?: boolean | undefined
  /** The time between two comparisons; 0 for none. By default it is a minute, or more for a large store. */
  readonly intervalMs?: number | undefined
  /** If set, a compaction causes a comparison, once this time has passed since the last comparison. */
  readonly afterCompactionMs?: number | undefined
  /** Whether a difference raises the alarm CORRUPT, which refuses writes until a client disarms it (default: true). */
  readonly raisesAlarm?: boolean | undefined
}

/** The options for serving clients. */
export interface ClientOptions extends ClientLimits {
  /** The port for clients; 0 for none. */
  readonly clientPort: number
  readonly allowFaults: boolean
  /** The initial password of the user `root`. If set, authentication is required from the first request on. */
  readonly rootPassword?: string | undefined
  /** Puts are refused once the store is larger than this. */
  readonly quotaBytes?: number | undefined
  /** Whether a full store compacts its history, and disarms its alarm once there is room. */
  readonly reclaimsSpace?: boolean | undefined
  /** Whether gRPC runs on `node:http2` instead of the faster built-in HTTP/2 server. */
  readonly usesNodeHttp2?: boolean | undefined
  readonly retention?: Retention | undefined
  readonly corruptionChecks?: CorruptionChecks | undefined
  /** Host names that HTTP requests may use without TLS, besides `localhost`. `*` allows all. */
  readonly allowedHosts?: readonly string[] | undefined
}

export const clientUsage = `[--client-port PORT] [--root-password-file FILE] [--quota-bytes N]
  [--keep-history REVISIONS|AGE] [--node-http2] [--allow-faults]
  [--max-connections N] [--max-request-bytes N] [--max-response-bytes N]
  [--max-keys-per-write N] [--watch-progress-notify-interval TIME]
  [--allowed-hosts NAME,NAME,...]`

export const clientFlags = {
  'client-port': { type: 'string' },
  'allow-faults': { type: 'boolean' },
  'root-password-file': { type: 'string' },
  'quota-bytes': { type: 'string' },
  'keep-history': { type: 'string' },
  'node-http2': { type: 'boolean' },
  'max-connections': { type: 'string' },
  'max-request-bytes': { type: 'string' },
  'max-response-bytes': { type: 'string' },
  'max-keys-per-write': { type: 'string' },
  'watch-progress-notify-interval': { type: 'string' },
  'allowed-hosts': { type: 'string' },
} as const

const unitsMs = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 }
const storeFlags = [
  'root-password-file',
  'allow-plaintext-peers',
  'quota-bytes',
  'keep-history',
  'max-request-bytes',
  'max-response-bytes',
  'max-keys-per-write',
  'watch-progress-notify-interval',
] as const

/** @throws NodeOptionsError */
export function parseClientFlags(
  given: GivenFlags<typeof clientFlags> & {
    readonly protocol?: string | undefined
    readonly 'allow-plaintext-peers'?: boolean | undefined
  },
): ClientOptions {
  const protocol = protocolNamed(given.protocol ?? '')
  const storeFlag = storeFlags.find((flag) => given[flag] !== undefined)
  if (storeFlag && protocol && (protocol.shape !== 'log' || protocol.clients?.signs)) {
    throw new NodeOptionsError(`--${storeFlag} is for Raft and Multi-Paxos, not ${protocol.title}`)
  }
  return {
    clientPort: parseNatural('--client-port', given['client-port'] ?? '0', 65_535),
    allowFaults: given['allow-faults'] ?? false,
    rootPassword: readPassword(given['root-password-file']),
    quotaBytes: optionalNumber('--quota-bytes', given['quota-bytes']),
    usesNodeHttp2: given['node-http2'],
    retention: parseRetention(given['keep-history']),
    maxConnections: parseLimit('--max-connections', given['max-connections'], 10_000_000),
    maxRequestBytes: parseLimit(
      '--max-request-bytes',
      given['max-request-bytes'],
      maxRequestLimitBytes,
    ),
    // gRPC's clients accept no longer message.
    maxResponseBytes: parseLimit('--max-response-bytes', given['max-response-bytes'], 2 ** 31 - 1),
    maxKeysPerWrite: parseLimit('--max-keys-per-write', given['max-keys-per-write'], 1_000_000_000),
    watchProgressNotifyIntervalMs: parseProgressInterval(given['watch-progress-notify-interval']),
    allowedHosts:
      given['allowed-hosts'] === undefined
        ? undefined
        : hostNames('--allowed-hosts', given['allowed-hosts'].split(',')),
  }
}

function parseLimit(flag: string, text: string | undefined, maximum: number): number | undefined {
  if (text === undefined) return undefined
  if (/^[1-9]\d*$/.test(text) && Number(text) <= maximum) return Number(text)
  throw new NodeOptionsError(`${flag} is '${text}': it must be 1 to ${maximum}`)
}

function parseProgressInterval(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  const [, digits, unit] = /^(\d+)(ms|s|m|h)$/.exec(text) ?? []
  const intervalMs = Number(digits) * unitsMs[unit as keyof typeof unitsMs]
  if (intervalMs >= 100 && intervalMs <= 24 * unitsMs.h) return intervalMs
  throw new NodeOptionsError(
    `--watch-progress-notify-interval is '${text}': write a time from 100ms to 24h, such as 5s or 10m`,
  )
}

/** The names in lower case. @throws NodeOptionsError */
export function hostNames(flag: string, names: readonly string[]): string[] {
  const hosts = names.map((name) => name.toLowerCase())
  const wrong = hosts.find((host) => !/^([\w.-]+|\*)$/.test(host))
  if (wrong === undefined) return hosts
  throw new NodeOptionsError(`${flag} has '${wrong}': write host names without a port, or *`)
}

function readPassword(path: string | undefined): string | undefined {
  if (path === undefined) return undefined
  return readPasswordFile(
    path,
    (problem) => new NodeOptionsError(`--root-password-file ${problem}`),
  )
}

function parseRetention(text: string | undefined): Retention | undefined {
  if (text === undefined) return undefined
  const [, digits, unit] = /^([1-9]\d*)([smh])?$/.exec(text) ?? []
  if (unit) return { ageMs: Number(digits) * unitsMs[unit as keyof typeof unitsMs] }
  if (Number(digits) <= keptRevisions) return { revisions: Number(digits) }
  throw new NodeOptionsError(
    `--keep-history is '${text}': write 1 to ${keptRevisions} revisions, or an age such as 30s, 10m or 2h`,
  )
}
