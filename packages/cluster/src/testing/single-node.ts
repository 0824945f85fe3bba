import { connect, type Socket } from 'node:net'
import { freePorts } from '@quorate/operating-system/free-ports'
import { onTestFinished } from 'vitest'
import { type NodeOptions, parseNodeOptions } from '../config/node-options.ts'
import { ClusterNode, type NodeEvents } from '../node/cluster-node.ts'
import { electIfAlone } from './elect-if-alone.ts'
import { quickRaft } from './start-cluster.ts'
import { temporaryDirectory } from './temporary-directory.ts'

/** Starts one Raft node in this process. Its cluster has `nodes` nodes, but the others do not run. */
export async function startSingleNode(
  nodes: number,
  events: Partial<NodeEvents> = {},
  given: { readonly [name: string]: number } = {},
): Promise<{ node: ClusterNode; options: NodeOptions; failures: Error[] }> {
  const [clientPort = 0, ...ports] = await freePorts(1 + nodes)
  const addresses = ports.map((port) => `127.0.0.1:${port}`).join(',')
  const flags = `--protocol raft --id 0 --nodes ${addresses} --client-port ${clientPort}`.split(' ')
  const parameters = Object.entries({ ...quickRaft, ...given }).flatMap(([name, value]) => [
    '--param',
    `${name}=${value}`,
  ])
  const options = parseNodeOptions([...flags, '--data', temporaryDirectory(), ...parameters])
  const failures: Error[] = []
  const node = await ClusterNode.start(options, {
    ...events,
    failed: (error) => failures.push(error),
  })
  onTestFinished(() => node.stop())
  electIfAlone(node)
  return { node, options, failures }
}

/** A client's connection that can send any bytes, and the responses so far. */
export function rawClient(port: number): { socket: Socket; answers(): string } {
  const socket = connect({ host: '127.0.0.1', port })
  const chunks: Buffer[] = []
  socket.on('data', (chunk) => chunks.push(chunk as Buffer))
  socket.on('error', () => {})
  onTestFinished(() => {
    socket.destroy()
  })
  return { socket, answers: () => Buffer.concat(chunks).toString() }
}
