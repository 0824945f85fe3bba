/** The counter is one key of seq-kv. */
import { KeyValueClient } from './key-value-client.ts'
import { cluster, on, plantedBug } from './node.ts'

const bug = plantedBug('stale-read', 'no-cas')
const store = new KeyValueClient('seq-kv', 0)
let reads = 0

on<{ delta: number }>('add', async ({ delta }) => {
  if (bug === 'no-cas') await store.overwrite('counter', (value) => value + delta)
  else await store.update('counter', (value) => value + delta)
})

on('read', async () => {
  // seq-kv may answer from an old state, but never from one before this node's own latest write.
  if (bug !== 'stale-read') await store.write(cluster.self, ++reads)
  return { value: await store.read('counter') }
})
