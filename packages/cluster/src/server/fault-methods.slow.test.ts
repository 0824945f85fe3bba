import { expect, test } from 'vitest'
import { http, post } from '../etcd/testing/http-client.ts'
import { startService } from '../etcd/testing/service-cluster.ts'
import { linkTo } from '../testing/library-clients.ts'
import { faultMethodPaths, faultRequest } from '../wire/fault-messages.ts'
import { codes } from '../wire/method.ts'

const timeoutMs = 90_000
const paths = Object.values(faultMethodPaths)
const peer = (node: number) => faultRequest.encode({ peer: node })
const startWithFaults = () => startService({ nodes: 2, flags: ['--allow-faults'] })

test('a node without --allow-faults has no methods for faults', async () => {
  const link = await linkTo((await startService({ nodes: 2 })).port)
  for (const path of paths)
    await expect(link.call(path, peer(1), timeoutMs)).rejects.toMatchObject({
      code: codes.unimplemented,
    })
})

test('a fault must name a peer of the node', async () => {
  const link = await linkTo((await startWithFaults()).port)
  for (const path of paths)
    for (const node of [0, 2])
      await expect(link.call(path, peer(node), timeoutMs)).rejects.toThrow(
        `node ${node} is not a peer`,
      )
})

test('faults cannot be injected over gRPC or HTTP', async () => {
  const { url, grpc } = await startWithFaults()
  for (const path of paths) {
    await expect(grpc().call(path, peer(1))).rejects.toMatchObject({ code: codes.unimplemented })
    expect((await http('POST', url + path, '{"peer":1}')).status).toBe(404)
  }
})

test('once authentication is enabled, faults are refused even on an open connection', async () => {
  const { url, port } = await startWithFaults()
  const link = await linkTo(port)
  await link.call(faultMethodPaths.heal, peer(1), timeoutMs)
  await post(url, 'auth/user/add', { name: 'root', password: 'throwaway' })
  await post(url, 'auth/user/grant', { user: 'root', role: 'root' })
  await post(url, 'auth/enable')
  for (const path of paths)
    await expect(link.call(path, peer(1), timeoutMs)).rejects.toThrow('authentication is enabled')
})
