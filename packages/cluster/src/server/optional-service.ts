import type { EtcdService } from '../etcd/etcd-service.ts'
import { CallError, codes, type Method } from '../wire/method.ts'

/** The etcd service, or an error message that says why this node has none. */
export type OptionalService = EtcdService | string

/** @throws CallError */
export function requireService(service: OptionalService): EtcdService {
  if (typeof service === 'string') throw new CallError(codes.failedPrecondition, service)
  return service
}

/** @throws CallError */
export function methodAt(service: OptionalService, path: string): Method {
  const method = requireService(service).methods.get(path)
  if (method === undefined)
    throw new CallError(codes.unimplemented, `unknown method ${path.slice(0, 100)}`)
  return method
}
