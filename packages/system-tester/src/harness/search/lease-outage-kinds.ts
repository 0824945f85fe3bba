import type { Random } from '@quorate/primitives/random'
import type { Target } from '@quorate/simulator/simulation/faults/fault'
import { servicesOf } from '../../messages/workload.ts'
import { holder, nodeFault, targetOf } from '../planned-faults.ts'
import { crashKindsOf, hasSessions, hostsToCrash, mayRestart } from '../role-faults.ts'
import { type TestSettings, workloadNamed } from '../settings.ts'
import type { TestFault } from '../test-fault.ts'

/** A fault without its times. */
export interface OutageKind extends Pick<TestFault, 'action' | 'losesPower'> {
  /** The triggers that it waits for, in order. */
  readonly triggers?: readonly string[]
  /** Whether the next holder is stalled within its lease, around the end of this outage. */
  readonly stallsSuccessor?: true
  /** Whether the holder's connections are reset as the outage begins. */
  readonly resetsConnections?: true
}

const maxSends = 3
const maxSendsToRelease = 6

/** The outages of the holder that the kinds of fault allow. A leader may never act, so some wait for no trigger. */
export function outagesOfHolder(settings: TestSettings): OutageKind[] {
  const { randomFaults, services, crash, lock, election } = partsOf(settings)
  if (!lock && !election) return []
  const mayCrashHolder = hostsToCrash(settings).length > 0
  const atEachMoment = (kind: OutageKind): OutageKind[] => [
    ...(election ? [kind] : []),
    ...(lock ? [{ ...kind, triggers: ['acquired'] }] : []),
    // The action may begin with a check of the lock.
    { ...kind, triggers: ['acting', 'send'] },
    ...(election ? [{ ...kind, triggers: ['acting'] }] : []),
  ]
  const whileHolding = (kind: OutageKind) => [lock ? { ...kind, triggers: ['acquired'] } : kind]
  // The holder can then still reach the resource.
  const cutOffFromService: OutageKind = {
    action: { kind: 'partition', groups: [], sides: [[holder], [targetOf(services)]] },
  }
  const mayPartition = randomFaults.includes('partition')
  return [
    randomFaults.includes('pause') && atEachMoment(nodeFault('pause', holder)),
    mayCrashHolder && crash && whileHolding(nodeFault(crash, holder)),
    mayPartition && services.length > 0 && whileHolding(cutOffFromService),
    mayPartition && atEachMoment(isolate(holder)),
  ].flatMap((kinds) => kinds || [])
}

/** These stall a holder just before it acts. They spare a lock that is tested already, or a busy one would get them all. */
export function outagesBeforeActions(settings: TestSettings): OutageKind[] {
  const { randomFaults, lock } = partsOf(settings)
  if (!lock) return []
  const kinds = [
    randomFaults.includes('pause') && nodeFault('pause', holder),
    randomFaults.includes('partition') && isolate(holder),
  ]
  return kinds.flatMap((kind) => (kind ? { ...kind, triggers: ['untested-action'] } : []))
}

/** A paused holder keeps a lock that belongs to its session, so every second pause also ends the holder's sessions. */
export function withSessionResets(
  settings: TestSettings,
  kinds: readonly OutageKind[],
): OutageKind[] {
  const mayReset = hasSessions(settings) && settings.randomFaults.includes('reset')
  return kinds.map((kind, i) =>
    mayReset && kind.action.kind === 'pause' && i % 2 === 1
      ? { ...kind, resetsConnections: true }
      : kind,
  )
}

/**
 * These stall a holder after it has begun to act, each at a later send, so that its release arrives when the lock has
 * another holder. That does harm only if a third host gets the lock before the second has acted.
 */
export function outagesBeforeRelease(
  { action }: OutageKind,
  count: number,
  turn: number,
): OutageKind[] {
  return Array.from({ length: count }, (_, i) => {
    const sends = Array<string>(1 + ((turn * count + i) % maxSendsToRelease)).fill('send')
    return { action, triggers: ['acting', ...sends], stallsSuccessor: true }
  })
}

/** The outages of the lock service, and of a host that may be waiting for its turn or be about to get the lock. */
export function outagesOfOthers(settings: TestSettings, random: Random): OutageKind[] {
  const { randomFaults, services, crash, lock } = partsOf(settings)
  const name = random.pick(settings.nodeIds.filter((one) => !services.includes(one)))
  const host = targetOf([name])
  const triggers = lock ? Array<string>(1 + random.below(maxSends)).fill('send') : []
  const crashing = services.filter((one) => mayRestart(settings, one))
  return [
    crash && crashing.length > 0 && nodeFault(crash, targetOf(crashing)),
    crash && mayRestart(settings, name) && { ...nodeFault(crash, host), triggers },
    randomFaults.includes('pause') && nodeFault('pause', host),
    randomFaults.includes('partition') && isolate(host),
  ].flatMap((kind) => kind || [])
}

function partsOf(settings: TestSettings) {
  const workload = workloadNamed(settings.workload)
  const [crash] = crashKindsOf(settings)
  const { randomFaults } = settings
  return { randomFaults, services: servicesOf(workload), crash, ...workload.system?.leases }
}

function isolate(target: Target): OutageKind {
  return { action: { kind: 'isolate', target } }
}
