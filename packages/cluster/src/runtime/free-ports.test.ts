import { once } from 'node:events'
import { createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { freePorts } from './free-ports.ts'

test('a port is not returned again while its node may be stopped', async () => {
  const ports: number[] = []
  while (ports.length < 600) ports.push(...(await freePorts(3)))
  expect(new Set(ports).size).toBe(600)
})

test('ports that are in use or reserved are skipped', async () => {
  const [last = 0] = await freePorts(1)
  const server = createServer().listen(last + 1, '127.0.0.1')
  onTestFinished(() => void server.close())
  // If this fails, something else listens there, which serves as well.
  await once(server, 'listening').catch(() => {})
  const ports = await freePorts(3, [last + 2])
  expect(ports).not.toContain(last + 1)
  expect(ports).not.toContain(last + 2)
})
