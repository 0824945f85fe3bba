import { putRequest } from '@quorate/state-machines/etcd'
import { expect, test } from 'vitest'
import { eventually } from './eventually.ts'
import { base64, http, post } from './http-client.ts'
import { type protocols, startService } from './service-cluster.ts'

export function testRollingRestart(protocol: (typeof protocols)[number]): void {
  test(`on ${protocol}, a rolling restart fails no write, and applies none twice`, async () => {
    const cluster = await startService({ protocol, nodes: 3 })
    let written = 0
    let isOver = false
    // Each writer switches to the next node when it is directed to, and never retries a request.
    const write = async (first: number) => {
      for (let node = first; !isOver; node += 1) {
        const client = cluster.grpc(node)
        const { session } = client
        await new Promise((resolve) => session.on('remoteSettings', resolve).on('close', resolve))
        while (!(isOver || session.closed || session.destroyed)) {
          await client.call('/etcdserverpb.KV/Put', putRequest.encode({ key: 'a' })).then(
            () => {
              written += 1
            },
            // The client's own HTTP/2 refuses a request that it has not sent yet when GOAWAY comes.
            (error: Error) => expect(error.message).toBe('never sent'),
          )
        }
      }
    }
    const restart = async () => {
      const leader = await cluster.leader()
      for (const node of [0, 1, 2].map((step) => (leader + step) % 3)) {
        const before = written
        await eventually(() => expect(written).toBeGreaterThan(before + 20))
        await cluster.stop(node)
        await cluster.start(node)
        await eventually(async () =>
          expect((await http('GET', `${cluster.urlOf(node)}/readyz`)).status).toBe(200),
        )
      }
      isOver = true
    }
    await Promise.all([restart(), ...[0, 1, 2, 3, 4, 5].map(write)])
    expect((await post(cluster.url, 'kv/range', { key: base64('a') })).kvs[0].version).toBe(
      String(written),
    )
  })
}
