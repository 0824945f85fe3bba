import type { Random } from '@quorate/primitives/random'
import type { Json } from '../../messages/json.ts'
import type { Service } from '../../messages/workload.ts'
import { effectOf, keyValueService } from './key-value-service.ts'

interface Version {
  /** The number of writes to the whole store, up to and including this one. */
  readonly revision: number
  /** Undefined before the key's first write. */
  readonly value: Json | undefined
}

interface Session {
  /** The state that the sender last saw. It never sees an earlier one. */
  revision: number
  /** The stale replies for each key since the sender was last up to date. */
  readonly stale: Map<string, { newest: Version; ofNewest: number; total: number }>
}

const maxVersionsPerKey = 32

/** A sender that keeps asking for a key gets its value at the third attempt, so that polling converges. */
const maxStaleRepliesPerVersion = 2

/** This limit applies to a key that keeps changing. */
const maxStaleReplies = 8

/**
 * A sequentially consistent store. All senders see the writes in one order, but a sender that has not seen a
 * key's latest write is answered from a state before it. Only a request that would write brings the sender
 * up to date at once.
 */
export function newSeqKv(random: Random): Service {
  const versionsByKey = new Map<string, Version[]>()
  const sessions = new Map<string, Session>()
  let revision = 0
  return keyValueService((sender, request) => {
    const session: Session = sessions.get(sender) ?? { revision: 0, stale: new Map() }
    sessions.set(sender, session)
    const versions = versionsByKey.get(request.key) ?? [{ revision: 0, value: undefined }]
    const newest = versions.at(-1) as Version
    const isBehind = session.revision < newest.revision
    if (!isBehind || mayStayBehind(session, request.key, newest)) {
      if (isBehind) {
        const earliest = Math.max(session.revision, (versions[0] as Version).revision)
        session.revision = earliest + random.below(newest.revision - earliest)
      }
      const seen = versions.findLast((version) => version.revision <= session.revision)
      const { reply, written } = effectOf(request, seen?.value)
      if (written === undefined) return reply
    }
    const { reply, written } = effectOf(request, newest.value)
    if (written !== undefined) {
      versions.push({ revision: ++revision, value: written })
      versionsByKey.set(request.key, versions.slice(-maxVersionsPerKey))
    }
    session.revision = revision
    session.stale.clear()
    return reply
  })
}

/** Counts one more stale reply, and says whether that is within the limits. */
function mayStayBehind({ stale }: Session, key: string, newest: Version): boolean {
  const before = stale.get(key)
  const ofNewest = before?.newest === newest ? before.ofNewest + 1 : 1
  const total = (before?.total ?? 0) + 1
  stale.set(key, { newest, ofNewest, total })
  return ofNewest <= maxStaleRepliesPerVersion && total <= maxStaleReplies
}
