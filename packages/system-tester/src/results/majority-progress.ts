import { secondsText } from '@quorate/primitives/quantity'
import { microsPerSecond } from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import {
  type MinorityOutage,
  maxFailoverMicros,
  minLongOutageMicros,
  minorityOutagesOf,
} from '../harness/minority-outages.ts'
import { hostsOf } from '../harness/settings.ts'
import type { TestRun } from '../harness/test-run.ts'
import { propertyResult } from '../history/properties.ts'
import { servicesOf } from '../messages/workload.ts'
import type { TestProperty } from './test-property.ts'

const name = 'a majority makes progress during the faults'

/** The probes after the faults would pass a cluster that tolerates no fault at all. */
export function majorityProgress(run: TestRun): TestProperty[] {
  const outages = minorityOutagesOf(run)
  const [stall] = outages
    .filter(({ hasServed, askedMicros }) => !hasServed && askedMicros >= minLongOutageMicros)
    .sort((one, other) => other.askedMicros - one.askedMicros)
  if (stall) return [stallResult(stall)]
  const { length } = outages.filter(({ hasServed }) => hasServed)
  if (length > 0)
    return [{ ...propertyResult(name, examined(length, 'long outage')), needsOneSeed: true }]
  const text = whyUnchecked(run)
  return text === undefined ? [] : [propertyResult(name, { count: 0, text })]
}

function stallResult(outage: MinorityOutage): TestProperty {
  const { minority, fromMicros, askedMicros, lastFailure: last } = outage
  const seconds = (micros: number) => `${Math.floor(micros / microsPerSecond)} s`
  const detail = `no write succeeded in the ${seconds(askedMicros)} after ${seconds(fromMicros)}, although the faults affected only ${minority.join(', ')}; the last one, on ${last?.node}, ended with ${last?.error}`
  if (last && askedMicros >= maxFailoverMicros)
    return { name, verdict: 'violated', detail, node: last.node, events: [last.index] }
  const advice = `The nodes’ timeouts may be longer than that: a fault of ${seconds(maxFailoverMicros + minLongOutageMicros)} decides it`
  return { name, verdict: 'inconclusive', detail: `${detail}. ${advice}`, needsOneSeed: true }
}

/** Undefined if nobody would expect the check. */
function whyUnchecked({ plan, workload, injector, facts }: TestRun): string | undefined {
  const hasOutage = injector.longestOutageMicros > 0 || injector.hasLastingCrash
  const { servers } = hostsOf(plan.settings)
  const roles = new Set(servers.map((node) => workload.system?.roles.get(node)))
  const isCluster = servers.length > 2 && roles.size === 1 && servicesOf(workload).length === 0
  if (!hasOutage || !isCluster) return undefined
  if (facts.leader === undefined)
    return workload.probes || workload.system ? 'no node logged "[quorate] leader TERM"' : undefined
  // In a search, the seeds with a long outage give the result.
  return plan.isSwarm
    ? undefined
    : `no fault of only a minority lasted ${secondsText(minLongOutageMicros)} while the others were asked to write`
}
