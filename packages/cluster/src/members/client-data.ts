import { EtcdStore } from '@quorate/state-machines/etcd'
import type { ProcessHost } from '../host/process-host.ts'

/** Whether the node may have a client's data: in its store, or in entries that it has not applied yet. */
export function hasClientData({ application, protocol, node, status }: ProcessHost): boolean {
  if (!(application instanceof EtcdStore && application.isUnused)) return true
  const log = protocol.storedLogOf?.(node)
  const unapplied = log?.entries.slice(status.appliedIndex - log.snapshotIndex)
  return unapplied?.some((write) => write !== undefined) ?? true
}
