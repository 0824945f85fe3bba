/**
 * Describes a system of ordinary Node.js programs for `quorate test`. Each client's process loads this, so it
 * imports nothing but types.
 * @module quorate/system
 */
import type { Random } from '../../base/random.ts'
import type { Literals, Unchecked } from '../../model/specification.ts'
import type { TestSettings } from '../harness/settings.ts'
import type { WorkloadOperation, WorkloadViolation } from '../protocol/user-operations.ts'

/** A machine with one process. */
export interface Host {
  /** Its name in reports, in faults and in DNS: `n0`, `n1` and so on, in the order of the roles, and then the clients. */
  readonly name: string
  /** `client` for the host of a client. */
  readonly role: string
  /** Its number among the hosts of its role, from 0. */
  readonly index: number
  /** A port that no other host is given. A program may listen on any other too. */
  readonly port: number
}

/** A host, and the others that it may want to reach. */
export interface HostContext extends Host {
  /** The other hosts of its role. */
  readonly peers: readonly Host[]
  /** All hosts but those of the clients. */
  readonly servers: readonly Host[]
  /** A host of the first role, in turn, so that clients spread over them. For a server, this is the host itself. */
  readonly server: Host
}

/** A kind of server. It needs `command` or `start`, unless the clients run in it. */
export interface Role {
  /** The number of its hosts (default: 1). */
  readonly count?: number
  /** What would follow `node` on a command line: a script, relative to the system's file, and its arguments. */
  command?(host: HostContext): readonly (string | number)[]
  /** Variables that are added to the environment. */
  env?(host: HostContext): { readonly [name: string]: string | number }
  /** Runs in the host's process at each start, in place of a script. */
  start?(host: HostContext): unknown
}

/** A function for each type of request. It gets the request, and returns the reply as JSON data. */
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

/** The default export of the file that `quorate test FILE` runs. */
export interface System<Client extends SystemClient = SystemClient, State = Unchecked> {
  readonly roles: { readonly [name: string]: Role }
  /** The number of clients, each on a host of its own (default: 3), or the role in whose processes they run. */
  readonly clients?: number | string
  /** Runs in a client's process, once the servers listen. If a function of the client throws, its outcome is unknown. */
  client(host: HostContext): Client | Promise<Client>
  /** Returns a function that draws the next request. Any request may be skipped, so none may rely on another. */
  requests(random: Random): () => NoInfer<RequestOf<Client>> | Literals
  /** The types of request that change nothing. One that throws or times out is then known to have had no effect. */
  readonly readOnly?: readonly NoInfer<keyof Client>[]
  /** What every client sends after the faults. They are retried until they succeed and the properties hold. */
  readonly finalRequests?: readonly NoInfer<RequestOf<Client>>[]
  /** How the system behaves if one client uses it at a time. Replies must be linearizable with respect to it. */
  readonly model?: {
    /** Plain data, which may include arrays, sets, maps and bytes. */
    readonly initial: State
    /** Returns the next state and the reply, or undefined if the request has to wait. It may change `state`. */
    step(
      state: State,
      request: NoInfer<RequestOf<Client>>,
      client: number,
    ): readonly [NoInfer<State>, unknown] | undefined
    /** The key that a request uses. Each key has a state of its own, which makes long histories faster to check. */
    partition?(request: NoInfer<RequestOf<Client>>): unknown
  }
  /** Whether all clients must get the same replies to `finalRequests`. */
  readonly converges?: boolean
  /** By name. Each gets the operations in the order of their starts, and returns undefined if the property holds. */
  readonly properties?: {
    readonly [name: string]: (
      operations: readonly WorkloadOperation<NoInfer<RequestOf<Client>>, Unchecked>[],
    ) => WorkloadViolation<WorkloadOperation<unknown, unknown>> | undefined
  }
  /** The faults that it must tolerate (default: `partition`, `kill`, `pause` and `power-loss`). */
  readonly nemeses?: TestSettings['nemeses']
  /** How long a client waits for a reply (default: 5,000). */
  readonly timeoutMs?: number
}

/** Returns its argument. TypeScript then checks the requests and the model against the client. */
export function defineSystem<Client extends SystemClient, State>(
  system: System<Client, State>,
): System<Client, State> {
  return system
}

/** A client throws this if its request certainly had no effect, as when the connection was refused. */
export class DefiniteFailure extends Error {
  override readonly name = 'DefiniteFailure'
}
