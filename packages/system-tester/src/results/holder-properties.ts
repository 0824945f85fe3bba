import { pluralize, secondsText, timeText } from '@quorate/primitives/quantity'
import { type Examined, examined } from '@quorate/protocol-api/contract/verdict'
import { listText } from '@quorate/protocol-api/text/caption-text'
import type { Holders } from '../harness/holders/holders.ts'
import { oldLeaderStepsDown } from '../harness/holders/leaders.ts'
import { oneHolder } from '../harness/holders/mutual-exclusion.ts'
import { otherKinds } from '../harness/holders/stale-actions.ts'
import { risingTokens, uniqueTokens } from '../harness/holders/token-order.ts'
import { hostsToStrike } from '../harness/role-faults.ts'
import type { TestRun } from '../harness/test-run.ts'
import { propertyResult } from '../history/properties.ts'
import { eventuallyOneLeader, lockIsAcquiredAgain } from './holder-evidence.ts'
import type { TestProperty } from './test-property.ts'

/** The properties of a system's lock and election, in a run that no violation has ended. */
export function holderProperties(run: TestRun): TestProperty[] {
  const { holders } = run
  if (!holders) return []
  const { lock, election } = holders.leases
  const { tokens } = holders.counts
  const when = `${secondsText(run.timeline.testMicros - holders.faultsEndedMicros, { decimals: 0 })} after the faults`
  const deferred = holders.deferred.map(
    ({ property: name, host, why }): TestProperty => ({
      name,
      verdict: 'violated',
      detail: `${host} ${why}`,
    }),
  )
  const others = [
    mutualExclusion(holders),
    ...(tokens > 0 ? tokenProperties(holders) : []),
    ...(election ? [leadersStepDown(holders), eventualLeader(holders, when)] : []),
    ...(lock?.isEventuallyAcquired ? [eventualAcquisition(holders, when)] : []),
    ...(holders.suspicion ? [] : staleActionCoverage(run, holders)),
    ...(election ? takeoverCoverage(run, holders) : []),
  ]
  return [...others.filter(({ name }) => !deferred.some((one) => one.name === name)), ...deferred]
}

/**
 * A property that a correct system may never exercise, for example because its leader never changes.
 * @param ifUnexercised what was lacking if the count is 0
 */
function ifExercised(name: string, evidence: Examined, ifUnexercised: string): TestProperty {
  return evidence.count > 0
    ? { ...propertyResult(name, evidence), needsOneSeed: true }
    : propertyResult(name, { count: 0, text: ifUnexercised })
}

function tokenProperties({ tokenOrders }: Holders): TestProperty[] {
  const tokens = tokenOrders.reduce((sum, one) => sum + one.checkedTokens, 0)
  const pairs = tokenOrders.reduce((sum, one) => sum + one.comparedPairs, 0)
  return [
    ifExercised(uniqueTokens, examined(tokens, 'token'), 'only one host got tokens for each name'),
    ifExercised(
      risingTokens,
      examined(pairs, 'pair of tokens', 'pairs of tokens'),
      'no two tokens were granted in an order that is certain',
    ),
  ]
}

function mutualExclusion({ counts, leases, suspicion, haveTwoActed }: Holders): TestProperty {
  if (suspicion) {
    const detail = `${suspicion.host} ${suspicion.why}. But an action made several requests, and only a later one came too late. If that one is the write, this is a violation. Put only the write inside act()`
    return { name: oneHolder, verdict: 'inconclusive', detail }
  }
  const { locks, elections, accepted, refused } = counts
  if (!leases.lock && accepted + refused === 0)
    return propertyResult(oneHolder, { count: 0, text: 'no leader called act()' })
  const assumption = leases.lock?.isUnfenced
    ? 'assuming that no fault stalls a holder past its lease before it acts: '
    : ''
  const text = `${assumption}${pluralize(accepted, 'action')} of ${pluralize(locks + elections, 'holder')}, and ${refused} refused or failed`
  const undecided =
    leases.lock && locks === 0
      ? 'no host called acquired()'
      : accepted === 0
        ? `no action was accepted${refused > 0 ? `, and ${refused} were refused or failed` : ': wrap each write to the resource in act()'}`
        : undefined
  const evidence = { count: haveTwoActed ? accepted : 0, text }
  return undecided === undefined
    ? ifExercised(oneHolder, evidence, 'only one holder of each name acted')
    : { ...propertyResult(oneHolder, evidence, undefined, undecided), needsOneSeed: true }
}

function leadersStepDown({ elections }: Holders): TestProperty {
  const count = [...elections.values()].reduce((sum, one) => sum + one.replacements, 0)
  return ifExercised(
    oldLeaderStepsDown,
    examined(count, 'replaced leader'),
    'no leader was replaced, unless a fault had killed it',
  )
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
    if (hosts.length === 0)
      return violated(
        `no host led '${election}', even ${when}. The last leader was ${leaders.last?.host}`,
      )
    if (hosts.length > 1) return violated(`${listText(hosts)} still led '${election}' ${when}`)
  }
  return propertyResult(name, examined(elections.size, 'election'))
}

function eventualAcquisition(holders: Holders, when: string): TestProperty {
  const name = lockIsAcquiredAgain
  if (holders.isLockAcquiredAgain) return propertyResult(name, examined(1, 'acquisition'))
  const { lastLock } = holders
  const last = lastLock
    ? `The last holder was ${lastLock.host}, from ${timeText(lastLock.acquired.micros)}`
    : 'No host ever did'
  const detail = `no host called acquired() in the ${when}. ${last}`
  return { name, verdict: 'violated', detail }
}

const longerLease = 'Also check that leaseMs is not below the real lease'

/** Without such an action, a missing fence goes unnoticed. The faults that a user names need not cause one. */
function staleActionCoverage({ plan }: TestRun, { staleActions }: Holders): TestProperty[] {
  const isExpected = plan.settings.randomFaults.some(
    (name) => name === 'pause' || name === 'partition',
  )
  return [...staleActions.counts].flatMap(([kind, count]) => {
    if (count === 0 && !isExpected) return []
    const undecided =
      count > 0
        ? undefined
        : `no action was refused by another host after its holder had been replaced. Run more seeds, or raise --for if jobs are long or rare. ${longerLease}, that another host competes for the same name, and that no timeout ends the action`
    const name = `a former holder of ${kind === otherKinds ? 'another lock' : `'${kind}'`} tries to act`
    return {
      ...propertyResult(name, examined(count, 'action'), undefined, undecided),
      needsOneSeed: true as const,
    }
  })
}

function takeoverCoverage({ plan }: TestRun, { counts: { takeovers } }: Holders): TestProperty[] {
  const { settings } = plan
  const isExpected = settings.randomFaults.includes('pause') && hostsToStrike(settings).length > 1
  if (takeovers === 0 && !isExpected) return []
  const undecided =
    takeovers > 0
      ? undefined
      : `no host was elected while the leader was paused. Run more seeds, and leave room in --for for such a pause. ${longerLease}, and that there is another candidate`
  const result = propertyResult(
    'a paused leader is replaced',
    examined(takeovers, 'election'),
    undefined,
    undecided,
  )
  return [{ ...result, needsOneSeed: true }]
}
