import { randomBytes } from 'node:crypto'
import {
  bytes,
  decode,
  encode,
  type Infer,
  type NodeId,
  natural,
  nodeId,
  struct,
  text,
  union,
} from '@quorate/protocol-api'
import type { PeerStanding } from '@quorate/protocols/members/known-members'
import { encodeIntroduction, type Introduction } from './introduction.ts'
import type { NodeKeys } from './node-keys.ts'
import { PeerRefusal, refusalKindNamed } from './peer-refusal.ts'

/**
 * The peer handshake. The dialling node sends `hello`, with its own number and the one that it expects.
 * The other node replies with `welcome` or `refused`. The first node then sends its `proof`, followed by
 * protocol messages.
 *
 * If the nodes have keys, each signs the transcript, which includes a random challenge from the other.
 * This authenticates the sender, unless an attacker modifies the stream in transit. On an untrusted
 * network, use TLS.
 *
 * The encodings of `hello` and `refused` never change, so that any two versions can report a mismatch.
 */
export const HandshakeMessage = union({
  hello: {
    magic: text,
    /** The newest version that the sender speaks. */
    version: natural,
    protocol: text,
    cluster: text,
    from: nodeId,
    to: nodeId,
    /** The sender's client port, or 0 for none. Peers use it to redirect clients. */
    clientPort: natural,
    challenge: bytes,
  },
  /** `version` is the newest that both speak, and holds for this connection. */
  welcome: {
    version: natural,
    clientPort: natural,
    challenge: bytes,
    proof: bytes,
    introduction: bytes,
  },
  refused: { reason: text },
  proof: { proof: bytes, introduction: bytes },
  /** A keep-alive, sent periodically after the handshake by the node that was dialled. */
  alive: {},
  /** Sent instead of `hello` by a node that wants to join. The reply ends the connection. */
  join: { protocol: text, cluster: text, request: bytes },
  joined: { identity: bytes },
  /**
   * Like `join`, from a node that does not know the cluster's name, which `etcdctl member add` does not print. It
   * is accepted only if a member already has the node's address.
   */
  joinAsListed: { protocol: text, request: bytes },
  /** Follows `refused`, with its `RefusalKind`. */
  refusedAs: { refusalKind: text },
})
export type HandshakeMessage = Infer<typeof HandshakeMessage>
export type Hello = Extract<HandshakeMessage, { kind: 'hello' }>

export const magic = 'quorate'
/** The wire version. Version 4 differs from 3 only in its `Introduction`. */
export const version = 4
/** The version of the previous release, which a node also speaks, so that nodes can be upgraded one by one. */
const oldestVersion = 3
/** The maximum size of a handshake message. */
export const maxHandshakeBytes = 1 << 17
export const challengeBytes = 32
/** A handshake that takes longer than this fails. */
export const handshakeTimeoutMs = 5_000
/** A probe waits this long for a machine that is down. */
export const probeTimeoutMs = 1_000
/** A request to join may have to wait for a leader and a commit. */
export const joinTimeoutMs = 10_000

/**
 * Decides which peers are members, if the membership can change. Nodes exchange their identities in the
 * handshake.
 */
export interface PeerAuthorizer {
  /** This node's encoded `MemberIdentity`. */
  identity(): Uint8Array
  /**
   * The identity without its directory ids, for the `welcome` to an unknown node. That node would hang up on an
   * id that it disputes, before it has sent the identity from which this node learns that it has lost its data.
   */
  identityWithoutIds?(): Uint8Array
  /** Whether the cluster began with a backup, from which it may also have its name. */
  readonly isRestored?: boolean
  /** Whether this node may be an emptied member of the caller's cluster, although their names differ. */
  mayBelongTo?(cluster: string, from: NodeId): boolean
  /** Whether a refused peer with this identity must still get this node's, to learn that it has lost its data. */
  mustInform?(peer: NodeId, identity: Uint8Array): boolean
  standingOf?(node: NodeId): PeerStanding
  /** Called when a node of the cluster with this name sends `hello`, whether or not it is then accepted. */
  dialled?(cluster: string, from: NodeId): void
  /**
   * Why the peer with this identity is not a member of this node's cluster; undefined if it is accepted.
   * @throws if the identity is malformed
   */
  refusalOf(peer: NodeId, identity: Uint8Array, isOutgoing: boolean): string | undefined
  /** This node's encoded `RunReport` for a peer. */
  runsFor(peer: NodeId): Uint8Array | undefined
  /**
   * Why the runs of a peer whose identity was accepted rule out a connection; undefined if they do not.
   * @throws if they are malformed
   */
  refusalOfRuns(peer: NodeId, runs: Uint8Array, isOutgoing: boolean): string | undefined
  /** Adds a new node as a member, and returns its identity. Rejects with the reason for a refusal. */
  join(request: Uint8Array, mustBeListed?: boolean): Promise<Uint8Array>
}

/** The settings that both ends of a connection must agree on, and this end's identity. */
export interface LocalNode {
  readonly protocol: string
  /** The name of the cluster: any text. */
  readonly cluster: string
  readonly self: NodeId
  readonly nodes: number
  readonly clientPort: number
  readonly keys: NodeKeys | undefined
  /** With another value, a peer would apply the same log differently. */
  readonly maxSessions?: number | undefined
  readonly hasTls?: boolean
}

export function helloOf(
  { protocol, cluster, self, clientPort }: Omit<LocalNode, 'nodes' | 'keys'>,
  to: NodeId,
): Hello {
  const challenge = randomBytes(challengeBytes)
  return { kind: 'hello', magic, version, protocol, cluster, from: self, to, clientPort, challenge }
}

/** Why this node refuses the hello; undefined if it accepts. */
export function refusalOf(
  hello: Hello,
  party: LocalNode,
  hasGate: boolean,
): PeerRefusal | undefined {
  const mismatch =
    wanted('the magic', hello.magic, magic) ?? versionRefusal(Math.min(hello.version, version))
  if (mismatch !== undefined) return new PeerRefusal('other', mismatch)
  const refusal = clusterRefusal(hello, party) ?? nodeRefusal(hello, party, hasGate)
  if (refusal !== undefined || hello.challenge.length === challengeBytes) return refusal
  return new PeerRefusal(
    'other',
    `a challenge of ${hello.challenge.length} bytes: it must have ${challengeBytes}`,
  )
}

function nodeRefusal(
  { from, to }: Hello,
  { self, nodes }: LocalNode,
  hasGate: boolean,
): PeerRefusal | undefined {
  if (to !== self)
    return new PeerRefusal('other cluster', `it is node ${self}, but node ${to} was dialled`)
  if (from !== self && (from < nodes || hasGate)) return undefined
  return new PeerRefusal(
    'other cluster',
    `node ${from} is not a peer: there are nodes 0 to ${nodes - 1}`,
  )
}

/** One connection, once its wire version is agreed. */
export interface Meeting {
  readonly party: LocalNode
  readonly gate: PeerAuthorizer | undefined
  readonly peer: NodeId
  readonly version: number
  /** Whether this node has dialled the peer. */
  readonly isOutgoing: boolean
}

/** This node's encoded `Introduction`. */
export function introductionFor(meeting: Meeting, identity = meeting.gate?.identity()): Uint8Array {
  const { party, gate, peer } = meeting
  return encodeIntroduction(meeting.version, {
    identity: identity ?? new Uint8Array(0),
    runs: gate?.runsFor(peer),
    maxSessions: party.maxSessions,
    hasTls: party.hasTls === true,
  })
}

/**
 * Why this node refuses the peer that has introduced itself; undefined if it accepts. `maxSessions` comes first, so
 * that no member stores the id of a directory that must be emptied to change that value.
 */
export function introductionRefusal(
  { party, gate, peer, isOutgoing }: Meeting,
  { identity, runs, maxSessions }: Introduction,
): PeerRefusal | undefined {
  const otherSessions = maxSessionsRefusal(party, peer, maxSessions)
  if (otherSessions) return otherSessions
  const otherCluster = gate?.refusalOf(peer, identity, isOutgoing)
  if (otherCluster !== undefined) return new PeerRefusal('other cluster', otherCluster)
  const oldCopy = runs && gate?.refusalOfRuns(peer, runs, isOutgoing)
  return oldCopy === undefined ? undefined : new PeerRefusal('old copy', oldCopy)
}

export function maxSessionsRefusal(
  { self, maxSessions }: Pick<LocalNode, 'self' | 'maxSessions'>,
  peer: NodeId,
  theirs: number | undefined,
): PeerRefusal | undefined {
  if (theirs === undefined || maxSessions === undefined || theirs === maxSessions) return undefined
  return new PeerRefusal(
    'other sessions',
    `node ${peer} has maxSessions=${theirs}, but node ${self} has maxSessions=${maxSessions}, so they refuse each other: replace the node that differs from the rest by one with an empty directory and the cluster's value`,
  )
}

export function versionRefusal(agreed: number): string | undefined {
  if (agreed >= oldestVersion && agreed <= version) return undefined
  return `wire version ${agreed} is not among ${oldestVersion} to ${version}: upgrade the older node`
}

export function clusterRefusal(
  theirs: Pick<LocalNode, 'protocol' | 'cluster'>,
  party: LocalNode,
): PeerRefusal | undefined {
  const protocol = wanted('protocol', theirs.protocol, party.protocol)
  if (protocol !== undefined) return new PeerRefusal('other', protocol)
  const cluster = wanted('cluster', theirs.cluster, party.cluster)
  return cluster === undefined ? undefined : new PeerRefusal('other cluster', cluster)
}

/**
 * The refusal that a peer has sent.
 * @param next the message after `refused`; undefined until it has arrived
 */
export function receivedRefusal(reason: string, next?: HandshakeMessage): PeerRefusal {
  const kind = next?.kind === 'refusedAs' ? refusalKindNamed(next.refusalKind) : 'other'
  return new PeerRefusal(kind, reason)
}

function wanted(what: string, theirs: string | number, ours: string | number): string | undefined {
  return theirs === ours ? undefined : `${what} '${theirs}' is not '${ours}'`
}

const Transcript = struct({
  purpose: text,
  cluster: text,
  from: nodeId,
  to: nodeId,
  challenge: bytes,
  answer: bytes,
})

/** The bytes that a node signs: `proof` for the one that dialled, `welcome` for the one that answered. */
function transcript(purpose: 'proof' | 'welcome', hello: Hello, answer: Uint8Array): Uint8Array {
  const { cluster, from, to, challenge } = hello
  return encode(Transcript, {
    purpose: `quorate handshake ${purpose}`,
    cluster,
    from,
    to,
    challenge,
    answer,
  })
}

const noProof = new Uint8Array(0)

/** This node's proof of its identity; empty if the nodes have no keys. */
export function prove(
  keys: NodeKeys | undefined,
  purpose: 'proof' | 'welcome',
  hello: Hello,
  answer: Uint8Array,
): Uint8Array {
  return keys ? keys.sign(transcript(purpose, hello, answer)) : noProof
}

export function isProven(
  keys: NodeKeys | undefined,
  node: NodeId,
  purpose: 'proof' | 'welcome',
  hello: Hello,
  answer: Uint8Array,
  proof: Uint8Array,
): boolean {
  return keys ? keys.verify(node, transcript(purpose, hello, answer), proof) : proof.length === 0
}

export function encodeHandshake(handshake: HandshakeMessage): Uint8Array {
  return encode(HandshakeMessage, handshake)
}

/** @throws DecodeError */
export function decodeHandshake(frame: Uint8Array): HandshakeMessage {
  return decode(HandshakeMessage, frame)
}
