import type { Json, JsonObject } from '../../../messages/json.ts'
import type { HistoryEvent, Workload, WorkloadSettings } from '../../../messages/workload.ts'

export const settings: WorkloadSettings = {
  nodeIds: ['n0', 'n1'],
  concurrency: 4,
  latencyMs: 0,
  topology: 'grid',
  consistencyModels: ['strict-serializable'],
  keyCount: 10,
  maxTxnLength: 4,
  maxWritesPerKey: 16,
}

export interface Step {
  /** The client with this number talks to the node with this number. */
  readonly node: number
  readonly f: string
  readonly value?: Json
  /** The value of the completion, if it differs from the invocation's. */
  readonly result?: Json
  readonly type?: 'fail' | 'info'
  readonly atMs?: number
  readonly isFinal?: true
}

/** A history in which each operation completes before the next begins. */
export function historyOf(steps: readonly Step[]): HistoryEvent[] {
  return steps.flatMap(({ node, f, value = null, result = value, type, atMs = 0, isFinal }, i) => {
    const timeMicros = 1_000 * atMs
    const event = { f, process: node, node: `n${node}`, timeMicros, ...(isFinal && { isFinal }) }
    const error = type === 'fail' ? 'abort' : 'timeout'
    return [
      { ...event, index: 2 * i, type: 'invoke', value },
      { ...event, index: 2 * i + 1, type: type ?? 'ok', value: result, ...(type && { error }) },
    ]
  })
}

/** The details of the properties that are violated or undecided, each after its verdict. */
export function findings(workload: Workload, steps: readonly Step[]): string[] {
  return workload
    .check(historyOf(steps), settings)
    .properties.filter(({ detail }) => detail !== undefined)
    .map(({ verdict, detail }) => `${verdict}: ${detail}`)
}

/** Runs one operation of a new client against a function that stands for the node. */
export function perform(
  workload: Workload,
  f: string,
  value: Json,
  node: (request: JsonObject) => JsonObject,
): Json {
  const operation = workload.client(settings)({ f, value })
  let step = operation.next({})
  while (!step.done) step = operation.next(node(step.value))
  return step.value
}
