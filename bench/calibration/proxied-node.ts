// The entry point of a node that dials its peers through proxies. In all else it is a normal node.
import { enableCompileCache } from 'node:module'

/** The last word of the command line, as JSON. */
export interface ProxiedNodeSettings {
  /** Maps each peer's port to the port of its proxy. */
  readonly proxyPorts: Record<number, number>
  readonly hasLeaseReads: boolean
}

// The benchmark starts forty nodes, and would otherwise compile the sources for each.
enableCompileCache()
const { runNode } = await import('@quorate/cluster/node/run-node')

const { proxyPorts, hasLeaseReads } = JSON.parse(
  process.argv.at(-1) as string,
) as ProxiedNodeSettings
await runNode(process.argv.slice(2, -1), {
  proxyFor: ({ host, port }) => ({ host, port: proxyPorts[port] ?? port }),
  ...(hasLeaseReads && { protocol: await raftWithLeaseReads() }),
})

/** A normal node never asks Raft for a lease read, so that its reads do not depend on clocks. */
async function raftWithLeaseReads() {
  const { protocol } = (await import('quorate/protocols')).variantNamed('raft')
  const read = (body: Uint8Array) => protocol.requests.read?.(body, true)
  return { ...protocol, requests: { ...protocol.requests, read } }
}
