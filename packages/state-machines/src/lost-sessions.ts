import type { Session } from './session.ts'

/** A request that has run, and the index of its entry. */
export type RequestRun = Pick<Session, 'sequence' | 'lastUsed'>

/**
 * Whether a state cannot descend from a history in which these requests have run. Client ids are random, so this tells
 * two histories apart even if their terms are equal and their logs are compacted.
 * @param sessions the sessions of that state, which has applied the entries up to `index`
 * @param runs by client; those after `index` are ignored
 */
export function lacksRequests(
  {
    sessions,
    index,
  }: { readonly sessions: ReadonlyMap<number, RequestRun>; readonly index: number },
  runs: Iterable<readonly [number, RequestRun]>,
): boolean {
  // Sessions expire in the order of their last use. So none has expired that is as recent as the oldest one left.
  let oldest = Number.POSITIVE_INFINITY
  for (const { lastUsed } of sessions.values()) oldest = Math.min(oldest, lastUsed)
  for (const [client, { sequence, lastUsed }] of runs) {
    const mustBeThere = lastUsed >= oldest && lastUsed <= index
    if (mustBeThere && (sessions.get(client)?.sequence ?? 0) < sequence) return true
  }
  return false
}
