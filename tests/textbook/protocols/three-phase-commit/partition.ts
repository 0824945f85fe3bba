// No commit protocol is non-blocking under partitions (Skeen and Stonebraker 1983). Three-phase commit does not block,
// so it loses agreement: a committable participant commits, while an uncertain participant aborts.
import { defineProtocol } from 'quorate'
import { declaration } from './three-phase-commit.ts'

export default defineProtocol({
  ...declaration,
  name: 'three-phase-commit-partition',
  synchrony: 'partially synchronous',
  channels: 'lossy',
  goals: [],
})
