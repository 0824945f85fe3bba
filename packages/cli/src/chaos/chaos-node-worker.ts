// The entry point of a node under fault injection: a normal node whose disk and clock are controlled
// through standard input.
import { createInterface } from 'node:readline'
import { runNode } from '@quorate/cluster/run-node'
import { variantNamed } from '@quorate/core/protocols'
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

// The last word names the protocol, perhaps with a planted bug.
const { protocol, node } = variantNamed(process.argv.at(-1) as string)
await runNode(process.argv.slice(2, -1), {
  protocol: { ...protocol, node },
  disk,
  clockOffsetMicros: () => offsetSeconds * 1e6,
})
