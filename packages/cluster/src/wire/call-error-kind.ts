/**
 * An error of etcd's API is only a status code and a message, so a phrase of the message stands for its kind. Clients
 * of every version look for these phrases, which are therefore part of the protocol. A server builds its messages
 * from them.
 */
export const errorPhrases = {
  notLeader: 'not leader',
  neverHadLeader: 'has never had a leader',
  wrongRole: 'takes no transactions in its role',
  oldAuthRevision: 'revision of auth store is old',
  overloaded: 'too many',
  invalidToken: 'invalid auth token',
  anonymous: 'user name is empty',
  chainWithState: 'quorate get reads its state',
} as const

export type CallErrorKind = keyof typeof errorPhrases

/** Whether the message of a `CallError`, or the reason for which a watch was cancelled, is of one of these kinds. */
export function hasKind(message: string, ...kinds: CallErrorKind[]): boolean {
  // oxlint-disable-next-line error-text/no-matching -- the protocol has no field for a kind
  return kinds.some((kind) => message.includes(errorPhrases[kind]))
}

/** A message of etcd's API without the prefixes that name etcd's own packages. */
export function withoutEtcdPrefix(message: string): string {
  // oxlint-disable-next-line error-text/no-matching -- etcd's prefixes are part of its API
  return message.replace(/^etcdserver: (mvcc: )?/, '')
}
