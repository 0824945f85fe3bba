// Three clients increment a counter under etcd3's lock. With FENCED=1, etcd refuses the write of a former holder.
import { Etcd3, EtcdLockFailedError, type Lock } from 'etcd3'
import { acquired, defineSystem } from 'quorate/system'

const leaseSeconds = Number(process.env.LEASE_SECONDS ?? 5)

export default defineSystem({
  roles: { etcd: { service: 'etcd', count: Number(process.env.MEMBERS ?? 1) } },
  lock: { leaseMs: 1_000 * leaseSeconds, eventuallyAcquired: true },

  client({ servers }) {
    const etcd = new Etcd3({
      hosts: servers.map(({ port }) => `127.0.0.1:${port}`),
      // Without a deadline, grpc-js waits for ever if etcd loses its power during the handshake.
      defaultCallOptions: ({ method }) =>
        method === 'leaseGrant' ? { deadline: Date.now() + 3_000 } : {},
    })

    async function work(lock: Lock) {
      const holder = acquired()
      const put = etcd.put('counter').value(((await etcd.get('counter').number()) ?? 0) + 1)
      if (!process.env.FENCED) return holder.act(() => put.exec().then(() => true))
      const fenced = etcd.if('lock', 'Lease', '==', (await lock.leaseId()) ?? 0).then(put)
      return holder.act(async () => (await fenced.commit()).succeeded)
    }

    function increment() {
      const lock = etcd.lock('lock').ttl(leaseSeconds)
      return lock
        .do(() => work(lock))
        .catch((error) => (error instanceof EtcdLockFailedError ? 'busy' : Promise.reject(error)))
    }
    return { increment }
  },
  requests: () => () => ({ type: 'increment' }),
  finalRequests: [{ type: 'increment' }],
})
