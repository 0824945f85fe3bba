/**
 * Describes a system of ordinary Node.js programs for `quorate test`. Every client process has to load this module, so
 * the module imports almost nothing, which keeps it quick to load.
 * @module quorate/system
 */
import type { Random } from '@quorate/primitives/random'
import type { Literals, Unchecked } from '@quorate/protocol-api/contract/specification'
import type { FaultKind } from '../harness/settings.ts'
import type { WorkloadOperation, WorkloadViolation } from '../messages/user-operations.ts'

export { acquired, elected, type FencingToken, type Holder, type Leader } from './holders.ts'

/** A machine with one process. */
export interface Host {
  /**
   * The host's name in reports, in faults and in DNS. The servers are named `n0`, `n1` and so on, in the order of their
   * roles. The clients come after the servers.
   */
  readonly name: string
  /** The name of the host's role. The host of a client has the role `client`. */
  readonly role: string
  /** The host's number among the hosts with the same role, from 0. */
  readonly index: number
  /**
   * A port that is assigned to this host only. A program may also listen on any other port. A ready role serves its
   * clients on this port.
   */
  readonly port: number
}

/** A host, together with the other hosts that it might connect to. */
export interface HostContext extends Host {
  /** The other hosts with the same role. */
  readonly peers: readonly Host[]
  /** All hosts except the hosts of clients. */
  readonly servers: readonly Host[]
  /**
   * The server that a client should talk to. Clients are assigned to the hosts of the first role in round-robin order,
   * so that they are spread evenly. On the host of a server, this field is the host itself.
   */
  readonly server: Host
}

/** A kind of server. A role needs `command`, `start` or `service`, unless the clients run in the role's processes. */
export interface Role {
  /** The number of hosts with this role (default: 1). */
  readonly count?: number
  /**
   * Returns the arguments for the `node` executable: the path of a script, followed by the script's arguments. The path
   * is relative to the file that describes the system.
   */
  command?(host: HostContext): readonly (string | number)[]
  /** Variables that are added to the environment. */
  env?(host: HostContext): { readonly [name: string]: string | number }
  /**
   * Files and folders of your project that the program reads by relative paths, such as `config`. Each host has them in
   * its working directory, and may not change them. The paths are relative to the file that describes the system.
   */
  readonly files?: readonly string[]
  /**
   * An alternative to `command`. This function runs in the host's process each time the process starts. The test
   * waits for its promise for up to 10 s, so it may be a worker's main loop.
   */
  start?(host: HostContext): unknown
  /**
   * Makes this a ready role, which Quorate knows how to start. `etcd` is Quorate's own store, which serves etcd's API.
   * `redis` is the `redis-server` or `valkey-server` on your `PATH`, and `postgres` is your installed PostgreSQL.
   */
  readonly service?: 'etcd' | 'redis' | 'postgres'
  /**
   * For the service `redis`: directives of `redis.conf`, such as `{ appendonly: 'yes', appendfsync: 'always' }`. Without
   * any, Redis restarts from an old snapshot, or empty. For `postgres`: parameters of `postgresql.conf`.
   */
  readonly config?: { readonly [directive: string]: string | number }
  /**
   * For the service `postgres`: sets up the database, once for all runs. Give SQL files or folders of them, relative to
   * the file that describes the system. Or give a function, which connects in the same way as your service.
   */
  readonly schema?: string | readonly string[] | ((host: HostContext) => unknown)
  /**
   * With `recover`, which is the default, any number of these hosts may crash and restart. With `stop`, at most
   * `maxFaulty` of them crash, and they never restart. With `never`, no kill, power loss or shutdown strikes them.
   */
  readonly crashes?: 'recover' | 'stop' | 'never'
  /** How many of these hosts may stay down after the faults (default: 0). It may be a function of the count. */
  readonly maxFaulty?: number | ((count: number) => number)
  /**
   * Whether a supervisor restarts the process when it exits (default: `no`, so an exit is a violation). With
   * `on-failure`, it does so unless the exit code is 0.
   */
  readonly restart?: 'always' | 'on-failure' | 'no'
  /** How long a process may take to exit after SIGTERM, before it is killed (default: 30,000). */
  readonly gracePeriodMs?: number
  /**
   * The longest time for which a search keeps these hosts down, paused or cut off (default: 150,000). Give it if the code
   * that calls this role is meant to give up after some time.
   */
  readonly maxOutageMs?: number
}

/**
 * A client has one function for each type of request. The function gets the request, and returns the reply as JSON
 * data.
 */
export interface SystemClient {
  readonly [type: string]: (request: Unchecked) => unknown
}

type FieldsOf<Parameter> = unknown extends Parameter
  ? { readonly [field: string]: Unchecked }
  : Parameter extends object
    ? Parameter
    : unknown

/** The requests that a client takes. */
export type RequestOf<Client extends SystemClient> = {
  [Type in keyof Client]: { readonly type: Type } & FieldsOf<Parameters<Client[Type]>[0]>
}[keyof Client]

/** What the file that `quorate test FILE` runs gives to `defineSystem`, or exports by default. */
export interface SystemDefinition<Client extends SystemClient = SystemClient, State = Unchecked> {
  readonly roles: { readonly [name: string]: Role }
  /**
   * The number of clients (default: 3). Each client runs on a host of its own. If you give the name of a role instead
   * of a number, the clients run in the processes of that role.
   */
  readonly clients?: number | string
  /**
   * Creates a client. This function runs in the client's process, once the servers are listening. If one of the
   * client's functions throws, the outcome of that request counts as unknown. A system with a `lock` or an `election`
   * may leave out `client` and `requests`, if its programs work by themselves.
   */
  client?(host: HostContext): Client | Promise<Client>
  /**
   * Returns a function that draws the next request. The test may skip any request, so a request must not rely on an
   * earlier request.
   */
  requests?(random: Random): () => NoInfer<RequestOf<Client>> | Literals
  /**
   * The types of request that change nothing. If such a request throws or times out, it is known to have had no effect.
   */
  readonly readOnly?: readonly NoInfer<keyof Client>[]
  /**
   * The requests that every client sends after the faults have ended. They are retried until they succeed and the
   * properties hold.
   */
  readonly finalRequests?: readonly NoInfer<RequestOf<Client>>[]
  /**
   * A sequential model: how the system behaves if only one client uses it at a time. Replies must be linearizable with
   * respect to this model.
   */
  readonly model?: {
    /** The initial state. It is plain data, which may include arrays, sets, maps and bytes. */
    readonly initial: State
    /**
     * Returns the next state and the reply, or undefined if the request has to wait. The function may change `state`.
     */
    step(
      state: State,
      request: NoInfer<RequestOf<Client>>,
      client: number,
    ): readonly [NoInfer<State>, unknown] | undefined
    /**
     * Returns the key that a request uses. Each key has a state of its own, which makes long histories faster to check.
     */
    partition?(request: NoInfer<RequestOf<Client>>): unknown
  }
  /** Whether all clients must get the same replies to `finalRequests`. */
  readonly converges?: boolean
  /**
   * The properties to check, by name. Each property is a function that gets the operations in the order in which they
   * started. It returns undefined if the property holds.
   */
  readonly properties?: {
    readonly [name: string]: (
      operations: readonly WorkloadOperation<NoInfer<RequestOf<Client>>, Unchecked>[],
    ) => WorkloadViolation<WorkloadOperation<unknown, unknown>> | undefined
  }
  /**
   * Requires that a lock has one holder at a time. Your code reports its holders with `acquired`. A search then aims
   * faults at the holder, for longer than the lease.
   */
  readonly lock?: {
    /** The longest time for which the lock stays with a holder that does nothing. */
    readonly leaseMs: number
    /** Whether some host must acquire the lock after the faults, by itself or in one of `finalRequests`. */
    readonly eventuallyAcquired?: boolean
    /**
     * Says that the resource cannot refuse a former holder, as with an email. The test then accepts the action of a
     * holder that a fault has stalled past its lease, and looks for other bugs.
     */
    readonly unfenced?: boolean
  }
  /**
   * Requires that a replaced leader steps down, that eventually there is one leader, and that one leader acts at a time.
   * Your code reports its leaders with `elected`.
   */
  readonly election?: {
    /** The longest time for which a leader that does nothing is not replaced. */
    readonly leaseMs: number
  }
  /**
   * The faults that the system must tolerate (default: `partition`, `kill`, `pause`, `power-loss`, `reset` and
   * `shutdown`). To spare a role, set its `crashes`.
   */
  readonly faults?: readonly (FaultKind | 'crash')[]
  /**
   * How long a client waits for a reply before it goes on (default: 5,000). A later reply still completes its
   * operation.
   */
  readonly timeoutMs?: number
  /**
   * How long the system may take to settle after the faults, if that is more than two minutes. Some seeds wait at least
   * this long, and then repeat `finalRequests`. If your data is meant to expire, give 0, which turns that wait off.
   */
  readonly settleMs?: number
}

/** A system that has clients. */
export interface System<Client extends SystemClient = SystemClient, State = Unchecked>
  extends SystemDefinition<Client, State> {
  client(host: HostContext): Client | Promise<Client>
  requests(random: Random): () => NoInfer<RequestOf<Client>> | Literals
}

/** Returns its argument unchanged. Calling it lets TypeScript check the requests and the model against the client. */
export function defineSystem<Client extends SystemClient, State>(
  system: SystemDefinition<Client, State>,
): System<Client, State> {
  return system as System<Client, State>
}

/**
 * A client throws this error if its request certainly had no effect, for example because the connection was refused.
 */
export class DefiniteFailure extends Error {
  override readonly name = 'DefiniteFailure'
}
