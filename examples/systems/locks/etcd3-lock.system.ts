// Three clients increment a counter under etcd3's lock. With FENCED=1, etcd refuses the write of a former holder.
import { Etcd3, EtcdLockFailedError } from 'etcd3'
import { acquired, defineSystem } from 'quorate/system'

const leaseSeconds = Number(process.env.LEASE_SECONDS ?? 5)

export default defineSystem({
  roles: { etcd: { service: 'etcd', count: Number(process.env.MEMBERS ?? 1) } },
  lock: { leaseMs: 1_000 * leaseSeconds, eventuallyAcquired: true },

  client({ servers }) {
    const etcd = new Etcd3({ hosts: servers.map(({ port }) => `127.0.0.1:${port}`) })

    async function write(value: number, leaseId: string | null): Promise<boolean> {
      const put = etcd.put('counter').value(value)
      if (!process.env.FENCED) return Boolean(await put.exec())
      return (
        await etcd
          .if('lock', 'Lease', '==', leaseId ?? 0)
          .then(put)
          .commit()
      ).succeeded
    }

    async function increment() {
      const lock = etcd.lock('lock').ttl(leaseSeconds)
      const work = async () => {
        const holder = acquired()
        const value = ((await etcd.get('counter').number()) ?? 0) + 1
        const leaseId = await lock.leaseId()
        return holder.act(() => write(value, leaseId))
      }
      return lock
        .do(work)
        .catch((error) => (error instanceof EtcdLockFailedError ? 'busy' : Promise.reject(error)))
    }
    return { increment }
  },
  requests: () => () => ({ type: 'increment' }),
  finalRequests: [{ type: 'increment' }],
})
