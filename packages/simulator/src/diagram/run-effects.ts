import type { Type } from '@quorate/protocol-api/contract/schema/type'
import { type Wording, wordingOf } from '@quorate/reports/diagram/chain-words'
import { NodeEffects } from '@quorate/reports/diagram/node-effects'
import { messageWords } from '@quorate/reports/diagram/value-words'
import type { Experiment, Plan } from '../experiments/index.ts'
import { storeResultWords } from '../experiments/words/run-words.ts'
import type { Disk } from '../simulation/node/disk.ts'
import type { Trace, TraceEvent } from '../simulation/trace.ts'

/** Only a node's latest records are kept, to name those that it syncs or loses next. */
const maxRecords = 32

/** The end of a node's write-ahead log. */
interface LogEnd {
  readonly position: number
  readonly durablePosition: number
  readonly records: readonly unknown[]
}

export function wordingOfRun({ protocol }: Plan): Wording {
  return wordingOf(protocol, {
    message: messageWords,
    result: storeResultWords,
    shown: (view) => view,
  })
}

/** Runs an experiment until it has this many events, or a few more if they happen together. */
export function advanceTo(experiment: Experiment, events: number): void {
  const { trace } = experiment.world
  while (trace.length < events && !experiment.advance(events - trace.length));
}

/**
 * Runs a new experiment up to the last of some events, and observes what they do to the correct nodes.
 * @param recorded the trace of the same run
 * @param events in ascending order
 */
export function effectsOfRun(
  experiment: Experiment,
  recorded: Trace,
  events: readonly number[],
): NodeEffects {
  const { world: simulator, plan } = experiment
  const type = plan.node.schema.record as Type<unknown>
  const effects = new NodeEffects(wordingOfRun(plan).shown)
  const drawn = new Set(events)
  const logs = new Map<number, LogEnd>()
  for (const { event, kind, node } of stepsToObserve(recorded, events)) {
    if (plan.byzantine.has(node)) continue
    advanceTo(experiment, event + 1)
    const host = simulator.hostOf(node)
    const after = logEndOf(host.disk)
    const before = logs.get(node) ?? after
    logs.set(node, after)
    const views = (records: readonly unknown[]) => records.map((record) => type.view(record))
    effects.observe(node, host.node, drawn.has(event) && kind !== 'start' ? event : undefined, {
      written: views(
        kind === 'restart' ? [] : recordsBetween(after, before.position, after.position),
      ),
      affected: views(affectedRecords(kind, before, after)),
      unsynced: views(recordsBetween(after, after.durablePosition, after.position)),
    })
  }
  advanceTo(experiment, (events.at(-1) ?? 0) + 1)
  return effects
}

/** Notes the timers that are set now. */
export function noteTimers(effects: NodeEffects, { world: simulator, plan }: Experiment): void {
  const names: readonly string[] = plan.node.schema.timers
  for (const { self, timers } of names.length > 0 ? simulator.hosts : [])
    effects.timers.set(
      self,
      names.filter((name) => timers.dueMicros(name) !== undefined),
    )
}

/** One fault crashes or restarts all its nodes at once, so no state of the run lies between those steps. */
function lastOfSameFault(trace: Trace, event: number): number {
  if (event < 0) return event
  const { kind, timeMicros } = trace.at(event)
  if (kind !== 'crash' && kind !== 'restart') return event
  let last = event
  for (let next = event + 1; next < trace.length; next += 1) {
    const step = trace.at(next)
    if (step.timeMicros !== timeMicros || (step.kind !== kind && step.kind !== 'lost')) break
    last = next
  }
  return last
}

/** The steps among the events, the step before each on its node, and each node's last step. */
function stepsToObserve(trace: Trace, events: readonly number[]): TraceEvent[] {
  const drawn = new Set(events)
  const steps = new Set<TraceEvent>()
  /** By node: its latest step, and the steps since it was last up. */
  const latest = new Map<number, TraceEvent[]>()
  const last = lastOfSameFault(trace, events.at(-1) ?? -1)
  for (let event = 0; event <= last; event += 1) {
    const step = trace.at(event)
    if (step.kind === 'fault' || step.kind === 'lost' || step.kind === 'reply') continue
    const before = latest.get(step.node) ?? []
    if (drawn.has(event)) for (const one of [...before, step]) steps.add(one)
    latest.set(step.node, step.kind === 'crash' ? [...before, step] : [step])
  }
  for (const step of [...latest.values()].flat()) steps.add(step)
  return [...steps].sort((left, right) => left.event - right.event)
}

function logEndOf(disk: Disk): LogEnd {
  const { position, durablePosition, checkpointPosition } = disk
  const length = Math.min(maxRecords, position - checkpointPosition)
  const records = Array.from({ length }, (_, i) => disk.recordAt(position - length + i))
  return { position, durablePosition, records }
}

/** The records that a sync has made durable, or that a crash has lost. */
function affectedRecords(kind: TraceEvent['kind'], before: LogEnd, after: LogEnd): unknown[] {
  if (kind === 'crash') return recordsBetween(before, after.position, before.position)
  if (kind !== 'durable') return []
  return recordsBetween(before, before.durablePosition, after.durablePosition)
}

function recordsBetween({ position, records }: LogEnd, from: number, to: number): unknown[] {
  const first = position - records.length
  return records.slice(Math.max(0, from - first), Math.max(0, to - first))
}
