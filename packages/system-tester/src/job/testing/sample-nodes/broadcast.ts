/** A node passes each new message on to its neighbours, and retries until they acknowledge it. */
import { cluster, deliver, on, plantedBug, send } from './node.ts'

const bug = plantedBug('no-retry', 'one-hop')
const messages = new Set<number>()
let neighbours: string[] = []

on<{ topology: Record<string, string[]> }>('topology', ({ topology }) => {
  neighbours = topology[cluster.self] ?? []
})

on<{ message: number }>('broadcast', ({ message }, sender) => {
  if (messages.has(message)) return
  messages.add(message)
  if (bug === 'one-hop' && cluster.peers.includes(sender)) return
  for (const neighbour of neighbours.filter((one) => one !== sender)) {
    if (bug === 'no-retry') send(neighbour, { type: 'broadcast', message })
    else void deliver(neighbour, { type: 'broadcast', message })
  }
})

on('read', () => ({ messages: [...messages] }))
