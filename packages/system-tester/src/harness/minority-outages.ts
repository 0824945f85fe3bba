import { type Micros, microsPerSecond, minOf } from '@quorate/protocol-api'
import { errorCodes } from '../maelstrom/errors.ts'
import type { HistoryEvent, Workload } from '../messages/workload.ts'
import type { Facts } from './facts.ts'
import type { FaultInjector, FaultSpan } from './fault-injector.ts'
import { withoutLateReplies } from './late-replies.ts'
import { hostsOf } from './settings.ts'
import type { SystemTestPlan } from './system-test-plan.ts'
import type { TestAction } from './test-fault.ts'
import type { WorkloadClients } from './workload-clients.ts'

interface RunParts {
  readonly plan: SystemTestPlan
  readonly workload: Workload
  readonly injector: FaultInjector
  readonly clients: WorkloadClients
  readonly facts: Facts
}

export const minLongOutageMicros = 10 * microsPerSecond
/** A majority may need this long to take over: its timeout may be two minutes, and TCP tries to connect for 127 s. */
export const maxFailoverMicros = 135 * microsPerSecond

/** A long stretch in which a minority was down, paused or cut off, and nothing else was wrong. */
export interface MinorityOutage {
  readonly fromMicros: Micros
  /** Infinity if it has not ended. */
  readonly toMicros: Micros
  readonly minority: readonly string[]
  /** Whether the majority carried out a write that was invoked during it. */
  readonly hasServed: boolean
  /** How long after its start every node of the majority was still being asked to write; 0 if one never was. */
  readonly askedMicros: Micros
  readonly lastFailure: HistoryEvent | undefined
}

/** Only a cluster that reports a leader is expected to tolerate the loss of a minority. */
export function minorityOutagesOf(run: RunParts): MinorityOutage[] {
  if (run.facts.leader === undefined || !hasClientForEachReplica(run)) return []
  return run.injector.spans.flatMap((span) => {
    const isLong = span.toMicros - span.fromMicros >= minLongOutageMicros
    const minority = isLong ? minorityIn(span, run) : undefined
    return minority ? [outageOf(span, minority, run)] : []
  })
}

/** Of a system, we know neither which roles vote nor whom a client asks, unless it has one role and enough clients. */
function hasClientForEachReplica({ workload: { system } }: RunParts): boolean {
  if (!system) return true
  const roles = new Set(system.servers.map((node) => system.roles.get(node)))
  return roles.size === 1 && system.clients.length >= system.servers.length
}

function minorityIn(span: FaultSpan, { plan, injector }: RunParts): string[] | undefined {
  const { servers } = hostsOf(plan.settings)
  const struck = span.faults.map(({ action, nodes }) => nodesLostTo(action, nodes, servers))
  const minority = [...new Set(struck.flatMap((nodes) => nodes ?? []))]
  if (minority.length === 0 || struck.includes(undefined)) return undefined
  // A node that was removed or emptied may not be a voter again yet.
  const doubtful = injector.struck.flatMap(({ action, atMicros }) =>
    (action.kind === 'remove' || action.kind === 'disk-loss') &&
    action.target.kind === 'nodes' &&
    atMicros < span.toMicros
      ? action.target.nodes.map(nameOf)
      : [],
  )
  const isMinority = 2 * new Set([...minority, ...doubtful]).size < servers.length
  return isMinority && minority.every((node) => servers.includes(node)) ? minority : undefined
}

/** Undefined for a fault that may also hinder the other nodes. */
function nodesLostTo(
  action: TestAction,
  held: readonly string[],
  servers: readonly string[],
): readonly string[] | undefined {
  if (['crash', 'pause', 'isolate'].includes(action.kind)) return held
  if (action.kind !== 'partition') return undefined
  const groups = action.groups
    .map((group) => group.map(nameOf))
    .sort((one, other) => other.length - one.length)
  // A node that is in no group hears both sides, and Raft may then never keep a leader.
  return servers.every((node) => groups.flat().includes(node)) ? groups.slice(1).flat() : undefined
}

const nameOf = (node: number) => `n${node}`

function outageOf(
  { fromMicros, toMicros }: FaultSpan,
  minority: readonly string[],
  { plan, workload, clients }: RunParts,
): MinorityOutage {
  const askers = hostsOf(plan.settings).clients.filter((node) => !minority.includes(node))
  const askedMicros = new Map(askers.map((node) => [node, 0]))
  const invokedMicros = new Map<number, Micros>()
  let hasServed = false
  let lastFailure: HistoryEvent | undefined
  for (const event of withoutLateReplies(clients.history)) {
    const { type, timeMicros, process, node, f } = event
    if (timeMicros > toMicros) break
    if (timeMicros < fromMicros || !askedMicros.has(node) || workload.readOnly.includes(f)) continue
    const micros = invokedMicros.get(process)
    if (type === 'invoke') invokedMicros.set(process, timeMicros)
    else if (micros !== undefined) {
      askedMicros.set(node, micros - fromMicros)
      if (type === 'ok' || isAnswerAboutState(event)) hasServed = true
      else lastFailure = event
    }
  }
  const asked = minOf(askedMicros.values())
  return { fromMicros, toMicros, minority, hasServed, askedMicros: asked, lastFailure }
}

/** Whether an operation failed because of what the store held, which a node can only know if it works. */
export function isAnswerAboutState({ code }: HistoryEvent): boolean {
  return (
    code === errorCodes['key-does-not-exist'] ||
    code === errorCodes['key-already-exists'] ||
    code === errorCodes['precondition-failed']
  )
}
