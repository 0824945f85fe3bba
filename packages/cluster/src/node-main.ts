import { runNode } from './node/run-node.ts'

// One node as a process: `node node-main.js FLAGS`.
await runNode(process.argv.slice(2))
