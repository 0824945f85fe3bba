/** Runs one node of `network-node.namespaces.slow.test.ts`, and prints its status whenever it reads a line. */

import { createInterface } from 'node:readline'
import { NetworkNode } from '../network-node.ts'

const node = await NetworkNode.start(JSON.parse(process.argv[2] as string))
for await (const _line of createInterface(process.stdin))
  process.stdout.write(`${JSON.stringify(node.status())}\n`)
await node.stop()
