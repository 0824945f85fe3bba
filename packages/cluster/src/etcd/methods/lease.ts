import {
  calls,
  leaseGrantRequest,
  leaseGrantResponse,
  leaseRevokeRequest,
} from '@quorate/state-machines/etcd'
import {
  empty,
  headerOnly,
  leaseKeepAliveRequest,
  leaseKeepAliveResponse,
  leaseLeasesResponse,
  leaseTimeToLiveRequest,
  leaseTimeToLiveResponse,
} from '../../wire/etcd-api.ts'
import type { Backend } from '../backend.ts'
import { type Handlers, streaming, unary } from '../handler.ts'
import { type Lessor, randomId } from '../lessor.ts'

/** The minimum TTL, long enough for a lease to survive a leader election. */
const minSeconds = 2

export function leaseHandlers(backend: Backend, lessor: Lessor): Handlers {
  const { store, scheduler } = backend
  const grant = unary('users', leaseGrantRequest, leaseGrantResponse, ({ ID, TTL }, call) => {
    const granted = { ID: ID || randomId(), TTL: Math.max(TTL, minSeconds) }
    return backend.write(call, calls.leaseGrant, leaseGrantRequest.encode(granted))
  })
  const revoke = unary('users', leaseRevokeRequest, headerOnly, (_, call, request) =>
    backend.write(call, calls.leaseRevoke, request),
  )
  const keepAlive = streaming(
    'users',
    leaseKeepAliveRequest,
    leaseKeepAliveResponse,
    (stream, call) => {
      // Keep-alives run concurrently, and are answered in order.
      let answered: Promise<unknown> = Promise.resolve()
      return {
        message: (request) => {
          const { ID } = leaseKeepAliveRequest.decode(request)
          store.rightsOf(call.user()).demandLease('write', ID)
          answered = Promise.all([lessor.renew(ID), answered]).then(([seconds]) =>
            stream.send(
              leaseKeepAliveResponse.encode({ header: backend.header(), ID, TTL: seconds }),
            ),
          )
          return answered
        },
        halfClosed: () => stream.end(),
      }
    },
  )
  const timeToLive = unary(
    'users',
    leaseTimeToLiveRequest,
    leaseTimeToLiveResponse,
    async ({ ID, keys }, call) => {
      const seconds = await lessor.leftSeconds(ID)
      backend.guard.demandNoDifference()
      return await scheduler.run(call.caller.connection, 'reads', () => {
        const lease = seconds < 0 ? undefined : store.leases.get(ID)
        if (keys) store.rightsOf(call.user()).demandLease('read', ID)
        const life = lease ? { TTL: seconds, grantedTTL: lease.ttlSeconds } : { TTL: -1 }
        const attached = keys && lease ? [...lease.keys].sort() : []
        return leaseTimeToLiveResponse.encode({
          header: backend.header(),
          ID,
          ...life,
          keys: attached,
        })
      })
    },
  )
  const list = unary('users', empty, leaseLeasesResponse, (_, call) =>
    backend.read(call, () => {
      backend.guard.demandNoDifference()
      const leases = store.leases.ids().map((id) => ({ ID: id }))
      const rights = store.rightsOf(call.user())
      for (const { ID } of leases) rights.demandLease('read', ID)
      return leaseLeasesResponse.encode({ header: backend.header(), leases })
    }),
  )
  return {
    '/etcdserverpb.Lease/LeaseGrant': grant,
    '/etcdserverpb.Lease/LeaseRevoke': revoke,
    '/etcdserverpb.Lease/LeaseKeepAlive': keepAlive,
    '/etcdserverpb.Lease/LeaseTimeToLive': timeToLive,
    '/etcdserverpb.Lease/LeaseLeases': list,
  }
}
