import type { NodeTls } from '../network/tls.ts'

/** The options of a node that say who can connect to its peer port. */
export interface PeerSecurity {
  readonly tls?: NodeTls
  readonly insecure?: boolean
  /** Set if the node was started with etcd's flags. */
  readonly etcd?: object
}

/** Authentication is enabled on a node whose peer port is open to anybody. */
export class UnprotectedPeersError extends Error {
  override readonly name = 'UnprotectedPeersError'
}

/**
 * Why this node must not run with authentication, and what to do; undefined if it may. Users and passwords guard only
 * the client port, and a peer receives all data.
 */
export function unprotectedPeersProblem({ tls, insecure, etcd }: PeerSecurity): string | undefined {
  if (tls || insecure) return undefined
  const remedy = etcd
    ? "https peer URLs and --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, or with --insecure ('insecure: true' in a configuration file)"
    : '--cert, --key and --ca (see quorate certificates), or with --insecure'
  return `this node's peer port has no TLS, so anybody who reaches it could get all data without a password: start every member with ${remedy}`
}
