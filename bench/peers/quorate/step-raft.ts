/** Replicates proposals of 100 bytes in memory. Usage: step-raft PROPOSALS BATCH */
import { printMeasurement } from '../measurement.ts'
import { RaftGroup } from './raft-group.ts'

const [proposals, batch] = process.argv.slice(2).map(Number) as [number, number]
const group = new RaftGroup()
const body = new Uint8Array(100)

printMeasurement(() => {
  for (let sequence = 1; sequence <= proposals; sequence += 1) {
    group.leader.propose({ kind: 'write', body }, { client: 1, sequence })
    if (sequence % batch === 0) group.settle()
  }
  // Followers learn of the last commit with the next message.
  group.leader.timeout('heartbeat')
  group.settle()
  const applied = group.members.map(({ application }) => application.appliedBytes)
  return `${applied.join(', ')} bytes applied`
})
