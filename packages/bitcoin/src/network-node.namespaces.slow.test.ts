/** A room of machines with private addresses. Each is a network namespace, and none has a route out of the room. */

import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import type { NetworkStatus } from './network/network-status.ts'
import type { NetworkNodeOptions } from './network-node.ts'
import { bootstrapBackdated } from './testing/backdated-network.ts'
import { newDirectory } from './testing/private-network.ts'
import { eventually } from './testing/started.ts'

const probe = 'ip link add room type bridge && ip link add type veth && nsenter --version'
const hasNamespaces = spawnSync('unshare', ['-rn', 'sh', '-c', probe]).status === 0

/** A namespace is named by the pid of a process in it. */
const enter = (pid: number) => ['--preserve-credentials', '-U', '-n', '-t', String(pid)]
const runIn = (pid: number, script: string) =>
  execFileSync('nsenter', [...enter(pid), 'sh', '-ec', script])

async function newNamespace(program: string, words: readonly string[]): Promise<number> {
  const holder = spawn(program, [...words, 'sh', '-c', 'echo; exec cat'])
  onTestFinished(() => void holder.kill())
  await once(holder.stdout, 'data')
  return holder.pid as number
}

/** Adds the machine 10.9.0.N. */
async function addMachine(room: number, n: number): Promise<number> {
  const machine = await newNamespace('nsenter', [...enter(room), 'unshare', '-n'])
  runIn(
    room,
    `ip link add port${n} type veth peer name eth0 netns ${machine}; ip link set port${n} master room up`,
  )
  runIn(machine, `ip link set lo up; ip address add 10.9.0.${n}/24 dev eth0; ip link set eth0 up`)
  return machine
}

async function startOn(machine: number, options: Partial<NetworkNodeOptions>) {
  const all = {
    directory: newDirectory(),
    hashesPerSecond: 0,
    bind: '0.0.0.0',
    peerPort: 7_000,
    ...options,
  }
  const program = [process.execPath, join(import.meta.dirname, 'testing/room-node.ts')]
  const child = spawn('nsenter', [...enter(machine), ...program, JSON.stringify(all)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const closed = once(child, 'close')
  const kill = async () => void (child.kill('SIGKILL') && (await closed))
  onTestFinished(kill)
  const lines = createInterface(child.stdout)
  const peers = async () => {
    child.stdin.write('\n')
    const status: NetworkStatus = JSON.parse((await once(lines, 'line'))[0])
    return status.peers.map(({ name, peerAddress }) => `${name} ${peerAddress}`).sort()
  }
  await peers()
  return { peers, kill }
}

/** The TCP ports of a machine that listen on another address than 127.0.0.1. */
function openPortsOf(machine: number): number[] {
  const table =
    readFileSync(`/proc/${machine}/net/tcp`, 'utf8') +
    readFileSync(`/proc/${machine}/net/tcp6`, 'utf8')
  return [...table.matchAll(/: (\w+):(\w+) \S+ 0A /g)]
    .filter(([, host]) => host !== '0100007F')
    .map(([, , port = '']) => Number.parseInt(port, 16))
}

test.skipIf(!hasNamespaces)(
  'machines find each other by private addresses, and outlive the first one (needs network namespaces)',
  async () => {
    const room = await newNamespace('unshare', ['-rn'])
    runIn(room, 'ip link add room type bridge; ip link set room up')
    const [teacher, second, third, fourth] = [
      await addMachine(room, 1),
      await addMachine(room, 2),
      await addMachine(room, 3),
      await addMachine(room, 4),
    ]
    const directory = newDirectory()
    await bootstrapBackdated({ directory, name: 'alice', height: 1 })
    const alice = await startOn(teacher, { directory })
    const bob = await startOn(teacher, { name: 'bob', peerPort: 7_001, join: ['127.0.0.1:7000'] })
    const dave = await startOn(second, { name: 'dave', join: ['10.9.0.1:7000'] })
    await startOn(third, { name: 'erin', bind: '10.9.0.3', join: ['10.9.0.1:7000'] })
    await eventually(dave.peers).toEqual([
      'alice 10.9.0.1:7000',
      'bob 10.9.0.1:7001',
      'erin 10.9.0.3:7000',
    ])

    await Promise.all([alice.kill(), bob.kill()])
    const frank = await startOn(fourth, { bind: undefined, join: ['10.9.0.2:7000'] })
    await eventually(frank.peers).toEqual(['dave 10.9.0.2:7000', 'erin 10.9.0.3:7000'])
    expect([second, fourth].map(openPortsOf)).toEqual([[7_000], []])
  },
)
