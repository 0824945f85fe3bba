// The entry point of a node under fault injection: a normal node whose disk and clock are controlled
// through standard input.
import { appendFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { isChainOutput } from '@quorate/properties/chain/reported-chain'
import { runNode } from '../node/run-node.ts'
import { loadReferenced } from '../service/cluster-protocol.ts'
import type { WorkerSettings } from '../service/node-program.ts'
import type { OutputLine } from './chain-outputs.ts'
import { FaultyDisk } from './faulty-disk.ts'

/** The last word of the command line, as JSON. */
export interface ChaosWorkerSettings extends WorkerSettings {
  readonly outputsPath: string
}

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

const { reference, proxyPorts, outputsPath } = JSON.parse(
  process.argv.at(-1) as string,
) as ChaosWorkerSettings
const { protocol, node } = await loadReferenced(reference)
const record = (line: OutputLine) => appendFileSync(outputsPath, `${JSON.stringify(line)}\n`)
if (protocol.shape === 'chain') record({ kind: 'started' })
await runNode(process.argv.slice(2, -1), {
  protocol: { ...protocol, node },
  disk,
  // Frequent comparisons, so that faults hit them.
  corruptionChecks: { intervalMs: 500 },
  proxyFor: ({ host, port }) => ({ host, port: proxyPorts[port] ?? port }),
  onOutput: (output) => {
    if (isChainOutput(output)) record(output)
  },
  clockOffsetMicros: () => offsetSeconds * 1e6,
})
