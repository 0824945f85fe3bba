import { type StoreBug, storeBugs } from '@quorate/jobs/settings/store-bugs'
import { type Answer, decodeAnswer } from '@quorate/state-machines/etcd/answer'
import type { LeaseClock } from '@quorate/state-machines/etcd/lease-clock'
import type { Event } from '@quorate/state-machines/etcd/messages'
import { EtcdStore } from '@quorate/state-machines/etcd/store'
import type { WatchCursor } from '@quorate/state-machines/etcd/watch'
import type { Scenario } from '../scenario/scenario.ts'
import type { Script, ScriptClient } from './script.ts'
import { StoreServer } from './store-server.ts'

/** The correct server, or the one with a planted bug. */
export function storeServerOf({ workload }: Scenario): typeof StoreServer {
  const bug = storeBugs.find((name) => workload === `store+${name}`)
  return (bug && mutants[bug]) ?? StoreServer
}

const mutants: { readonly [name in StoreBug]?: typeof StoreServer } = {
  /** The events that happened while the client was disconnected are lost. */
  'watch-resumes-from-now': class extends StoreServer {
    override resume(cursor: WatchCursor): WatchCursor {
      return { ...cursor, next: Math.max(cursor.next, (this.store?.revision ?? 0) + 1) }
    }
  },

  /** A node that is behind pulls the watch back to its own revision. */
  'watch-repeats-revision': class extends StoreServer {
    override resume(cursor: WatchCursor): WatchCursor {
      return { ...cursor, next: Math.min(cursor.next, (this.store?.revision ?? cursor.next) + 1) }
    }
  },

  /** A watch may begin at the compacted revision, but a deletion at that revision is gone. */
  'compaction-hides-deletion': class extends StoreServer {
    override events(cursor: WatchCursor): Event[] | 'compacted' {
      const events = super.events(cursor)
      if (events === 'compacted') return events
      return events.filter(
        ({ kv }) => kv?.version !== 0 || kv.modRevision !== this.store?.history.compacted,
      )
    }
  },

  /** A node serves reads from its local store, however stale it is. */
  'read-without-quorum': class extends StoreServer {
    override *read(
      requester: ScriptClient,
      question: Uint8Array,
      attempts: number,
    ): Script<Answer | undefined> {
      const { store } = this
      return store ? decodeAnswer(store.query(question)) : yield* requester.read(question, attempts)
    }
  },

  /** The lease ends, and its keys stay. */
  'revoke-keeps-keys': class extends StoreServer {
    static override readonly Store = class extends EtcdStore {
      protected override revoke(lease: bigint): void {
        this.leases.revoke(lease)
      }
    }
  },

  /** The leader never receives the renewal, and expires the lease while its holder relies on it. */
  'follower-renews-lease': class extends StoreServer {
    override renew(lease: bigint): number | undefined {
      return super.renew(lease) ?? this.store?.leases.get(lease)?.ttlSeconds
    }
  },

  /** A new leader has seen no renewals, and treats the leases as expired. */
  'lease-ends-with-leader': class extends StoreServer {
    protected override newClock(): LeaseClock {
      const clock = super.newClock()
      if (this.store) clock.expired(this.store.leases, 0)
      return clock
    }
  },
}
