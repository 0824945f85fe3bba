import type { EtcdService } from '../etcd/etcd-service.ts'
import { CallError, codes, type Method, type Methods } from '../wire/method.ts'

/** The etcd service, or an error message that says why this node has none. */
export type OptionalService = EtcdService | string

/** What a node's HTTP server needs for `/status` and `/metrics`, whether or not the node has the etcd service. */
export interface NodeApi {
  readonly methods: Methods
  readonly http: {
    readonly allowedHosts: readonly string[]
    /** The flag that sets `allowedHosts`, for messages (default: `--allowed-hosts`). */
    readonly allowedHostsFlag?: string
    /** The end of the message for an unknown path. */
    readonly notFoundHint?: string
  }
  metrics(): string
}

/** @throws CallError */
export function requireService(service: OptionalService): EtcdService {
  if (typeof service === 'string') throw new CallError(codes.failedPrecondition, service)
  return service
}

/** @throws CallError */
export function methodAt(service: OptionalService | NodeApi, path: string): Method {
  const method = (typeof service === 'string' ? requireService(service) : service).methods.get(path)
  if (method === undefined)
    throw new CallError(codes.unimplemented, `unknown method ${path.slice(0, 100)}`)
  return method
}
