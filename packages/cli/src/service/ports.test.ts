import { once } from 'node:events'
import { createServer } from 'node:net'
import { freePorts } from '@quorate/operating-system/free-ports'
import { expect, onTestFinished, test } from 'vitest'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'
import { portsOf, refuseOverlappingPorts } from './ports.ts'

const raft = { protocol: 'raft', nodes: 3, port: 7200 }

async function occupy(port: number): Promise<void> {
  const server = createServer()
  await once(server.listen(port, '127.0.0.1'), 'listening')
  onTestFinished(async () => void (await once(server.close(), 'close')))
}

test('the peer ports may border on the client ports, but not overlap them', () => {
  for (const peerPort of [undefined, 7197, 7203])
    expect(() => refuseOverlappingPorts({ ...raft, peerPort })).not.toThrow()
  for (const peerPort of [7198, 7200, 7202])
    expect(() => refuseOverlappingPorts({ ...raft, peerPort })).toThrow('overlap')
})

test('chosen peer ports replace those of the last start', async () => {
  const [port, peerPort] = [await firstOfFreePorts(3), await firstOfFreePorts(3)]
  const { peerPorts } = await portsOf({ ...raft, port, peerPort, peerPorts: [7300, 7301, 7302] })
  expect(peerPorts).toEqual([peerPort, peerPort + 1, peerPort + 2])
})

test('a peer port that is in use is refused if the user chose it, and replaced otherwise', async () => {
  const [port = 0, taken = 0] = await freePorts(2)
  await occupy(taken)
  const settings = { ...raft, nodes: 1, port, peerPorts: [taken] }
  await expect(portsOf({ ...settings, peerPort: taken })).rejects.toThrow(
    `port ${taken} is in use or not allowed: choose others with --peer-port`,
  )
  expect((await portsOf(settings)).peerPorts).not.toContain(taken)
})
