import { ServerResponse } from 'node:http'
import { connect } from 'node:net'
import { text as readText } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { eventually } from '../../etcd/testing/eventually.ts'
import { base64, follow, http, type Json } from '../../etcd/testing/http-client.ts'
import { startService } from '../../etcd/testing/service-cluster.ts'

/** Sends a request on a raw socket, since an HTTP client hides the chunks. @returns the whole chunks so far */
function chunksOf(port: number, request: string, body = ''): () => string[] {
  const socket = connect(port, '127.0.0.1').setEncoding('latin1')
  onTestFinished(() => void socket.destroy())
  socket.write(
    `${request} HTTP/1.1\r\nhost: localhost\r\ncontent-length: ${body.length}\r\n\r\n${body}`,
  )
  let text = ''
  socket.on('data', (piece) => {
    text += piece
  })
  // No chunk of these routes contains a carriage return, so lengths and contents alternate.
  return () =>
    text
      .slice(text.indexOf('\r\n\r\n') + 4)
      .split('\r\n')
      .slice(0, -1)
      .filter((line, index) => index % 2 === 1 && line !== '')
}

const results = (chunks: string[]): Json[] => chunks.map((chunk) => JSON.parse(chunk).result)

test('each HTTP chunk of a stream has one whole message, however small or large', async () => {
  const { url, port } = await startService()
  for (const value of ['small', 'x'.repeat(600_000), 'y'.repeat(600_000)])
    await http('PUT', `${url}/kv/a`, value)
  const create = JSON.stringify({ create_request: { key: base64('a'), start_revision: 2 } })
  const watch = chunksOf(port, 'POST /v3/watch', create + create)
  const keepAlive = chunksOf(port, 'POST /v3/lease/keepalive', '{"ID":1}{"ID":2}{"ID":3}')
  const snapshot = chunksOf(port, 'POST /v3/maintenance/snapshot')
  const events = chunksOf(port, 'GET /kv/a?watch&from=2')
  await eventually(() => {
    expect(results(watch()).flatMap((result) => result.events ?? [])).toHaveLength(6)
    expect(results(keepAlive()).map(({ ID }) => ID)).toEqual(['1', '2', '3'])
    expect(
      results(snapshot()).reduce((sum, { blob }) => sum + atob(blob).length, 0),
    ).toBeGreaterThan(1_200_000)
    expect(events().map((chunk) => chunk.match(/^id: .*/gm))).toEqual(
      [1, 2, 3, 4].map((id) => [`id: ${id}`]),
    )
  })
})

test('a large message is one HTTP chunk, but is never in memory as a whole text', async () => {
  const { url, port, service } = await startService()
  const { store } = service()
  await eventually(() => expect(store.isUpgraded).toBe(true))
  // These keys get the revision of the next put.
  for (let key = 0; key < 30; key += 1) store.write(`k${key}`, 'x'.repeat(100_000))
  await http('PUT', `${url}/kv/other`, 'value')
  const write = vi.spyOn(ServerResponse.prototype, 'write')
  onTestFinished(() => write.mockRestore())
  const request = {
    create_request: { key: base64('k'), range_end: base64('l'), start_revision: 2 },
  }
  const watch = chunksOf(port, 'POST /v3/watch', JSON.stringify(request))
  await eventually(() => expect(results(watch())[1].events).toHaveLength(30))
  expect(Math.max(...write.mock.calls.map(([text]) => text.length))).toBeLessThan(1_000_000)
})

test('the size of a chunk counts bytes, not characters', async () => {
  const { url } = await startService()
  await http('PUT', `${url}/kv/a`, 'é€')
  await http('PUT', `${url}/kv/a`, '€'.repeat(400_000))
  await http('PUT', `${url}/kv/a`, 'last')
  const text = await follow(`${url}/kv/a?watch&from=2`)
  await eventually(() => expect(text()).toMatch(/"é€".*"€{400000}".*"last"/s))
})

test('a client of HTTP/1.0 gets a stream without chunks', async () => {
  const socket = connect((await startService()).port, '127.0.0.1')
  socket.write(
    'POST /v3/lease/keepalive HTTP/1.0\r\nhost: localhost\r\ncontent-length: 8\r\n\r\n{"ID":1}',
  )
  const [, body = ''] = (await readText(socket)).split('\r\n\r\n')
  expect(JSON.parse(body).result.ID).toBe('1')
})
