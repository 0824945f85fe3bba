import { Random } from '@quorate/primitives/random'
import type { Micros, NodeId } from '@quorate/protocol-api'
import type { FaultAction, Target } from '@quorate/simulator/simulation/faults/fault'
import {
  between,
  instantMicros,
  leader,
  nodeFault,
  partitionOf,
  shuffledVictims,
  timingOf,
  victimsOf,
} from '../planned-faults.ts'
import { drawShutdowns } from '../planned-shutdowns.ts'
import { deploymentOf, drawLastingCrashes, mayRestart } from '../role-faults.ts'
import {
  type BasicFaultKind,
  basicFaultKinds,
  faultKinds,
  hasPassMarks,
  hostsOf,
  isExtraFaultKind,
  limitMicrosOf,
  numberOf,
  type TestSettings,
  workloadNamed,
} from '../settings.ts'
import { stepTriggers, type TestFault } from '../test-fault.ts'
import type { Draft, Draw } from './draft.ts'
import { extraFaults } from './extra-faults.ts'

/**
 * The share of the seeds that have a single kind of fault. Some bugs need one fault many times in an otherwise
 * healthy cluster, and a mix of faults rarely provides that.
 */
const singleKindShare = 1 / 3

/** Short faults of a random subset of the kinds, at random times. */
export function drawMixedFaults({ settings, fixed, seed, random }: Draw): Draft {
  const basic = basicKindsOf(settings)
  const isSingleKind = basic.length > 0 && random.split('single').bernoulli(singleKindShare)
  const randomFaults = random
    .shuffle([...basic])
    .slice(0, isSingleKind ? 1 : 1 + random.below(Math.max(1, basic.length)))
  const endMicros = limitMicrosOf(settings)
  const others = basicFaults(randomFaults, settings, endMicros, fixed.faultIntervalSeconds, random)
  const hasKills = settings.randomFaults.includes('kill')
  const extras = extraKindsOf(settings).flatMap((kind) => {
    const ofKind = new Random(seed).split(kind)
    if (basic.length > 0 && (isSingleKind || !ofKind.bernoulli(0.5))) return []
    if (kind === 'shutdown') return shutdowns(settings, hasKills, ofKind)
    const nodes = (kind === 'reset' ? settings.nodeIds : hostsOf(settings).servers).map(numberOf)
    return extraFaults(kind, { nodes, randomFaults, others, endMicros }, ofKind)
  })
  const lasting = drawLastingCrashes(settings, endMicros, new Random(seed).split('lasting crashes'))
  const hasShutdowns = extras.some(({ action }) => action.kind === 'shutdown')
  return {
    faults: [...others, ...extras, ...lasting],
    endMicros,
    settings: { randomFaults },
    plan: hasKills && hasShutdowns ? { skipsRolesWithoutListener: true } : {},
  }
}

/** Beside kills, shutdowns take only the last third of a run, since each restart is costly. */
function shutdowns(settings: TestSettings, hasKills: boolean, random: Random): TestFault[] {
  // A process may be out of service for its whole grace period, which would decide a pass mark.
  if (hasKills && hasPassMarks(settings)) return []
  const endMicros = limitMicrosOf(settings)
  return drawShutdowns(settings, hasKills ? (2 * endMicros) / 3 : 0, endMicros, random)
}

/** The order in which the user has named the kinds must not change the plan. */
export function basicKindsOf(settings: TestSettings): BasicFaultKind[] {
  const mayCrash = hostsOf(settings).servers.some((host) => mayRestart(settings, host))
  return basicFaultKinds.filter(
    (name) =>
      settings.randomFaults.includes(name) &&
      (mayCrash || name === 'partition' || name === 'pause'),
  )
}

function extraKindsOf({ randomFaults }: TestSettings) {
  return faultKinds.filter(isExtraFaultKind).filter((name) => randomFaults.includes(name))
}

/**
 * The cluster starts in calm. A fault is followed by at least as much calm as it took, or in some seeds soon by the next.
 * @param intervalSeconds the mean calm between faults, if the user has chosen it
 */
function basicFaults(
  randomFaults: readonly BasicFaultKind[],
  settings: TestSettings,
  endMicros: Micros,
  intervalSeconds: number | undefined,
  random: Random,
): TestFault[] {
  const pace = random.split('pace')
  // To a client that retries, faults in quick succession are one long outage.
  const limitsOutages = settings.nodeIds.some(
    (host) => deploymentOf(settings, host).maxOutageMicros,
  )
  const quickShare = limitsOutages ? 0 : pace.pick([0, 0, 0.6])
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
