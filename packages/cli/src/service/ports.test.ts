import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { freePorts } from '@quorate/cluster'
import { initialTable } from '@quorate/cluster/members/bootstrap'
import { writeIdentity } from '@quorate/cluster/members/member-identity'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../testing/command.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'
import { portsOf, refuseOverlappingPorts, refuseUnrecordedMove } from './ports.ts'

const raft = { protocol: 'raft', nodes: 3, port: 7200 }

async function occupy(port: number): Promise<void> {
  const server = createServer()
  await once(server.listen(port, '127.0.0.1'), 'listening')
  onTestFinished(async () => void (await once(server.close(), 'close')))
}

/** A folder whose one node has a member table of this version, with the peer port 7300. */
function folderWithTable(version: number): string {
  const folder = temporaryFolder()
  const directory = join(folder, 'node-0')
  const initialCluster = {
    protocol: 'raft',
    cluster: '',
    backup: '',
    nodes: 1,
    voters: 1,
    learners: 0,
  }
  const table = { ...initialTable([{ host: '127.0.0.1', port: 7300 }], initialCluster), version }
  mkdirSync(directory)
  writeIdentity(directory, { initialCluster, self: 0, directories: [], table })
  return folder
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

test('after a membership change, a node may move only to the address that the log records', () => {
  const moving = (version: number, from: number, to: number) => () =>
    refuseUnrecordedMove(folderWithTable(version), {
      ...raft,
      nodes: 1,
      peerPorts: [from],
      peerPort: to,
    })
  expect(moving(0, 7300, 7400)).not.toThrow()
  expect(moving(1, 7300, 7400)).toThrow('records node 0 at 127.0.0.1:7300')
  expect(moving(1, 7400, 7300)).not.toThrow()
})
