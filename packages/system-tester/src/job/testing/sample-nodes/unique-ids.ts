/** An id is the node's name and a counter, so nodes need not talk to each other. */
import { cluster, on, plantedBug } from './node.ts'

const bug = plantedBug('no-node-name', 'timestamp')
let counter = 0

on('generate', () => {
  const number = bug === 'timestamp' ? Date.now() : counter++
  return { id: bug === 'no-node-name' ? number : [cluster.self, number] }
})
