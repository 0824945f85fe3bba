/**
 * Read committed, and available during partitions. A node executes a transaction alone, and then replicates its
 * final writes. The write with the highest Lamport timestamp wins, so all nodes order the writes alike.
 */
import { cluster, codes, deliver, on, plantedBug, RpcError } from './node.ts'

type Step = [f: 'r' | 'w', key: number, value: number | null]
type Write = [key: number, value: number | null]

const bug = plantedBug('first-write-replicated', 'abort-without-undo', 'only-reads-in-reply')
const registers = new Map<number, { value: number | null; timestamp: number }>()
let round = 0

on<{ txn: Step[] }>('txn', ({ txn }) => {
  const timestamp = ++round * cluster.nodes.length + cluster.nodes.indexOf(cluster.self)
  const writes = new Map<number, number | null>()
  const results = txn.map(([f, key, value]): Step => {
    if (f === 'r') return [f, key, registers.get(key)?.value ?? null]
    registers.set(key, { value, timestamp })
    if (bug !== 'first-write-replicated' || !writes.has(key)) writes.set(key, value)
    return [f, key, value]
  })
  if (bug === 'abort-without-undo' && writes.size > 2)
    throw new RpcError(codes.abort, 'too many writes')
  for (const peer of writes.size > 0 ? cluster.peers : [])
    void deliver(peer, { type: 'replicate', writes: [...writes], timestamp })
  return { txn: bug === 'only-reads-in-reply' ? results.filter(([f]) => f === 'r') : results }
})

on<{ writes: Write[]; timestamp: number }>('replicate', ({ writes, timestamp }) => {
  round = Math.max(round, Math.floor(timestamp / cluster.nodes.length))
  for (const [key, value] of writes) {
    if (timestamp > (registers.get(key)?.timestamp ?? 0)) registers.set(key, { value, timestamp })
  }
})
