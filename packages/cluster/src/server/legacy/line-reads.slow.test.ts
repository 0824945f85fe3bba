import { expect, test, vi } from 'vitest'
import { ClusterClient } from '../../client/legacy/cluster-client.ts'
import { rawClient, startSingleNode } from '../../testing/single-node.ts'

test('large reads are evaluated only as fast as their client reads them, and none is lost', async () => {
  const { node, options } = await startSingleNode(1)
  const client = new ClusterClient({
    addresses: [{ host: '127.0.0.1', port: options.clientPort }],
    timeoutMs: 60_000,
  })
  await client.put('large', 'x'.repeat(1 << 20))
  const query = vi.spyOn(node.host.application, 'query')
  const worked = () => query.mock.results.filter(({ value }) => value.length > 1 << 20).length
  const { socket, answers } = rawClient(options.clientPort)
  socket.pause()
  socket.end(Array.from({ length: 48 }, (_, i) => `@9:${i + 1} get large\n`).join(''))
  while (worked() === 0) await client.get('other')
  for (let i = 0; i < 50; i += 1) await client.get('other')
  // The kernel's buffers absorb a few responses.
  expect(worked()).toBeLessThan(24)
  await new Promise((resolve) => socket.resume().on('close', resolve))
  expect(answers().match(/^@9:\d+ ok x/gm)).toHaveLength(48)
  client.close()
})
