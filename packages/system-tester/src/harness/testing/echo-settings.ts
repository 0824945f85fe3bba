import type { TestSettings } from '../settings.ts'

/** A short test of three nodes, without faults. */
export const echoSettings: TestSettings = {
  workload: 'echo',
  nodeIds: ['n0', 'n1', 'n2'],
  concurrency: 3,
  timeLimitSeconds: 0.95,
  rate: 20,
  latencyMs: 10,
  latencyDistribution: 'constant',
  randomFaults: [],
  faultIntervalSeconds: 10,
  faults: [],
  topology: 'grid',
  consistencyModels: [],
  keyCount: 10,
  maxTxnLength: 4,
  maxWritesPerKey: 16,
}
