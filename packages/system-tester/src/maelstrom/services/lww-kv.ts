import type { Random } from '@quorate/primitives/random'
import type { Json } from '../../messages/json.ts'
import type { Service } from '../../messages/workload.ts'
import { effectOf, keyValueService } from './key-value-service.ts'

interface Version {
  /** A Lamport timestamp. Its remainder by the number of replicas is the replica that wrote it. */
  readonly timestamp: number
  readonly value: Json | undefined
}

interface Key {
  /** What each replica holds. */
  readonly replicas: Version[]
  requestsSinceWrite: number
}

const replicaCount = 5

/** A key's replicas agree after this many requests without a write, so that retries end. */
const requestsToConverge = 3

/**
 * An eventually consistent store in which the last write wins. Each request goes to a random replica. So a sender
 * may miss its own write, reads may go back, two `cas` from one value may both succeed, and a write may lose to
 * an earlier one that its replica had not seen.
 */
export function newLwwKv(random: Random): Service {
  const keys = new Map<string, Key>()
  return keyValueService((_, request) => {
    const key = keys.get(request.key) ?? {
      replicas: new Array<Version>(replicaCount).fill({ timestamp: 0, value: undefined }),
      requestsSinceWrite: 0,
    }
    const { replicas } = key
    if (key.requestsSinceWrite++ >= requestsToConverge) replicas.fill(replicas.reduce(later))
    const target = random.below(replicaCount)
    replicas[target] = later(replicas[target] as Version, random.pick(replicas))

    const replica = random.below(replicaCount)
    const { timestamp, value } = replicas[replica] as Version
    // Maelstrom's lww-kv ignores `create_if_not_exists`, so a program must not rely on it.
    const { reply, written } = effectOf(
      request.kind === 'cas' ? { ...request, creates: false } : request,
      value,
    )
    if (written !== undefined) {
      const round = Math.floor(timestamp / replicaCount) + 1
      replicas[replica] = { timestamp: round * replicaCount + replica, value: written }
      key.requestsSinceWrite = 0
      keys.set(request.key, key)
    }
    return reply
  })
}

function later(a: Version, b: Version): Version {
  return b.timestamp > a.timestamp ? b : a
}
