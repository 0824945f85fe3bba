import type { Protocol } from '@quorate/protocol-api'
import { triggersIn } from '../../simulation/triggers/timing.ts'
import {
  namedTriggersOf,
  schemaTriggersOf,
  type TriggerDescription,
} from '../../simulation/triggers/trigger-list.ts'
import { TriggerWatcher } from '../../simulation/triggers/trigger-watcher.ts'
import { storeTriggers } from '../store/store.triggers.ts'
import type { Plan } from './plan.ts'

/** The triggers of a protocol under a workload, except those for each kind of message and record. */
export function triggersOf(protocol: Protocol, workload?: string): TriggerDescription[] {
  const ofWorkload = workload === 'store' ? Object.entries(storeTriggers) : []
  return [...namedTriggersOf(protocol), ...ofWorkload.map(([name, what]) => ({ name, what }))]
}

/** The names of all triggers that the faults and requests of a run may wait for. */
export function triggerNamesOf(protocol: Protocol, workload: string): string[] {
  return [...triggersOf(protocol, workload).map(({ name }) => name), ...schemaTriggersOf(protocol)]
}

/** @internal Undefined for a run that waits for no trigger, which then pays nothing for them. */
export function triggerWatcherOf({
  protocol,
  faults,
  requests = [],
}: Plan): TriggerWatcher | undefined {
  const chained = [...faults, ...requests].filter(({ chain }) => chain)
  return chained.length > 0 ? new TriggerWatcher(protocol, chained.flatMap(triggersIn)) : undefined
}
