import { join } from 'node:path'
import { freePorts } from '@quorate/operating-system/free-ports'
import { onTestFinished } from 'vitest'
import { parseNodeOptions } from '../../config/node-options.ts'
import { ClusterNode } from '../../node/cluster-node.ts'
import { electIfAlone } from '../../testing/elect-if-alone.ts'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import type { EtcdService } from '../etcd-service.ts'
import { eventually } from './eventually.ts'
import { GrpcClient } from './grpc-client.ts'

export const protocols = ['raft', 'multi-paxos'] as const

export interface ServiceOptions {
  readonly protocol?: (typeof protocols)[number]
  readonly nodes?: number
  readonly flags?: readonly string[]
}

/** Starts the nodes of a cluster in this process. They end with the test. */
export async function startService({
  protocol = 'raft',
  nodes = 1,
  flags = [],
}: ServiceOptions = {}) {
  const ports = await freePorts(2 * nodes)
  const peers = ports.splice(nodes).map((port) => `127.0.0.1:${port}`)
  const directory = temporaryDirectory()
  const directoryOf = (id: number) => join(directory, String(id))
  const running = new Map<number, ClusterNode>()
  const warnings: string[] = []
  const clientWarning = (message: string) => warnings.push(message)
  const start = async (id: number) => {
    const options = parseNodeOptions([
      ...`--protocol ${protocol} --id ${id} --nodes ${peers.join()} --client-port ${ports[id]}`.split(
        ' ',
      ),
      `--data=${directoryOf(id)}`,
      // Tests enable authentication without certificates.
      '--insecure',
      ...quickParameters(protocol, nodes).map((parameter) => `--param=${parameter}`),
      ...flags,
    ])
    const failed = (error: Error) => {
      throw error
    }
    running.set(id, await ClusterNode.start(options, { failed, clientWarning }))
    electIfAlone(node(id))
  }
  const node = (id: number) => running.get(id) as ClusterNode
  const stop = async (id: number) => {
    const stopping = node(id)
    running.delete(id)
    await stopping.stop()
  }
  const leader = () =>
    eventually(() => {
      const [only, ...others] = [...running.keys()].filter(
        (id) => node(id).clientSide.etcd?.isLeader,
      )
      if (only === undefined || others.length > 0) throw new Error('there is not one leader')
      return only
    })
  onTestFinished(async () => {
    await Promise.all([...running.keys()].map(stop))
  })
  await Promise.all(ports.map((_, id) => start(id)))
  await leader()
  const urlOf = (id: number) => `http://127.0.0.1:${ports[id % nodes]}`
  const grpc = (id = 0) => {
    const client = new GrpcClient(urlOf(id))
    onTestFinished(() => client.close())
    return client
  }
  const service = (id = 0) => node(id).clientSide.etcd as EtcdService
  /** Isolates a node from the others, or reconnects it. */
  const links = (id: number, change: 'cut' | 'heal') => {
    for (const peer of node(id).host.peers) node(id).transport[change](peer)
  }
  return {
    grpc,
    service,
    links,
    warnings,
    url: urlOf(0),
    port: ports[0] as number,
    urlOf,
    directoryOf,
    node,
    start,
    stop,
    leader,
  }
}

function quickParameters(protocol: string, nodes: number): string[] {
  const timer = protocol === 'raft' ? 'election' : 'leader'
  const timeoutMs = nodes === 1 ? 40 : 250
  return [
    `${timer}TimeoutMs=${timeoutMs}`,
    `${timer}SpreadMs=${timeoutMs}`,
    `heartbeatMs=${timeoutMs / 5}`,
  ]
}
