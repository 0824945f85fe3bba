import { keptRevisions } from '@quorate/core/machines/etcd'
import { protocolNamed } from '@quorate/core/protocols'
import { type GivenFlags, NodeOptionsError, optionalNumber, parseNatural } from './flag-values.ts'
import { readPasswordFile } from './password-file.ts'

/** How much MVCC history auto-compaction keeps. */
export type Retention = { readonly revisions: number } | { readonly ageMs: number }

/** The options for serving clients. */
export interface ClientOptions {
  /** The port for clients; 0 for none. */
  readonly clientPort: number
  readonly allowFaults: boolean
  /** The initial password of the user `root`. If set, authentication is required from the first request on. */
  readonly rootPassword?: string | undefined
  /** Puts are refused once the store is larger than this. */
  readonly quotaBytes?: number | undefined
  /** Whether gRPC runs on `node:http2` instead of the faster built-in HTTP/2 server. */
  readonly usesNodeHttp2?: boolean | undefined
  readonly retention?: Retention | undefined
}

export const clientUsage = `[--client-port PORT] [--root-password-file FILE] [--quota-bytes N]
  [--keep-history REVISIONS|AGE] [--node-http2] [--allow-faults]`

export const clientFlags = {
  'client-port': { type: 'string' },
  'allow-faults': { type: 'boolean' },
  'root-password-file': { type: 'string' },
  'quota-bytes': { type: 'string' },
  'keep-history': { type: 'string' },
  'node-http2': { type: 'boolean' },
} as const

/** @throws NodeOptionsError */
export function parseClientFlags(
  given: GivenFlags<typeof clientFlags> & { readonly protocol?: string | undefined },
): ClientOptions {
  const protocol = protocolNamed(given.protocol ?? '')
  const storeFlag = (['root-password-file', 'quota-bytes', 'keep-history'] as const).find(
    (flag) => given[flag] !== undefined,
  )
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
  }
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
  const unitsMs = { s: 1_000, m: 60_000, h: 3_600_000 }
  if (unit) return { ageMs: Number(digits) * unitsMs[unit as keyof typeof unitsMs] }
  if (Number(digits) <= keptRevisions) return { revisions: Number(digits) }
  throw new NodeOptionsError(
    `--keep-history is '${text}': write 1 to ${keptRevisions} revisions, or an age such as 30s, 10m or 2h`,
  )
}
