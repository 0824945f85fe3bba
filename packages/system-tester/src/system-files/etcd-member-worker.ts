import { runNode } from '@quorate/cluster/node/run-node'

// The program of a host with the ready role `etcd`.
await runNode(process.argv.slice(2))
