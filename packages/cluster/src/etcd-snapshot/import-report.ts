import { formatInteger, pluralize } from '@quorate/primitives/quantity'
import { keptRevisions } from '@quorate/state-machines/etcd'
import { defaultQuotaBytes } from '../server/client-services.ts'
import type { EtcdImport, ImportSummary } from './import-snapshot.ts'

/** Says what was imported, and what was not. */
export function describeImport(summary: ImportSummary): string {
  const { keys, revision, compactedRevision, leases, users, roles, authEnabled, skipped } = summary
  return [
    `Imported from etcd: ${pluralize(keys, 'key')}, revisions ${formatInteger(Math.max(1, compactedRevision))} to ${formatInteger(revision)}, ${pluralize(leases, 'lease')}, ${pluralize(users, 'user')} and ${pluralize(roles, 'role')}.`,
    `Authentication is ${authEnabled ? 'enabled: clients log in with the same passwords' : 'disabled'}.`,
    `Not imported: the old cluster's ${pluralize(skipped.members, 'member')} and ${pluralize(skipped.alarms, 'alarm')}.`,
  ].join('\n')
}

/** What the operator should know before starting the imported store. */
export function importWarnings(imported: EtcdImport): string[] {
  const { revision, compactedRevision } = imported.summary
  const warnings: string[] = []
  if (!imported.hasHash)
    warnings.push(
      "a copy of etcd's database lacks the writes that were only in its log, and damaged values go unnoticed. If etcd still runs, use etcdctl snapshot save",
    )
  if (imported.hasCorruptMetaPage)
    warnings.push('one of the two meta pages is damaged, so the latest writes may be missing')
  if (revision - compactedRevision >= 2 * keptRevisions)
    warnings.push(
      `the history has ${formatInteger(revision - compactedRevision)} revisions, and the store keeps at most ${formatInteger(2 * keptRevisions)}. Once started, it compacts to the latest ${formatInteger(keptRevisions)}: current values stay, but older revisions can no longer be read or watched`,
    )
  if (imported.sizeBytes > defaultQuotaBytes())
    warnings.push(
      `the store takes about ${formatInteger(imported.sizeBytes)} bytes, more than the default quota of ${formatInteger(defaultQuotaBytes())} on this machine. Start the nodes with a higher --quota-bytes, or they will refuse writes`,
    )
  return warnings
}
