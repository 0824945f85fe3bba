import { calls, compactionRequest } from '@quorate/state-machines/etcd'
import type { Retention } from '../config/client-flags.ts'
import type { Backend } from './backend.ts'

/** A compaction is due when the history exceeds the retention by this fraction. */
const slack = 0.1

/** Auto-compaction of the MVCC history, by number of revisions or by age. */
export class Compactor {
  readonly #backend: Backend
  readonly #retention: Retention
  /** Revisions sampled over time, oldest first. Every node records them, since any node may become leader. */
  readonly #marks: { readonly atMs: number; readonly revision: number }[] = []

  constructor(backend: Backend, retention: Retention) {
    this.#backend = backend
    this.#retention = retention
  }

  async compactIfDue(): Promise<void> {
    const { store, nodeStatus } = this.#backend
    const retention = this.#retention
    const revision =
      'ageMs' in retention
        ? this.#dueByAge(retention.ageMs)
        : this.#dueByLength(retention.revisions)
    if (!nodeStatus.isLeader || revision <= Math.max(1, store.history.compacted)) return
    await this.#backend.command(calls.compact, compactionRequest.encode({ revision }))
  }

  #dueByLength(revisions: number): number {
    const { revision, compacted } = this.#backend.store.history
    return revision - compacted > revisions * (1 + slack) ? revision - revisions : 0
  }

  #dueByAge(ageMs: number): number {
    const atMs = performance.now()
    const marks = this.#marks
    const last = marks.at(-1)
    if (last === undefined || atMs - last.atMs >= ageMs * slack)
      marks.push({ atMs, revision: this.#backend.store.revision })
    const due = marks.filter((mark) => atMs - mark.atMs >= ageMs)
    marks.splice(0, due.length)
    return due.at(-1)?.revision ?? 0
  }
}
