import type { NodeId, OpeningEvent } from '@quorate/protocol-api'

/** `times` round trips between two servers: a message from `one`, and the reply from `other`. */
export function exchanges(one: NodeId, other: NodeId, times: number): OpeningEvent[] {
  return Array.from({ length: times }, (): OpeningEvent[] => [
    { deliver: [one, other] },
    { deliver: [other, one] },
  ]).flat()
}

/** `server` times out and is elected with the pre-vote and the vote of `by`. */
export function elected(server: NodeId, by: NodeId): OpeningEvent[] {
  return [{ timeout: 'election', node: server }, ...exchanges(server, by, 2)]
}

/** The same for a server with a stale term, which learns the current term from a first attempt. */
export function electedLate(server: NodeId, by: NodeId): OpeningEvent[] {
  const learns: OpeningEvent[] = [
    { timeout: 'election', node: server },
    ...exchanges(server, by, 1),
  ]
  return [...learns, ...elected(server, by)]
}

/** Server 0 leads term 1, and every member has its first entry. */
export const firstLeader: readonly OpeningEvent[] = [
  { timeout: 'election', node: 0 },
  { settle: 'all' },
]

/**
 * These followers stop waiting for their leader, and elect the first of them. Its first entries are still
 * in flight, and the old leader does not know yet.
 */
export function successor(server: NodeId, ...voters: NodeId[]): OpeningEvent[] {
  return [
    ...[...voters, server, server].map((node): OpeningEvent => ({ timeout: 'election', node })),
    ...[...voters, ...voters].flatMap((voter) => exchanges(server, voter, 1)),
  ]
}
