// `npm run api`: updates the snapshot of the public API, and prints what has changed.
import { apiChanges } from './api/api-changes.ts'
import { snapshots, writeSnapshot } from './api/snapshot.ts'

const { committed, current } = snapshots()
writeSnapshot(current)
if (committed === current) console.log('The public API has not changed.')
else console.log([...apiChanges(committed, current), 'The snapshot is updated.'].join('\n'))
