export { faultKinds } from './faults/fault-kinds.ts'

export { parseDuration, shareIn } from './faults/units.ts'
export type { LatencyRange } from './latency-histogram.ts'
export { normalizeNetwork, parseNetwork } from './network/network-file.ts'
export { networkProfiles } from './network/profiles.ts'
export { latencyPairs } from './network/tables/cloudping.ts'
export { latencyTable } from './network/tables/latency-table.ts'
export type { TraceEvent } from './trace.ts'
