import { bulkDeletionCost, type CostLimits } from '@quorate/state-machines/etcd'
import { type ClientLimits, defaultClientLimits as defaults } from '../config/client-flags.ts'

/** The limits of one node, with the defaults filled in. */
export interface Limits {
  readonly maxRequestBytes: number
  readonly maxResponseBytes: number
  readonly progressIntervalMs: number
  readonly read: CostLimits
  readonly write: CostLimits
}

export function limitsOf({
  maxRequestBytes = defaults.maxRequestBytes,
  maxResponseBytes = defaults.maxResponseBytes,
  maxKeysPerWrite = defaults.maxKeysPerWrite,
  watchProgressNotifyIntervalMs = defaults.watchProgressNotifyIntervalMs,
}: ClientLimits = {}): Limits {
  const write = {
    maxKeys: Math.max(1, maxKeysPerWrite * bulkDeletionCost),
    maxLeaseKeys: maxKeysPerWrite,
    maxResponseBytes,
    tooManyKeys: `the write is too large: it may delete ${maxKeysPerWrite} keys, or read an eighth as many. Use smaller ranges, or raise --max-keys-per-write`,
    tooLarge: `the response is larger than ${maxResponseBytes} bytes: use a limit or a smaller range, or raise --max-response-bytes`,
  }
  return {
    maxRequestBytes,
    maxResponseBytes,
    progressIntervalMs: watchProgressNotifyIntervalMs,
    // A read pauses, so its duration needs no limit.
    read: { ...write, maxKeys: Number.POSITIVE_INFINITY },
    write,
  }
}
