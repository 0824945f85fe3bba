import { pluralize, secondsText, timeSpan } from '../../base/quantity.ts'
import { listText } from '../../model/caption-text.ts'
import { maxOf } from '../../model/index.ts'
import { examined } from '../../model/verdict.ts'
import type { Holders } from '../harness/holders/holders.ts'
import { oldLeaderStepsDown } from '../harness/holders/leaders.ts'
import { minLimitMicros } from '../harness/holders/lease-outages.ts'
import { oneHolder, uniqueTokens } from '../harness/holders/mutual-exclusion.ts'
import { hasPassMarks } from '../harness/long-outage.ts'
import type { TestRun } from '../harness/test-run.ts'
import { propertyResult } from '../history/properties.ts'
import { eventuallyOneLeader } from './holder-evidence.ts'
import type { TestProperty } from './test-property.ts'

/** The properties of a system's lock and election, in a run that no violation has ended. */
export function holderProperties(run: TestRun): TestProperty[] {
  const { holders } = run
  if (!holders) return []
  const { lock, election } = holders.leases
  const { tokens } = holders.counts
  const when = `${secondsText(run.timeline.testMicros - holders.faultsEndedMicros, { decimals: 0 })} after the faults`
  return [
    mutualExclusion(holders),
    ...(tokens > 0 ? [propertyResult(uniqueTokens, examined(tokens, 'token'))] : []),
    ...(election ? [leadersStepDown(holders), eventualLeader(holders, when)] : []),
    ...(lock?.isEventuallyAcquired ? [eventualAcquisition(holders, when)] : []),
    ...takeoverCoverage(run, holders),
  ]
}

function mutualExclusion({ counts, leases }: Holders): TestProperty {
  const { locks, elections, accepted, refused } = counts
  if (!leases.lock && accepted + refused === 0)
    return propertyResult(oneHolder, { count: 0, text: 'no leader called act()' })
  const text = `${pluralize(accepted, 'action')} of ${pluralize(locks + elections, 'holder')}, and ${refused} refused`
  const undecided =
    leases.lock && locks === 0
      ? 'no host called acquired()'
      : accepted === 0
        ? `no action was accepted${refused > 0 ? `, and ${refused} were refused` : ': wrap each write to the resource in act()'}`
        : undefined
  const result = propertyResult(oneHolder, { count: accepted, text }, undefined, undecided)
  return { ...result, needsOneSeed: true }
}

function leadersStepDown({ counts: { elections: count }, elections }: Holders): TestProperty {
  const micros = maxOf(
    [...elections.values()].map((one) => one.maxOverlapMicros),
    0,
  )
  const overlap = micros > 0 ? `; two running hosts both led for up to ${timeSpan(micros)}` : ''
  const replaced = examined(count - elections.size, 'new leader')
  return propertyResult(oldLeaderStepsDown, { ...replaced, text: replaced.text + overlap })
}

function eventualLeader({ elections, faultsEndedMicros }: Holders, when: string): TestProperty {
  const name = eventuallyOneLeader
  const violated = (detail: string) => ({ name, verdict: 'violated', detail }) as const
  if (elections.size === 0) return violated(`no host had called elected(), even ${when}`)
  for (const [election, leaders] of elections) {
    const hosts = leaders.current.map(({ host }) => host)
    if (!leaders.isStable(faultsEndedMicros))
      return {
        name,
        verdict: 'inconclusive',
        detail: `the leader of '${election}' still kept changing ${when}`,
      }
    if (hosts.length === 0) return violated(`no host led '${election}', even ${when}`)
    if (hosts.length > 1) return violated(`${listText(hosts)} still led '${election}' ${when}`)
  }
  return propertyResult(name, examined(elections.size, 'election'))
}

function eventualAcquisition(holders: Holders, when: string): TestProperty {
  const name = 'eventually the lock is acquired again'
  if (holders.isLockAcquiredAgain) return propertyResult(name, examined(1, 'acquisition'))
  const { lastLock } = holders
  const last = lastLock
    ? `The last holder was ${lastLock.host}, from ${secondsText(lastLock.acquired.micros, { decimals: 3 })}`
    : 'No host ever did'
  const detail = `no host called acquired() in the ${when}. ${last}`
  return { name, verdict: 'violated', detail }
}

/** If the real lease is longer than the system says, no pause outlasts it, and a missing fence goes unnoticed. */
function takeoverCoverage({ plan }: TestRun, { counts, leases }: Holders): TestProperty[] {
  const { nemeses } = plan.settings
  const isAimed = nemeses.length > 0 && plan.faults.some((spec) => spec.startsWith('pause:holder'))
  // Other seeds have the aimed pauses, unless these settings leave no room for them.
  const mayHaveNone = hasPassMarks(plan.settings) || plan.endMicros < minLimitMicros(leases)
  if (counts.takeovers === 0 && !isAimed && !(mayHaveNone && nemeses.includes('pause'))) return []
  const contender = leases.lock ? 'another host asks for the lock' : 'there is another candidate'
  const undecided =
    counts.takeovers > 0
      ? undefined
      : `no host took over from a stalled holder. Run more seeds. Also check that leaseMs is not below the real lease, that ${contender}, and that --for leaves room for a pause of that length`
  const takeovers = examined(counts.takeovers, 'takeover')
  const result = propertyResult('a stalled holder loses its lease', takeovers, undefined, undecided)
  return [{ ...result, needsOneSeed: true }]
}
