import { Random } from '../../base/random.ts'
import { type Micros, microsPerSecond, type NodeId } from '../../model/index.ts'
import type { FaultAction, Target } from '../../simulator/faults/fault.ts'
import { drawLeaseOutages } from './holders/lease-outages.ts'
import { drawLongOutage, faultsWith, type LongOutage } from './long-outage.ts'
import { drawLongPauses } from './long-pauses.ts'
import { drawPlan, type PlannedRequest, type TestPlan } from './plan.ts'
import {
  nodeFault,
  partitionOf,
  plannedFaults,
  shuffledVictims,
  timingOf,
  victimsOf,
} from './planned-faults.ts'
import { shutdownsOfSeed } from './planned-shutdowns.ts'
import { withBursts } from './request-bursts.ts'
import { drawLastingCrashes, mayRestart } from './role-faults.ts'
import {
  type BasicFaultKind,
  basicFaultKinds,
  faultKinds,
  hostsOf,
  isExtraFaultKind,
  latencyDistributions,
  numberOf,
  type TestSettings,
  workloadNamed,
} from './settings.ts'
import { between, extraFaults, instantMicros, leader, legacyResets } from './swarm-extras.ts'
import { stepTriggers, type TestFault } from './test-fault.ts'

const latenciesMs = [0, 2, 10, 25, 50, 80]
/**
 * The share of the seeds that have a single kind of fault. Some bugs need one fault many times in an otherwise
 * healthy cluster, and a mix of faults rarely provides that.
 */
const singleKindShare = 1 / 3

/** The settings that the user has given. A search chooses the others. */
export type FixedSettings = Partial<
  Pick<
    TestSettings,
    'latencyMs' | 'latencyDistribution' | 'timeLimitSeconds' | 'faultIntervalSeconds'
  >
>

/**
 * A plan for swarm testing (Groce et al., 2012): each seed has its own latency and its own subset of the faults.
 * Some seeds also have a long outage. Some seeds of a system have long pauses, outages that outlast its
 * lease, bursts of requests, shutdowns, or hosts that stay down.
 * @param hasLegacyResets draws the resets of 0.6, and leaves out the outages and bursts that 0.6 did not have
 */
export function drawSwarmPlan(
  settings: TestSettings,
  seed: number,
  given: FixedSettings,
  hasLegacyResets = false,
): TestPlan {
  const random = new Random(seed).split('swarm')
  const basic = basicKindsOf(settings)
  const isSingleKind = basic.length > 0 && random.split('single').bernoulli(singleKindShare)
  const isTimeLimitFixed = given.timeLimitSeconds !== undefined
  const outage = drawOutage({ ...settings, ...given }, seed, isTimeLimitFixed, hasLegacyResets)
  const own = {
    ...settings,
    latencyMs: random.pick(latenciesMs),
    latencyDistribution: random.pick(latencyDistributions),
    ...given,
    ...(outage && { timeLimitSeconds: outage.timeLimitSeconds }),
    randomFaults: random
      .shuffle([...basic])
      .slice(0, isSingleKind ? 1 : 1 + random.below(Math.max(1, basic.length))),
  }
  const endMicros = Math.round(own.timeLimitSeconds * microsPerSecond)
  const shutdowns = shutdownsOfSeed(settings, seed, {
    endMicros,
    hasOutage: outage !== undefined,
    isTimeLimitFixed,
  })
  const timeLimitSeconds = own.timeLimitSeconds + shutdowns.addedMicros / microsPerSecond
  const plan = drawPlan({ ...own, timeLimitSeconds }, seed)
  const others = swarmFaults(own.randomFaults, own, endMicros, given.faultIntervalSeconds, random)
  const extras = extraKindsOf(settings).flatMap((kind) => {
    const ofKind = new Random(seed).split(kind)
    const nodes = (kind === 'reset' ? own.nodeIds : hostsOf(own).servers).map(numberOf)
    if (hasLegacyResets && kind === 'reset')
      return basic.includes('partition') ? legacyResets(nodes, endMicros, ofKind) : []
    const isChosen = basic.length === 0 || (!isSingleKind && ofKind.bernoulli(0.5))
    return isChosen
      ? extraFaults(kind, { nodes, randomFaults: own.randomFaults, others, endMicros }, ofKind)
      : []
  })
  const drawn = [...others, ...extras]
  const faults = [
    ...(outage ? faultsWith(outage, drawn) : drawn),
    ...shutdowns.faults,
    ...drawLastingCrashes(settings, endMicros, new Random(seed).split('lasting crashes')),
  ]
  const hasKills = settings.randomFaults.includes('kill')
  const hasBursts = workloadNamed(own.workload).system !== undefined && !hasLegacyResets
  return {
    ...plan,
    requests: requestsOf(plan, shutdowns.addedMicros, outage, hasBursts),
    faults: plannedFaults(own, faults, random),
    isSwarm: true,
    ...(shutdowns.faults.length > 0 && hasKills && { skipsRolesWithoutListener: true }),
  }
}

function drawOutage(
  settings: TestSettings,
  seed: number,
  isTimeLimitFixed: boolean,
  hasLegacyResets: boolean,
): LongOutage | undefined {
  const long = drawLongOutage(settings, basicKindsOf(settings), seed, isTimeLimitFixed)
  if (long || hasLegacyResets) return long
  return (
    drawLeaseOutages(settings, seed, isTimeLimitFixed) ??
    drawLongPauses(settings, seed, isTimeLimitFixed)
  )
}

/** The order in which the user has named the kinds must not change the plan. */
function basicKindsOf(settings: TestSettings): BasicFaultKind[] {
  const mayCrash = hostsOf(settings).servers.some((host) => mayRestart(settings, host))
  return basicFaultKinds.filter(
    (name) =>
      settings.randomFaults.includes(name) &&
      (mayCrash || name === 'partition' || name === 'pause'),
  )
}

function extraKindsOf({ randomFaults }: TestSettings) {
  return faultKinds
    .filter(isExtraFaultKind)
    .filter((name) => name !== 'shutdown')
    .filter((name) => randomFaults.includes(name))
}

/** @param addedMicros the time for shutdowns at the end of the plan, whose requests leave the earlier ones as they are */
function requestsOf(
  { requests, endMicros, seed, settings }: TestPlan,
  addedMicros: Micros,
  outage: LongOutage | undefined,
  hasBursts: boolean,
): readonly PlannedRequest[] {
  const isAdded = ({ atMicros }: PlannedRequest) =>
    addedMicros > 0 && atMicros > endMicros - addedMicros
  const earlier = requests.filter(
    (request) => !isAdded(request) && (outage?.keepsRequestAt(request.atMicros) ?? true),
  )
  if (!hasBursts) return earlier
  const random = new Random(seed).split('bursts')
  return [earlier, requests.filter(isAdded)]
    .flatMap((part) => withBursts(part, settings.concurrency, random))
    .sort((one, other) => one.atMicros - other.atMicros)
}

/**
 * The cluster starts in calm. A fault is followed by at least as much calm as it took, or in some seeds soon by the next.
 * @param intervalSeconds the mean calm between faults, if the user has chosen it
 */
function swarmFaults(
  randomFaults: readonly BasicFaultKind[],
  settings: TestSettings,
  endMicros: Micros,
  intervalSeconds: number | undefined,
  random: Random,
): TestFault[] {
  const pace = random.split('pace')
  const quickShare = pace.pick([0, 0, 0.6])
  const faults: TestFault[] = []
  const crashes = randomFaults.filter((name) => name === 'kill' || name === 'power-loss')
  let atMicros = Math.min(between(random, 2_000, 3_500), 1_000 * Math.ceil(endMicros / 4_000))
  while (randomFaults.length > 0 && atMicros < endMicros) {
    const kind = random.pick(randomFaults)
    const nodes = shuffledVictims(kind, settings, random)
    // A long fault outlasts a typical election timeout.
    const [short, long] = [between(random, 10, 500), between(random, 2_500, 4_000)]
    const isCrash = kind === 'kill' || kind === 'power-loss'
    const forMicros = random.pick(
      isCrash ? [instantMicros, instantMicros, short, long] : [short, long, long, long],
    )
    for (const fault of faultsOf(kind, nodes, settings, atMicros, random))
      faults.push({ ...fault, forMicros })
    if (crashes.length > 0 && random.bernoulli(0.8))
      faults.push(
        crashInRecovery(
          random.pick(crashes),
          settings,
          atMicros + between(random, 200, 700),
          random,
        ),
      )
    const calmMicros = Math.max(forMicros, between(random, 3_000, 5_000))
    atMicros += forMicros
    if (intervalSeconds !== undefined) atMicros += between(pace, 0, 2_000 * intervalSeconds)
    else if (pace.bernoulli(quickShare)) atMicros += between(pace, 0, pace.pick([20, 300, 1_500]))
    else atMicros += calmMicros
  }
  return faults
}

function faultsOf(
  kind: BasicFaultKind,
  shuffled: readonly NodeId[],
  settings: TestSettings,
  atMicros: Micros,
  random: Random,
): Omit<TestFault, 'forMicros'>[] {
  if (kind === 'partition')
    return networkFaults(shuffled, random).map((action) => ({ action, atMicros }))
  const nodes = kind === 'pause' ? shuffled.slice(0, 1) : victimsOf(shuffled, false, random)
  const isServer = hostsOf(settings).servers.includes(`n${shuffled[0]}`)
  const target: Target =
    isServer && random.bernoulli(kind === 'pause' ? 0.8 : 0.4) ? leader : { kind: 'nodes', nodes }
  // A node that is paused just after it has sent a message finds the reply when it resumes.
  const trigger = kind === 'pause' ? 'send' : random.pick(stepTriggers)
  return [
    {
      ...nodeFault(kind, target),
      ...timingOf(atMicros, random.bernoulli(0.7) ? trigger : undefined),
    },
  ]
}

function networkFaults(shuffled: readonly NodeId[], random: Random): FaultAction[] {
  const [first, second] = shuffled
  if (first === undefined || second === undefined) return []
  return random.pick<FaultAction[]>([
    [{ kind: 'isolate', target: leader }],
    partitionOf(shuffled, false, random),
    [{ kind: 'partition', groups: [[first], [second]] }],
    [{ kind: 'cut', from: [first], to: shuffled.slice(1).sort((one, other) => one - other) }],
  ])
}

/**
 * While the cluster recovers, a node restarts just after it has reported a fact, or has made a promise such as a vote.
 * The servers of a system mostly have storage code of their own, so their power also fails while a write can still tear.
 */
function crashInRecovery(
  kind: 'kill' | 'power-loss',
  { workload }: TestSettings,
  atMicros: Micros,
  random: Random,
): TestFault {
  const mayTear = kind === 'power-loss' && workloadNamed(workload).system !== undefined
  const afterPromise = () => (random.bernoulli(0.2) ? 'fact' : 'ack')
  const trigger = mayTear && random.bernoulli(0.5) ? 'write' : afterPromise()
  return {
    ...nodeFault(kind, { kind: 'it' }),
    ...timingOf(atMicros, trigger),
    forMicros: instantMicros,
  }
}
