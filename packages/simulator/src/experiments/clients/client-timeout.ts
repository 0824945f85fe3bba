import type { Micros } from '@quorate/protocol-api'
import { defaultDelayBound } from '../../simulation/network/synchrony.ts'
import type { Plan } from '../plan/plan.ts'

/**
 * A client's timeout before it retries at another node. With varied requests it is a few round trips, or one
 * lost request would stall a client for most of a short run.
 */
export function clientTimeoutOf({ variedRequests, network }: Plan, defaultMicros: Micros): Micros {
  if (!variedRequests) return defaultMicros
  return Math.min(defaultMicros, Math.max(100_000, Math.round(4 * defaultDelayBound(network))))
}
