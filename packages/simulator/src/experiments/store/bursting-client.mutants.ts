import { BurstingClient } from './bursting-client.ts'

/** The client of a workload with bursts, correct or with its planted bug; undefined for other workloads. */
export function burstingClientOf({
  workload,
}: {
  readonly workload?: string | undefined
}): typeof BurstingClient | undefined {
  if (workload === 'store+first-request-retried') return FirstRequestRetried
  return workload === 'store+bursts' ? BurstingClient : undefined
}

/** A write is the first request of its session, and so its retry runs again once the session has expired. */
class FirstRequestRetried extends BurstingClient {
  protected override hasSession(): boolean {
    return true
  }
}
