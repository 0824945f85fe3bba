const refusalKinds = [
  /** The two nodes seem to belong to different clusters. */
  'other cluster',
  /** A joining node wants to replace a member that does not exist. */
  'no such member',
  /** A joining node must already be listed, and no member has its address. */
  'unlisted address',
  /** Too few members are running to commit a join. */
  'no majority',
  /** One of the two nodes has run with another copy of its directory. */
  'old copy',
  /** The two nodes have different values of `maxSessions`. */
  'other sessions',
  /** The peer runs a release that is too old. */
  'old release',
  'other',
] as const

export type RefusalKind = (typeof refusalKinds)[number]

/** A node refuses a handshake, or a change of the membership such as a join. Code decides by `kind`, and the message is for people. */
export class PeerRefusal extends Error {
  override readonly name: string = 'PeerRefusal'
  readonly kind: RefusalKind

  constructor(kind: RefusalKind, message: string) {
    super(message)
    this.kind = kind
  }
}

/** A later version may send kinds that this one does not know. */
export function refusalKindNamed(name: string): RefusalKind {
  return refusalKinds.find((kind) => kind === name) ?? 'other'
}
