import type { Coalition } from './coalition.ts'
import type { ExpiringKeys } from './expiring-keys.ts'
import type { LogPosition, Micros, NodeId, RequestId } from './identity.ts'
import type { Outcome, Output } from './output.ts'
import type { SnapshotStore } from './snapshot-store.ts'
import type { StateMachine } from './state-machine.ts'
import type { VerifiableLottery } from './verifiable-lottery.ts'

/** A SHA-256 digest, 32 bytes. */
export type Digest = Uint8Array
/** A signature, opaque to the protocol: real in a cluster, ideal in the simulator. */
export type Signature = Uint8Array

/**
 * Everything that a protocol can do to the outside world. The same protocol class runs under every host.
 *
 * A host has the following duties, and the conformance suite tests each of them:
 *
 * 1. Time, randomness, identity and the order of delivery come from the host alone.
 * 2. A message or a reply leaves only after all records that were persisted before it are durable. The host enforces
 *    this, so that no protocol can forget it. The exceptions are `sendEagerly` and `replyEagerly`.
 * 3. After a crash, a node gets back its durable records and nothing else. The host replays those records through
 *    `apply`, and then calls `start`. A crash cancels the node's timers.
 * 4. A protocol's state is the plain data that its schema declares, so that a host can copy, hash,
 *    compare and show it.
 * 5. Steps are atomic: a node is never entered twice at once. A host never calls back into the node
 *    from inside one of these methods.
 * 6. A host may pass messages by reference. The run must be the same as if every message were encoded and decoded.
 */
export interface Host<Message, Record, Timer extends string> {
  readonly self: NodeId
  /** Every node of the system, including this one, in ascending order. */
  readonly nodes: readonly NodeId[]
  /**
   * The nodes that this node has a link to. If the network is a graph, these are the node's neighbours. Otherwise they
   * are all other nodes.
   */
  readonly peers: readonly NodeId[]
  /** The state machine that this node's committed commands are applied to. It is empty after every start. */
  readonly application: StateMachine
  /** The store for snapshots, if they are not kept inside the records. */
  readonly snapshots?: SnapshotStore
  /**
   * A cache that all nodes of one host share, so that each value is computed and stored only once. Each value is
   * immutable, and is a pure function of its key. The cache may be empty at any start. Another node may have put a
   * value in the cache, so do not conclude from a cached value that this node has received it.
   */
  readonly arena: Map<string, unknown>
  /** Each node's role, if the protocol declares roles with counts. Protocols read it through `roleOf` and `membersOf`. */
  readonly roles?: readonly string[] | undefined
  /** Each node's stake, if the protocol counts stake. Protocols read it through `stakesOf`. */
  readonly stakes?: readonly number[] | undefined
  /**
   * A verifiable random function (VRF) for each node, with which a protocol can choose its leaders. Protocols access it
   * through `lotteryOf`.
   */
  readonly lottery?: VerifiableLottery
  /**
   * Forward-secure signing keys: a correct node erases each key when the key expires. Protocols access the keys through
   * `expiringKeysOf`.
   */
  readonly expiringKeys?: ExpiringKeys

  /** This node's own clock. It may have an offset and drift, but it does not advance within a step. */
  now(): Micros
  /** A number in [0, 1) from this node's seeded stream. */
  random(): number

  /**
   * Sends a message once all earlier records are durable. A message that a node sends to itself arrives in a later
   * step. Such a message does not cross the network, so only a crash can lose it.
   */
  send(to: NodeId, message: Message): void
  /**
   * Sends a message without waiting for the disk. Use it only for a message that is safe to send before earlier records
   * are durable.
   */
  sendEagerly(to: NodeId, message: Message): void

  /** Sets a timer, replacing its deadline if it is already set. */
  setTimer(timer: Timer, delay: Micros): void
  cancelTimer(timer: Timer): void

  /** Appends a record to the write-ahead log. `durable` is called once the record has reached the disk. */
  persist(record: Record): LogPosition

  /**
   * Notes that the log is committed up to this index. The host saves the index some time after all earlier records are
   * durable, and nothing waits for that.
   */
  saveCommitIndex?(index: number): void
  /** The commit index that was saved before this start. It may be too low, but never too high. */
  readonly savedCommitIndex?: number

  sign(bytes: Uint8Array): Signature
  /** @param signer a node's number, or `clientSigner(client)` for a client's signature */
  verify(signer: NodeId, bytes: Uint8Array, signature: Signature): boolean
  hash(bytes: Uint8Array): Digest

  /**
   * Mines at difficulty `nBits` (in Bitcoin's compact form), until the next call of `stopMining` or `mine`. The host
   * provides proof of work as an oracle. The simulator picks the successful miner at random, in proportion to hash
   * power. A cluster node computes real hashes. The host calls the node's `template` to get the 80-byte header to mine
   * on, and calls `mined` when it has found a block.
   */
  mine(nBits: number): void
  stopMining(): void
  /**
   * Whether this block id (64 hexadecimal digits, as Bitcoin shows it) proves work at difficulty
   * `nBits`.
   */
  verifyWork(id: string, nBits: number): boolean

  /** Reports a decision, a commit or a new chain tip to the host and its checkers. */
  output(event: Output): void
  /**
   * Writes a warning to the node's log. Only the host of a real process has a log. The host drops repeated warnings,
   * and limits the rate of warnings for each `source`, such as a peer. A node must use only a few different sources.
   */
  warn?(source: string, message: string): void
  /** Replies to a client once all earlier records are durable. */
  reply(request: RequestId, outcome: Outcome): void
  /**
   * Replies without waiting for this node's disk. Use it only for a reply that is safe to send before earlier records
   * are durable.
   */
  replyEagerly(request: RequestId, outcome: Outcome): void
}

/** The additional interface that the host of a Byzantine node offers. */
export interface AttackerHost<Message, Record, Timer extends string>
  extends Host<Message, Record, Timer> {
  /** All Byzantine nodes, including this one, in ascending order. They may collude. */
  readonly accomplices: readonly NodeId[]
  /** Attacks access it through `coalitionOf`. */
  readonly coalition?: Coalition<Message, unknown> | undefined
}
