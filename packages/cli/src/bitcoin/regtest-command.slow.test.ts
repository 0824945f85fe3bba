import { once } from 'node:events'
import { createServer } from 'node:net'
import type { Readable } from 'node:stream'
import { afterEach, expect, test } from 'vitest'
import { quorate, type Running, start } from '../testing/command.ts'

const running: Running[] = []
afterEach(() => {
  for (const node of running.splice(0)) node.process.kill('SIGKILL')
})

/** Starts a node, and reads the addresses that it prints. */
async function startNode(...words: string[]) {
  const node = start(['bitcoin', '--port', '0', ...words])
  running.push(node)
  const [text] = await once(node.process.stdout as Readable, 'data')
  const lines = String(text).trim().split('\n')
  const addresses = Object.fromEntries(lines.map((line) => line.split(/\s{2,}/)))
  return { node, addresses: addresses as { readonly [name: string]: string } }
}

async function call(url: string, user: string, method: string): Promise<unknown> {
  const authorization = `Basic ${Buffer.from(user).toString('base64')}`
  const body = JSON.stringify({ id: 1, method })
  const response = await fetch(url, { method: 'POST', headers: { authorization }, body })
  return ((await response.json()) as { readonly result: unknown }).result
}

test('a node prints its address, serves requests there, and stops on request', async () => {
  const { node, addresses } = await startNode('--user', 'alice', '--password', 'secret')
  const url = addresses['JSON-RPC'] as string
  expect(await call(url, 'alice:secret', 'getblockcount')).toBe(0)
  expect(await (await fetch(`${addresses['regtest-client']}/b/best/height`)).json()).toBe(0)
  expect(await call(url, 'alice:secret', 'stop')).toBe('Quorate stopping')
  expect((await node.result).exitCode).toBe(0)
})

test('a second node connects to the first, and prints its addresses as JSON', async () => {
  const { addresses } = await startNode()
  await fetch(`${addresses['regtest-client']}/r/generate?count=3`, { method: 'POST' })
  const second = start(['bitcoin', '--port', '0', '--connect', addresses.peers as string, '--json'])
  running.push(second)
  const [line] = await once(second.process.stdout as Readable, 'data')
  const { url, user, password } = JSON.parse(String(line))
  await expect
    .poll(() => call(url, `${user}:${password}`, 'getblockcount'), { timeout: 60_000 })
    .toBe(3)
})

test.for(['--port', '--peer-port'])('reports a %s that is already in use', async (flag) => {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as { readonly port: number }
  const { exitCode, stderr } = await quorate('bitcoin', '--port', '0', flag, String(port))
  server.close()
  expect({ exitCode, stderr }).toEqual({
    exitCode: 2,
    stderr: `quorate: port ${port} is in use: choose another one\n`,
  })
})

test('an unknown command is rejected', async () => {
  const { exitCode, stderr } = await quorate('bitcoin', 'verfy', 'headers.bin')
  expect(exitCode).toBe(2)
  expect(stderr).toMatch(/^quorate: .*\n$/)
})
