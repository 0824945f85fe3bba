import type { Micros, Moment, NodeId } from '@quorate/protocol-api'
import { type Hearing, StoreChecker } from './store-checker.ts'

type Promised = Hearing & { readonly untilMicros: Micros }
type Expiry = Moment & { readonly node: NodeId }

/** A lease does not expire within its TTL after the request that granted or renewed it. */
export class NoEarlyLeaseExpiry extends StoreChecker {
  readonly property = 'no early lease expiry'
  private readonly promises = new Map<bigint, Promised>()
  private readonly expiries = new Map<bigint, Expiry>()

  promised(hearing: Hearing, lease: bigint, untilMicros: Micros): void {
    this.promises.set(lease, { ...hearing, untilMicros })
    this.check(lease)
  }

  expired(node: NodeId, lease: bigint, moment: Moment): void {
    this.expiries.set(lease, { ...moment, node })
    this.check(lease)
  }

  private check(lease: bigint): void {
    const promise = this.promises.get(lease)
    const expiry = this.expiries.get(lease)
    if (!promise || !expiry) return
    this.checks++
    if (expiry.timeMicros >= promise.untilMicros) return
    const earlyMs = Math.ceil((promise.untilMicros - expiry.timeMicros) / 1_000)
    const message = `lease ${lease} expired ${earlyMs} ms earlier than client ${promise.client} was promised`
    this.fail(
      message,
      [promise, expiry].sort((left, right) => left.event - right.event),
    )
  }
}
