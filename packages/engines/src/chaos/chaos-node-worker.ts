// The entry point of a node under fault injection: a normal node whose disk and clock are controlled
// through standard input.
import { createInterface } from 'node:readline'
import { runNode } from '@quorate/cluster/run-node'
import { loadReferenced } from '../service/cluster-protocol.ts'
import type { WorkerSettings } from '../service/supervised-nodes.ts'
import { FaultyDisk } from './faulty-disk.ts'

export type NodeCommand =
  | { readonly kind: 'fill' }
  | { readonly kind: 'tear'; readonly share: number }
  | { readonly kind: 'clock'; readonly offsetSeconds: number }

const disk = new FaultyDisk(() => process.kill(process.pid, 'SIGKILL'))
let offsetSeconds = 0

createInterface({ input: process.stdin })
  .on('line', (line) => {
    const command = JSON.parse(line) as NodeCommand
    if (command.kind === 'fill') disk.isFull = true
    else if (command.kind === 'tear') disk.tornFraction = command.share
    else offsetSeconds = command.offsetSeconds
  })
  .on('close', disk.cutPower)

const { reference, proxyPorts } = JSON.parse(process.argv.at(-1) as string) as WorkerSettings
const { protocol, node } = await loadReferenced(reference)
await runNode(process.argv.slice(2, -1), {
  protocol: { ...protocol, node },
  disk,
  // Frequent comparisons, so that faults hit them.
  corruptionChecks: { intervalMs: 500 },
  proxyFor: ({ host, port }) => ({ host, port: proxyPorts[port] ?? port }),
  clockOffsetMicros: () => offsetSeconds * 1e6,
})
