import { existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs'
import { writeClusterSettings } from '@quorate/cluster/service/cluster-folder'
import { expect, onTestFinished, test } from 'vitest'
import { hasOwner } from '../service/local-cluster.ts'
import { firstOfFreePorts } from '../testing/consecutive-ports.ts'
import { eventually, Machine } from './testing/machine.ts'

function newMachine(): Machine {
  const machine = new Machine()
  onTestFinished(() => machine.remove())
  return machine
}

test.for([
  ['up bitcoin --param k=3', 'only one parameter'],
  ['up bitcoin --param targetSpacingSeconds=0', '600'],
  ['up bitcoin --nodes 5', 'starts with 3 nodes'],
  ['up bitcoin --client-cert-auth', 'does not apply'],
  ['bitcoin --join nowhere', 'HOST:PORT'],
  ['bitcoin --name dave', 'add --join'],
  ['bitcoin join somewhere', 'quorate bitcoin --join'],
  ['join somewhere', 'quorate bitcoin --join'],
  ['submit alice pays bob 5', 'in quotes'],
  ['bitcoin --name Mary Ann', 'in quotes'],
  ['run bitcoin', 'quorate up bitcoin'],
  ['chaos bitcoin', 'quorate up bitcoin'],
] as const)('`%s` is refused, and writes nothing', async ([line, reason]) => {
  const machine = newMachine()
  await machine.expectRefusal(line, reason)
  expect(readdirSync(machine.folder)).toEqual([])
})

test('no network is created in the folder of another cluster', async () => {
  const machine = newMachine()
  mkdirSync(machine.pathOf())
  writeClusterSettings(machine.pathOf(), { protocol: 'raft', nodes: 3, port: 1 })
  await machine.expectRefusal('up bitcoin', 'has the data of raft')
})

test('up can be interrupted or killed at any stage, and keeps its keys and ports', async () => {
  const machine = newMachine()
  for (const signal of ['SIGINT', 'SIGKILL'] as const) {
    // At this spacing, the first blocks need millions of hashes.
    const bootstrap = machine.start('up bitcoin --param targetSpacingSeconds=600')
    await expect.poll(() => existsSync(machine.pathOf('up.pid')), eventually).toBe(true)
    bootstrap.process.kill(signal)
    await bootstrap.result
    if (signal === 'SIGINT') expect(readdirSync(machine.pathOf())).toEqual([])
  }

  // This process keeps other tests from taking these ports while the network is down.
  const ports = `--port ${await firstOfFreePorts(3)} --peer-port ${await firstOfFreePorts(3)}`
  const first = await machine.json(`up bitcoin --param targetSpacingSeconds=1 --detach ${ports}`)
  await machine.output("chaos --partition '0|1|2'")
  process.kill(first.pid, 'SIGKILL')
  for (const { name } of first.nodes)
    await expect.poll(() => hasOwner(machine.pathOf(name)), eventually).toBe(false)
  await machine.expectRefusal('status', 'start it with quorate up bitcoin', 3)

  // This is the folder after a crash between two of the bootstrap's renames.
  mkdirSync(machine.pathOf('.bootstrap'))
  renameSync(machine.pathOf('carol'), machine.pathOf('.bootstrap', 'carol'))
  const second = await machine.json('up --detach --no-restart')
  expect(second.genesis).toBe(first.genesis)
  expect(second.nodes).toEqual(
    first.nodes.map((node: object) => ({ ...node, pid: expect.any(Number) })),
  )
  expect((await machine.client('alice').status()).side).toBeUndefined()
  process.kill(second.nodes[0].pid, 'SIGKILL')
  await machine.expectRefusal("submit 'alice pays bob 1'", '--node. Unless it has --no-restart', 3)
})
