/** A state-based CRDT: nodes send each other their whole sets, and merge them by union. */
import { cluster, on, plantedBug, send } from './node.ts'

const bug = plantedBug('replace-on-merge', 'only-changes')
const elements = new Set<number>()
let changes: number[] = []

on<{ element: number }>('add', ({ element }) => {
  elements.add(element)
  changes.push(element)
})

on('read', () => ({ value: [...elements] }))

on<{ value: number[] }>('merge', ({ value }) => {
  if (bug === 'replace-on-merge') elements.clear()
  for (const element of value) elements.add(element)
})

setInterval(() => {
  const value = bug === 'only-changes' ? changes : [...elements]
  changes = []
  for (const peer of cluster.peers) send(peer, { type: 'merge', value })
}, 1_000)
