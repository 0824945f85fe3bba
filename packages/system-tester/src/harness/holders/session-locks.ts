import type { SqlSegment } from '../connections/postgres-words.ts'
import type { ReportedHolder } from './holder-records.ts'

/**
 * Follows the locks that belong to a database's session, such as advisory locks. They have no lease of their own: one
 * outlasts any pause of its holder, and ends at once when its session does.
 */
export class SessionLocks {
  /** By host: the session of its latest reply, if that session may hold a lock. */
  readonly #latest = new Map<string, string | undefined>()
  /** By session. */
  readonly #holders = new Map<string, ReportedHolder[]>()
  readonly #lost = new WeakSet<ReportedHolder>()

  dataArrived(host: string, sql: SqlSegment | undefined): void {
    if (sql?.sender === 'server') this.#latest.set(host, sql.mayHoldLock ? sql.session : undefined)
  }

  /** A host reports a grant at once, so its latest reply has brought the grant. */
  acquired(holder: ReportedHolder): void {
    const session = this.#latest.get(holder.host)
    if (session === undefined) return
    const holders = this.#holders.get(session) ?? []
    this.#holders.set(session, holders)
    holders.push(holder)
  }

  /** A session has ended, and its client had not asked for that. */
  sessionLost(session: string): void {
    for (const holder of this.#holders.get(session) ?? []) this.#lost.add(holder)
    this.#holders.delete(session)
  }

  hasLostSession(holder: ReportedHolder): boolean {
    return this.#lost.has(holder)
  }
}
