import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Regtest } from '../regtest.ts'

let regtest: Regtest
beforeAll(async () => {
  regtest = await Regtest.start({ seed: 1, user: 'alice', password: 'secret' })
})
afterAll(async () => await regtest.stop())

/** Sends a request to the node with this `Host`, which `fetch` cannot set. */
async function statusOf(host: string, path: string, body?: string, auth?: string) {
  const method = body === undefined ? 'GET' : 'POST'
  const sent = request(regtest.url + path, { method, headers: { host }, auth, agent: false })
  const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage]
  return response.resume().statusCode
}

const pages = ['/', '/api/blocks/tip/height', '/rest/chaininfo.json', '/1/b/best/height']

test.for([
  'other.test',
  'other.test.:18443',
  'localhost.other.test',
  '127.0.0.1.other.test',
  'other.notlocal',
])('a request for %s can neither read nor mine without the password', async (host) => {
  for (const path of pages) expect(await statusOf(host, path), path).toBe(403)
  expect(await statusOf(host, '/1/r/generate', '')).toBe(403)
  expect(regtest.height).toBe(0)
})

test.for([
  'localhost:18443',
  '127.0.0.1',
  '[::1]:18443',
  'bitcoind:18443',
  'Host.Docker.Internal:18443',
  'bitcoind.default.svc.cluster.local',
])('a request for %s is served', async (host) => {
  for (const path of pages) expect(await statusOf(host, path), path).toBe(200)
})

test('JSON-RPC is served under any name, but only with the password', async () => {
  const call = JSON.stringify({ id: 1, method: 'getblockcount' })
  expect(await statusOf('other.test', '/', call, 'alice:secret')).toBe(200)
  expect(await statusOf('other.test', '/', call)).toBe(401)
})
