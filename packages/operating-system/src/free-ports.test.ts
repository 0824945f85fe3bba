import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { promisify } from 'node:util'
import { expect, onTestFinished, test } from 'vitest'
import { freePorts, isFreePort } from './free-ports.ts'

test('a port is not returned again while its node may be stopped', async () => {
  const ports: number[] = []
  while (ports.length < 600) ports.push(...(await freePorts(3)))
  expect(new Set(ports).size).toBe(600)
})

test('many concurrent calls get ports whose blocks are still locked', async () => {
  const ports = (await Promise.all(Array.from({ length: 100 }, () => freePorts(1)))).flat()
  expect(new Set(ports).size).toBe(100)
  const lastPortOfBlock = (port: number) => port - (port % 40) + 39
  for (const lock of new Set(ports.map(lastPortOfBlock))) expect(await isFreePort(lock)).toBe(false)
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

test('another process avoids the ports of this one, although nothing listens on them', async () => {
  const [taken = 0] = await freePorts(1)
  // The other process may choose only among the nearby ports, and takes all that it can get.
  const program = `
    import { freePorts, isFreePort } from '${new URL('free-ports.ts', import.meta.url)}'
    const distant = [...Array(32_000).keys()].filter((port) => Math.abs(port - ${taken}) > 200)
    const ports = []
    try {
      for (;;) ports.push(...(await freePorts(1, distant)))
    } catch ({ message }) {
      console.log(JSON.stringify({ ports, message }))
    }`
  const options = { timeout: 60_000 }
  const words = ['--eval', program]
  const { stdout } = await promisify(execFile)(process.execPath, words, options)
  expect(JSON.parse(stdout)).toEqual({
    ports: expect.not.arrayContaining([taken]),
    message: expect.stringContaining('the ports 10000 to 31999 of 127.0.0.1 are taken'),
  })
})
