/** Starts and stops the nodes of a private network, with the commands that a user types. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { freemem } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { NetworkClient } from '../../packages/bitcoin/src/network/network-client.ts'
import { refuse } from '../refuse.ts'
import { launcher, newFolder } from './installation.ts'

export interface RunningNode {
  readonly pid: number
  readonly address: string
  readonly peerAddress: string
  readonly client: NetworkClient
}

const bytesPerNode = 180e6
const children = new Set<ChildProcess>()
process.prependListener('exit', () => {
  for (const child of children) child.kill()
})

/** Runs `quorate up bitcoin`. A node that crashes is not restarted, so the crash fails the benchmark. */
export async function startNetwork(spacingSeconds?: number) {
  const data = newFolder()
  const flags =
    spacingSeconds === undefined ? [] : ['--param', `targetSpacingSeconds=${spacingSeconds}`]
  const { printed, stop } = await start(['up', 'bitcoin', '--data', data, '--no-restart', ...flags])
  const initialNodes: [RunningNode, ...RunningNode[]] = printed.nodes.map(
    (node: { name: string }) => ({
      ...node,
      client: new NetworkClient(join(data, node.name)),
    }),
  )
  /** Resolves when the payment is in a block. */
  const submit = (payment: string) =>
    promisify(execFile)(process.execPath, [launcher, 'submit', payment, '--data', data])
  return { initialNodes, alice: initialNodes[0], submit, stop }
}

/** Runs `quorate bitcoin` until its ports are open. */
export async function startNode(flags: readonly string[], directory = newFolder()) {
  const { printed, pid, stop } = await start(['bitcoin', '--data', directory, ...flags])
  const node: RunningNode = { ...printed, pid, client: new NetworkClient(directory) }
  return { ...node, stop }
}

/** Starts all joiners at once and with the same address, as a class does. */
export function startJoiners(count: number, { peerAddress }: RunningNode) {
  if (freemem() < count * bytesPerNode)
    refuse(`${count} more nodes need ${Math.ceil((count * bytesPerNode) / 1e9)} GB of free memory`)
  return Promise.all(Array.from({ length: count }, () => startNode(['--join', peerAddress])))
}

export async function stopAll(...running: { stop(): Promise<void> }[]): Promise<void> {
  await Promise.all(running.map(({ stop }) => stop()))
}

async function start(words: readonly string[]) {
  const child = spawn(process.execPath, [launcher, ...words, '--json'], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  children.add(child)
  let errors = ''
  child.stderr.on('data', (text) => {
    errors = (errors + text).slice(-2_000)
  })
  child.on('close', (code, signal) => {
    if (children.delete(child))
      throw new Error(`quorate ${words.join(' ')} ended with ${code ?? signal}:\n${errors}`)
  })
  const [text] = await once(child.stdout, 'data')
  const stop = async () => {
    children.delete(child)
    child.kill()
    await once(child, 'close')
  }
  return { printed: JSON.parse(String(text)), pid: child.pid as number, stop }
}
