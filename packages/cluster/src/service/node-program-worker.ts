// The entry point of a local node whose protocol is in a user's file, or whose links pass through proxies. The
// last word is its `WorkerSettings`.
import { runNode } from '../node/run-node.ts'
import { loadReferenced } from './cluster-protocol.ts'
import type { WorkerSettings } from './node-program.ts'

const { reference, proxyPorts } = JSON.parse(process.argv.at(-1) as string) as WorkerSettings
await loadReferenced(reference)
await runNode(process.argv.slice(2, -1), {
  proxyFor: ({ host, port }) => ({ host, port: proxyPorts[port] ?? port }),
})
