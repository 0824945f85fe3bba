/** The harness that tests a user's system. */
export type { NodeProcess, NodeUnderTest } from './harness/node-under-test.ts'
export {
  type FaultKind,
  faultKinds,
  latencyDistributions,
  type TestSettings,
  workloadNamed,
} from './harness/settings.ts'
export { drawPlan, type PlannedRequest, type SystemTestPlan } from './harness/system-test-plan.ts'
export { parseTestFault } from './harness/test-fault.ts'
export { type RunListeners, TestRun } from './harness/test-run.ts'
export { EscapedAdapter, runInVirtualTime } from './harness/virtual-time.ts'
export { workloads } from './maelstrom/workloads/workloads.ts'
export { isObject, type Json, type JsonObject, jsonText, parseJson } from './messages/json.ts'
export type { LockstepNode, LockstepProgram, StepInput, StepOutput } from './messages/lockstep.ts'
export type { HistoryEvent } from './messages/workload.ts'

export {
  firstViolation,
  type TestReport,
  testReportOf,
} from './results/report.ts'
export { type CheckedRun, type Shrunk, shrinkTest } from './results/shrink.ts'
export { diagramOfTest } from './results/test-diagram.ts'
export type { TestProperty } from './results/test-property.ts'
export { recordingOfTest } from './results/test-recording.ts'
