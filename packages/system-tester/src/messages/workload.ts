import type { Random } from '@quorate/primitives/random'
import type { Micros } from '@quorate/protocol-api'
import type { Examined } from '@quorate/protocol-api/contract/verdict'
import type { OperationEvidence } from '@quorate/reports/explanation/explained-operations'
import type { Json, JsonObject } from './json.ts'

/** What a client is asked to do, in Jepsen's terms: a function and its argument. */
export interface Invocation {
  readonly f: string
  readonly value: Json
}

/** One event of a history, as in Jepsen. Every invocation is followed by exactly one completion. */
export interface HistoryEvent extends Invocation {
  /** Its position in the history. */
  readonly index: number
  /** `fail`: it had no effect. `info`: it may have one, even later. */
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly timeMicros: Micros
  /** A client gets a new process after each operation that may still go on, such as an `info`. */
  readonly process: number
  /** The node that the client talks to, such as `n0`. */
  readonly node: string
  readonly error?: string
  /** The code of that error. */
  readonly code?: number
  /** Present if the reply came after the timeout: the time at which the client had stopped waiting. */
  readonly timedOutMicros?: Micros
  /** In a system: a connection was refused during this `info` operation, and the client's host sent no data. */
  readonly isRefused?: true
  /** Whether it was invoked after the faults had ended and the nodes had had time to recover. */
  readonly isFinal?: true
  /** @internal Whether it shows a type of request that no longer works. The workload's properties do not see it. */
  readonly isFresh?: true
}

/** The settings that workloads read. They have the meanings of Maelstrom's flags. */
export interface WorkloadSettings {
  readonly nodeIds: readonly string[]
  /** The number of clients. Client i talks to `nodeIds[i % nodeIds.length]`. */
  readonly concurrency: number
  readonly latencyMs: number
  readonly topology: string
  readonly consistencyModels: readonly string[]
  readonly keyCount: number
  readonly maxTxnLength: number
  readonly maxWritesPerKey: number
}

/**
 * Carries out one operation. It yields the body of each request, without `msg_id`, and gets the body of the reply.
 * The harness has checked that reply's type, and removed `type`, `msg_id` and `in_reply_to`. An error is thrown into
 * the generator as a `RequestFailed`. After a timeout, the generator is resumed only if a late reply comes.
 *
 * It returns the value of the `ok` completion. It throws `RequestFailed` for `fail` or `info`, and `MalformedReply`.
 */
export type Client = (invocation: Invocation) => Generator<JsonObject, Json, JsonObject>

/** The verdict on one property of a history. */
export interface PropertyResult {
  /** A short statement of what must hold, such as `no message is lost`. Shrinking keeps it violated. */
  readonly name: string
  readonly verdict: 'held' | 'violated' | 'inconclusive'
  /** If the count is 0 and there is no `detail`, nothing exercised the property, and the run can still hold. */
  readonly examined?: Examined
  /** One sentence: the violation with its values and nodes, or why there is no verdict. */
  readonly detail?: string
  /** The indexes of the few events of the history that show the violation. */
  readonly events?: readonly number[]
}

export interface WorkloadResult {
  readonly properties: readonly PropertyResult[]
  /**
   * The stable latencies of a set or broadcast workload: for each value, the time until every read included the value.
   * The keys are the quantiles `0`, `0.5`, `0.95`, `0.99` and `1`.
   */
  readonly stableLatenciesMs?: { readonly [quantile: string]: number }
  /** Further findings of the workload's checker, which appear in the output of `--json`. */
  readonly details?: object
}

/** The hosts of a system, whose programs use sockets in place of Maelstrom's messages. */
export interface SystemHosts {
  /** By node: the name of its role. */
  readonly roles: ReadonlyMap<string, string>
  /** The nodes that kills and faults of disks and clocks strike, unless a fault names others. */
  readonly servers: readonly string[]
  /** The nodes that carry out requests. */
  readonly clients: readonly string[]
  /** @internal The servers that have a ready role. They start before the others. */
  readonly services?: readonly string[]
  /** @internal Present if the system has a lock or an election. */
  readonly leases?: Leases | undefined
  /** @internal The file's `settleMs`. */
  readonly settleMicros?: Micros | undefined
  /** @internal By node. */
  readonly deployments?: ReadonlyMap<string, HostDeployment>
}

/** The servers that have a ready role. A program that is not a system has none. */
export function servicesOf({
  system,
}: {
  readonly system?: SystemHosts | undefined
}): readonly string[] {
  return system?.services ?? []
}

/** @internal What the role of a host says about its crashes and restarts. */
export interface HostDeployment {
  readonly crashes: 'recover' | 'stop' | 'never'
  readonly maxFaulty: number
  readonly restart: 'always' | 'on-failure' | 'no'
  readonly gracePeriodMicros: Micros
  /** The role's `maxOutageMs`. */
  readonly maxOutageMicros?: Micros | undefined
  /** Whether the role has a function `start`. */
  readonly hasStart?: boolean
  /** Whether it is a Redis that restarts from a snapshot. */
  readonly takesSnapshots: boolean
  /** Whether it is a database whose locks may belong to sessions. */
  readonly hasSessions?: boolean
  /** The server to which a client on this host is assigned. */
  readonly server?: string
}

/** @internal The lock and the election that a system's file declares. */
export interface Leases {
  readonly lock?:
    | {
        readonly leaseMicros: Micros
        readonly isEventuallyAcquired: boolean
        readonly isUnfenced?: boolean
      }
    | undefined
  readonly election?: { readonly leaseMicros: Micros } | undefined
}

/** @internal */
export function maxLeaseMicros({ lock, election }: Leases): Micros {
  return Math.max(lock?.leaseMicros ?? 0, election?.leaseMicros ?? 0)
}

/**
 * The workload of a test: one of Maelstrom's, or that of a user's system. Its requests are drawn before the run, and
 * any of them may be skipped: because the client is still busy, or because the run is being shrunk. Neither its client
 * nor its checker may depend on them all.
 */
export interface Workload {
  readonly name: string
  readonly summary: string
  readonly system?: SystemHosts
  /** Clients per node if `--clients` is not given (default: 1). */
  readonly clientsPerNode?: number
  /** The functions that change nothing. If one gets no reply, it completes as `fail`. */
  readonly readOnly: readonly string[]
  /** False if a correct cluster can do without any message between its nodes (default: true). */
  needsMessages?(settings: WorkloadSettings): boolean
  /** How long a client waits for a reply (default: 5 s). */
  timeoutMicros?(settings: WorkloadSettings): Micros
  /** A request that a node gets after `init`, also after a restart. It must be answered with `TYPE_ok`. */
  setUp?(settings: WorkloadSettings): JsonObject
  /**
   * Makes a function that draws the next invocation for a client.
   * @throws RangeError for settings that do not fit, with the name of the flag
   */
  generator(settings: WorkloadSettings, random: Random): (client: number) => Invocation
  /**
   * What every client does at the end, once all faults are over and the nodes have had time to recover.
   * @param history all that has happened so far
   */
  finalInvocations?(history: readonly HistoryEvent[]): readonly Invocation[]
  /** Whether the final invocations need no further attempt. Without it, they are made once, after a fixed time. */
  hasSettled?(history: readonly HistoryEvent[], settings: WorkloadSettings): boolean
  /**
   * For a workload without final invocations. Once the faults are over, one of these must succeed. None may depend on
   * an earlier operation.
   */
  probes?(history: readonly HistoryEvent[]): () => Invocation
  /** What one client then reads, to find writes that were lost. */
  readBack?(history: readonly HistoryEvent[]): readonly Invocation[]
  /** Whether every type of request that the generator draws must work again after the faults. */
  readonly checksEachType?: boolean
  /** The keys that an operation touches. Shrinking first drops the requests for other keys. */
  keysOf?(invocation: Invocation): readonly Json[]
  /** Makes the client of a new process. */
  client(settings: WorkloadSettings): Client
  check(history: readonly HistoryEvent[], settings: WorkloadSettings): WorkloadResult
  /**
   * @internal The fewest operations that violate a property, if the workload can do better than the property's
   * `events`. The `call` of each is the index of its invocation.
   * @param clientOf the name of an invocation's client
   */
  evidenceOf?(
    property: string,
    history: readonly HistoryEvent[],
    settings: WorkloadSettings,
    clientOf: (invocation: HistoryEvent) => string,
  ): OperationEvidence<{ readonly call: number }> | undefined
  /** The names of the properties whose details are a user's own text. */
  readonly userProperties?: readonly string[]
}

/** A service, such as `lin-kv`. It returns the body of its reply, without `in_reply_to`. */
export type Service = (sender: string, request: JsonObject) => JsonObject
