import {
  clockBump,
  type RevisionBump,
  recoveryRevisionBump,
  revisionAgeMs,
} from '@quorate/cluster/recovery/new-revision'
import { formatInteger } from '@quorate/core/experiments'
import type { NewCluster } from '@quorate/engines/service/new-cluster'
import { UsageError } from '@quorate/engines/usage-error'
import { integerFlag } from '../run/run-flags.ts'

const dayMs = 24 * 3_600_000

/** Parses the value of `--bump-revision`. */
export function revisionBumpFlag(text: string): RevisionBump {
  if (text === 'auto') return text
  if (/^[a-z]/i.test(text))
    throw new UsageError(`--bump-revision is '${text}': it must be auto or a whole number`)
  return integerFlag('bump-revision', 0, 2 ** 52)(text)
}

/** Whether other runs of the command write the other members. They must get the same revision, which rules out the clock. */
export function isOneOfSeveralRuns({ id, nodes }: Pick<NewCluster, 'id' | 'nodes'>): boolean {
  return id !== undefined && nodes > 1
}

/** The number that has the effect of `auto`, and that several runs can share. */
function sharedBump(lastRevision: number): string {
  return `--bump-revision ${clockBump(lastRevision) ?? recoveryRevisionBump}`
}

/** @throws UsageError */
export function checkRevisionBump(
  cluster: Pick<NewCluster, 'id' | 'nodes' | 'bumpRevision'>,
  lastRevision: number,
): void {
  if (cluster.bumpRevision !== 'auto' || !isOneOfSeveralRuns(cluster)) return
  throw new UsageError(
    `--bump-revision auto would give each member another revision: write every member with ${sharedBump(lastRevision)}, which has the same effect`,
  )
}

/** Says whether fencing tokens can repeat in the new cluster, and how to prevent that. */
export function revisionText(
  cluster: Pick<NewCluster, 'id' | 'nodes' | 'bumpRevision'>,
  { lastRevision, revision }: { readonly lastRevision: number; readonly revision: number },
): string {
  const remedy = isOneOfSeveralRuns(cluster)
    ? `write every member again into an empty directory, all with the same number, such as ${sharedBump(lastRevision)}`
    : 'repeat this into an empty folder with --bump-revision auto'
  if (revision === lastRevision)
    return `The revision was not raised, so fencing tokens may repeat. To prevent that, ${remedy}.`
  const continues = `The new cluster continues at revision ${formatInteger(revision)}`
  const fromClock = `${continues}, which comes from the clock. So open watches fail and fencing tokens do not repeat, unless clients have seen a higher revision, as after a later recovery by Quorate 0.7.0.`
  if (cluster.bumpRevision !== 'auto') {
    const ageMs = revisionAgeMs(revision)
    const mayRepeat = `${continues}. If an earlier cluster got that far, as after an earlier restore, fencing tokens may repeat.`
    // The clock would give a lower revision, so it is no remedy.
    if (ageMs < 0) return mayRepeat
    // A number that reaches the clock comes from `sharedBump`. Advising a new one would make the members differ.
    const isFromClock = cluster.bumpRevision !== recoveryRevisionBump && ageMs < dayMs
    return isFromClock ? fromClock : `${mayRepeat} To prevent that, ${remedy}.`
  }
  return clockBump(lastRevision) === undefined
    ? `${continues}. The old revision is ahead of this machine's clock, so fencing tokens may repeat if this data was restored before.`
    : fromClock
}
