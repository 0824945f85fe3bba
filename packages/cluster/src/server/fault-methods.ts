import type { EtcdService } from '../etcd/etcd-service.ts'
import type { ProcessHost } from '../host/process-host.ts'
import type { Transport } from '../network/transport.ts'
import { faultMethodPaths, faultRequest, type LinkAction } from '../wire/fault-messages.ts'
import { CallError, codes, type Methods } from '../wire/method.ts'
import { unary } from './status-only.ts'

/**
 * The methods that `--allow-faults` adds. They do not check who calls them, so a node refuses them while authentication
 * is enabled.
 */
export function faultMethods(
  host: ProcessHost,
  transport: Transport,
  etcd: EtcdService | undefined,
): Methods {
  const method = (action: LinkAction) =>
    unary(async (request) => {
      if (etcd?.demandsAuthentication)
        throw new CallError(
          codes.permissionDenied,
          'a node accepts no faults while authentication is enabled',
        )
      const { peer } = faultRequest.decode(request)
      if (!host.peers.includes(peer))
        throw new CallError(codes.invalidArgument, `node ${peer} is not a peer`)
      transport[action](peer)
      return new Uint8Array()
    })
  return new Map([
    [faultMethodPaths.cut, method('cut')],
    [faultMethodPaths.heal, method('heal')],
  ])
}
