import { setImmediate as nextTurn } from 'node:timers/promises'
import {
  alarmActions,
  alarmRequest,
  alarmTypes,
  calls,
  compactionRequest,
  type EtcdStore,
  encodeCall,
  refusal,
  refusals,
} from '@quorate/state-machines/etcd'
import type { Proposer } from './proposer.ts'

export interface QuotaOptions {
  readonly store: EtcdStore
  readonly quotaBytes: number
  /** Whether to compact and to disarm NOSPACE without an operator. etcd does neither. */
  readonly reclaimsSpace?: boolean | undefined
}

/** There is room below this share of the quota. The margin keeps the alarm from flapping. */
const roomShare = 0.9
/** The share of the history that each attempt keeps. Watches that lag need it, so it is dropped in steps. */
const keptShares = [0.5, 0.1, 0]

/** Keeps the store within its quota, by the NOSPACE alarm. */
export class Quota {
  readonly #options: QuotaOptions
  readonly #proposer: Proposer
  readonly #memberId: bigint
  #raising: Promise<unknown> | undefined
  #reclaiming: Promise<void> | undefined

  constructor(options: QuotaOptions, proposer: Proposer, memberId: bigint) {
    this.#options = options
    this.#proposer = proposer
    this.#memberId = memberId
  }

  /** Whether `enforce` has something to do before this many bytes are added. */
  needsEnforcing(bytes: number): boolean {
    const { store, quotaBytes, reclaimsSpace = false } = this.#options
    return this.#isAlarmed ? reclaimsSpace : store.sizeBytes + bytes > quotaBytes
  }

  /**
   * Raises the alarm unless this many bytes fit. The store then refuses the write.
   * @throws CallError or Refusal
   */
  async enforce(bytes: number): Promise<void> {
    const { store, quotaBytes, reclaimsSpace } = this.#options
    if (reclaimsSpace) {
      // Neither dropping the history nor an alarm would help such a write.
      if (bytes > quotaBytes) throw refusal('noSpace')
      while (this.#reclaiming) await this.#reclaiming
      if (!this.needsEnforcing(bytes)) return
      this.#reclaiming = this.#reclaim(bytes).finally(() => {
        this.#reclaiming = undefined
      })
      await this.#reclaiming
      if (this.#isAlarmed || !this.needsEnforcing(bytes)) return
      // Only this write is too large. An alarm would refuse the others too, and be disarmed at once.
      if (store.sizeBytes <= quotaBytes * roomShare) throw refusal('noSpace')
    }
    this.#raising ??= this.#setAlarm(alarmActions.activate, this.#memberId).finally(() => {
      this.#raising = undefined
    })
    await this.#raising
  }

  get #isAlarmed(): boolean {
    return this.#options.store.alarms.has(alarmTypes.noSpace)
  }

  async #reclaim(bytes: number): Promise<void> {
    const { store, quotaBytes } = this.#options
    const hasRoom = () => store.sizeBytes <= Math.min(quotaBytes * roomShare, quotaBytes - bytes)
    await clearCompacted(store)
    for (const share of keptShares) if (!hasRoom()) await this.#compact(share)
    if (!hasRoom()) return
    // The member that raised an alarm may be gone, or run a release that never disarms it.
    for (const { alarm, memberID } of store.alarms.raised)
      if (alarm === alarmTypes.noSpace) await this.#setAlarm(alarmActions.deactivate, memberID)
  }

  async #compact(keptShare: number): Promise<void> {
    const { store } = this.#options
    const oldest = Math.max(1, store.history.compacted)
    const revision = store.revision - Math.floor((store.revision - oldest) * keptShare)
    if (revision <= oldest) return
    const request = compactionRequest.encode({ revision })
    await this.#proposer
      .write(encodeCall({ call: calls.compact, request }))
      .catch((error: Error) => {
        // Another member has compacted first.
        if (error.message !== refusals.compacted[1]) throw error
      })
    // The leader may have answered before this member has applied the compaction.
    await this.#proposer.barrier()
    await clearCompacted(store)
  }

  #setAlarm(action: number, memberID: bigint): Promise<unknown> {
    const request = alarmRequest.encode({ action, memberID, alarm: alarmTypes.noSpace })
    return this.#proposer.write(encodeCall({ call: calls.alarm, request }))
  }
}

/** Frees the memory of compacted revisions incrementally. */
export async function clearCompacted(store: EtcdStore): Promise<void> {
  while (store.history.clear()) await nextTurn()
}
