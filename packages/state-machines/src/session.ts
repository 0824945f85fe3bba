import {
  bytes,
  type Infer,
  map,
  natural,
  type RequestId,
  type StateMachine,
  struct,
} from '@quorate/protocol-api'

/** A client session, which deduplicates retries (Ongaro 2014, §6.3). */
export const Session = struct({
  /** The latest request of the client that was run, and its result. */
  sequence: natural,
  result: bytes,
  /** The index of the client's latest entry: the least recently used session expires first. */
  lastUsed: natural,
})
export type Session = Infer<typeof Session>

/**
 * The session of each client. Sessions are part of the replicated state, so they belong in a protocol's state and in
 * its snapshots.
 */
export const Sessions = map(natural, Session)

/** The outcome of applying a committed command. */
export type Execution =
  /** The state machine ran the command. */
  | { readonly kind: 'ran'; readonly result: Uint8Array }
  /**
   * The command has run before. Only the result of the client's latest request is kept, because nobody waits for
   * earlier results.
   */
  | { readonly kind: 'repeated'; readonly result: Uint8Array | undefined }
  /**
   * The client's session has expired, so the replica cannot tell whether the command is a retry. The command was
   * therefore not run.
   */
  | { readonly kind: 'expired' }

/**
 * A client that signs its requests confirms its session before a write, if the session has been idle for longer. The
 * write would fail if the session had expired, and the client could not tell whether a faulty node had made it run.
 * @internal
 */
export const maxIdleSessionMs = 10_000

/** A sequence number above this one also names a log index: see `sequenceAfter`. */
const indexedSequenceBase = 2 ** 52

/**
 * Returns a sequence number that protects a client's requests against replay. After its first request, a client learns
 * an index that a correct node has applied. The client passes that index to this function, and numbers its later
 * requests from the result.
 *
 * The sequence number of each later request then encodes a log index. That index is no greater than the index of the
 * request's own log entry. So `runOnce` can tell whether the request may already have run in a session that has since
 * expired.
 */
export function sequenceAfter(appliedIndex: number): number {
  return indexedSequenceBase + appliedIndex + 1
}

/**
 * Runs a committed command on the state machine, unless the client's session shows that the command has already run.
 * Every replica that applies the same log gets the same sessions.
 *
 * A client's requests are numbered from 1, and run one after the other. Clients choose their own client ids. So if a
 * client repeats its first request after its session has expired, that request looks like the request of a new client,
 * and it runs again.
 *
 * To avoid this, a client sends its first request only once. Since the first request cannot be retried, the client
 * makes it a no-op. If nodes may be Byzantine, the client instead numbers its later requests from the result of
 * `sequenceAfter`. If clients take neither precaution, `maxSessions` must exceed the number of clients that can
 * become active while one request is in flight.
 * @param index the log index of the request. No two requests may have the same index.
 * @param maxSessions the maximum number of clients whose sessions are kept
 */
export function runOnce(
  machine: StateMachine,
  sessions: Map<number, Session>,
  { client, sequence }: RequestId,
  body: Uint8Array,
  index: number,
  maxSessions: number,
): Execution {
  const session = sessions.get(client)
  if (session === undefined && sequence !== 1) return { kind: 'expired' }
  if (session !== undefined) {
    // The session may have been created again, by a replay of its first request.
    const isFirstIndexed = session.sequence <= indexedSequenceBase && sequence > indexedSequenceBase
    if (isFirstIndexed && mayHaveExpired(sessions, sequence - indexedSequenceBase, maxSessions)) {
      return { kind: 'expired' }
    }
    session.lastUsed = index
    if (sequence <= session.sequence) {
      return {
        kind: 'repeated',
        result: sequence === session.sequence ? session.result : undefined,
      }
    }
  }
  const result = machine.apply(body)
  if (session !== undefined) {
    session.sequence = sequence
    session.result = result
  } else recordRun(sessions, client, { sequence, result, lastUsed: index }, maxSessions)
  return { kind: 'ran', result }
}

/** Records that a client's request has run, and expires other sessions if there are too many. */
export function recordRun(
  sessions: Map<number, Session>,
  client: number,
  session: Session,
  maxSessions: number,
): void {
  sessions.set(client, session)
  if (sessions.size > maxSessions) expireSessions(sessions, maxSessions)
}

/**
 * Whether a session that was used at or after `index` may have expired. If one has, the table is still nearly full,
 * and all its sessions are more recent. The table itself is the evidence, so snapshots need no further field.
 */
function mayHaveExpired(
  sessions: Map<number, Session>,
  index: number,
  maxSessions: number,
): boolean {
  if (sessions.size <= maxSessions - expiredAtOnce(maxSessions)) return false
  for (const { lastUsed } of sessions.values()) if (lastUsed <= index) return false
  return true
}

/** An eighth, so that one sort makes room for many new sessions. */
function expiredAtOnce(maxSessions: number): number {
  return Math.max(1, Math.floor(maxSessions / 8))
}

/** Expires the least recently used sessions. Recency is the log index, so every replica expires the same ones. */
function expireSessions(sessions: Map<number, Session>, maxSessions: number): void {
  const uses = Float64Array.from(sessions.values(), ({ lastUsed }) => lastUsed).sort()
  const excess = sessions.size - maxSessions
  const expired = Math.max(excess, expiredAtOnce(maxSessions))
  const latestExpired = uses[expired - 1] as number
  for (const [client, { lastUsed }] of sessions) {
    if (lastUsed <= latestExpired) sessions.delete(client)
  }
}
