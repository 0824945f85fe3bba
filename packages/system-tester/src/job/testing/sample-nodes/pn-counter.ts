/** A state-based CRDT: each node counts its own increments and decrements, and counts merge by maximum. */
import { cluster, on, plantedBug, send } from './node.ts'

const bug = plantedBug('one-count-per-node', 'shared-counts')
const counts: Record<string, number> = {}

on<{ delta: number }>('add', ({ delta }) => {
  const owner = bug === 'shared-counts' ? 'all' : cluster.self
  const isDecrement = delta < 0 && bug !== 'one-count-per-node'
  const name = `${isDecrement ? '-' : '+'}${owner}`
  counts[name] = (counts[name] ?? 0) + (isDecrement ? -delta : delta)
})

on('read', () => {
  const terms = Object.entries(counts).map(([name, count]) => (name[0] === '-' ? -count : count))
  return { value: terms.reduce((sum, term) => sum + term, 0) }
})

on<{ counts: Record<string, number> }>('merge', (request) => {
  for (const [name, count] of Object.entries(request.counts))
    counts[name] = Math.max(counts[name] ?? count, count)
})

setInterval(() => {
  for (const peer of cluster.peers) send(peer, { type: 'merge', counts })
}, 1_000)
