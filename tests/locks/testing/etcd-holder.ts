// A worker that takes etcd3's lock, and writes its name to the resource that the lock protects.
import { Etcd3, EtcdLeaseInvalidError, EtcdLockFailedError, type Lock } from 'etcd3'
import { serveCommands } from './serve-commands.ts'

const [name, port] = process.argv.slice(2) as [string, string]
const client = new Etcd3({ hosts: `127.0.0.1:${port}` })
let lock: Lock | undefined

const commands = {
  /** Returns the fencing token, which is the revision that created the lock's key. Returns 0 if it did not get the lock. */
  async acquire(ttlSeconds: number): Promise<number> {
    try {
      lock = await client.lock('lock').ttl(ttlSeconds).acquire()
      const [key] = (await client.get('lock').exec()).kvs
      // The lease can expire before the read, and the key can then belong to another holder.
      return key?.lease === (await lock.leaseId()) ? Number(key.create_revision) : 0
    } catch (error) {
      if (error instanceof EtcdLockFailedError || error instanceof EtcdLeaseInvalidError) return 0
      throw error
    }
  },
  release: () => lock?.release(),
  async write(): Promise<void> {
    await client.put('resource').value(name)
  },
  async writeFenced(token: number): Promise<boolean> {
    const put = client.put('resource').value(name)
    return (await client.if('lock', 'Create', '==', token).then(put).commit()).succeeded
  },
}
export type EtcdHolderCommands = typeof commands
serveCommands(commands)
