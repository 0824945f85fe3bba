import {
  clockBehindText,
  clockBump,
  maxRevisionBump,
  type RevisionBump,
  revisionAgeMs,
} from '@quorate/cluster/recovery/new-revision'
import type { NewCluster } from '@quorate/cluster/service/new-cluster'
import { formatInteger } from '@quorate/primitives/quantity'
import { UsageError } from '@quorate/primitives/usage-error'
import { integerFlag } from '../run/run-flags.ts'

type Target = Pick<NewCluster, 'id' | 'nodes' | 'bumpRevision' | 'etcd'>

const dayMs = 24 * 3_600_000

/** The flag `--bump-revision`, as the arguments of commander's `option`. */
export const revisionBumpFlag = [
  '--bump-revision <n>',
  'raise the revision by this much and compact the history, so that no revision is used twice; auto takes the number from the clock, and 0 keeps the revision (default: auto)',
  parseRevisionBump,
] as const

function parseRevisionBump(text: string): RevisionBump {
  if (text === 'auto') return text
  if (/^[a-z]/i.test(text))
    throw new UsageError(`--bump-revision is '${text}': it must be auto or a whole number`)
  return integerFlag('bump-revision', 0, maxRevisionBump)(text)
}

/** Whether other runs of the command write the other members. They must get the same revision, which rules out the clock. */
function isOneOfSeveralRuns({ id, nodes, etcd }: Target): boolean {
  return id !== undefined && nodes > 1 && !etcd?.isPresumedAlone
}

/** @throws UsageError if the revision is to come from the clock, and cannot */
export function checkRevisionBump(target: Target, lastRevision: number): void {
  if (target.bumpRevision !== 'auto') return
  const bump = clockBump(lastRevision)
  if (bump === undefined)
    throw new UsageError(clockBehindText(lastRevision, 'give --bump-revision'))
  if (!isOneOfSeveralRuns(target)) return
  const { etcd, nodes } = target
  const size =
    etcd && etcd.addresses === undefined
      ? 'the file is of a cluster of several members'
      : `this is one of ${nodes} members`
  throw new UsageError(
    `${size}, which must all begin at the same revision: write every member with --bump-revision ${bump}, the same number on every machine, so that no revision is used twice. Get a new number for every restore or recovery. If no client has seen a later revision than ${formatInteger(lastRevision)}, as in a move from a stopped etcd, --bump-revision 0 keeps the revision and the history`,
  )
}

/** Says where the new cluster begins, and whether fencing tokens can repeat in it. */
export function revisionText(target: Target, revision: number): string {
  const continues = `The new cluster continues at revision ${formatInteger(revision)}`
  if (target.bumpRevision === 0) return `${continues}.`
  if (target.bumpRevision === 'auto')
    return `${continues}, so open watches fail. Fencing tokens do not repeat, unless clients have seen a higher revision, as after a later recovery by Quorate 0.7.0.`
  const what = isOneOfSeveralRuns(target) ? 'write every member again' : 'repeat this'
  const remedy = `${what} into an empty directory, and leave out --bump-revision to get a number from the clock`
  const ageMs = revisionAgeMs(revision)
  if (ageMs < -dayMs)
    return `${continues}, which is ahead of this machine's clock, so a later restore or recovery cannot take its revision from the clock. If the number was meant for other data, ${remedy}.`
  // The members of one cluster are written within a day, with the number that the first refusal has printed.
  if (ageMs < dayMs)
    return `${continues}, so open watches fail. If an earlier restore or recovery has used the same number, fencing tokens repeat: in that case, ${remedy}.`
  return `${continues}. If an earlier cluster got that far, as after an earlier restore, fencing tokens may repeat. To prevent that, ${remedy}.`
}
