import { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond, minOf } from '@quorate/protocol-api'
import { servicesOf } from '../../messages/workload.ts'
import { minLongOutageMicros } from '../minority-outages.ts'
import {
  between,
  leader,
  nodeFault,
  partitionOf,
  shuffledVictims,
  targetOf,
  timingOf,
} from '../planned-faults.ts'
import {
  crashKindsOf,
  deploymentOf,
  hostsByRole,
  maxOutageMicrosOf,
  mayRestart,
} from '../role-faults.ts'
import { hostsOf, limitMicrosOf, numberOf, type TestSettings, workloadNamed } from '../settings.ts'
import { earliestMicros, type TestAction, type TestFault } from '../test-fault.ts'
import { type Draft, type Draw, fixedLimitMicros } from './draft.ts'
import { basicKindsOf, drawMixedFaults } from './mixed-faults.ts'

// Real systems have timeouts of many seconds or minutes, which the other faults of a search never outlast.

/** This outlasts a timeout of two minutes, and the 127 s after which TCP gives up connecting. */
const longOutageMicros = 150 * microsPerSecond
/** The time for requests that a given time limit must leave after the outage. */
const minTailMicros = 5 * microsPerSecond
/** Requests have their full rate for this long on either side of the start of an outage, and of its end. */
const marginMicros = 3 * microsPerSecond
const bursts = { maxCount: 10, requests: 20, minPeriodMicros: 5 * microsPerSecond }
/** A client may back off for a while, so a system gets a short burst of requests each second until its run ends. */
const tailBurstMicros = 200_000

type Outage = Pick<TestFault, 'action' | 'losesPower'>

/** The hosts of each role that may be down for long. */
export function longCrashes(settings: TestSettings): string[][] {
  if (crashKindsOf(settings).length === 0) return []
  const hosts = hostsOf(settings).servers.filter((host) => mayRestart(settings, host))
  return hostsByRole(settings, hosts)
}

/** The first crash of a role kills all its hosts, since only a refused connection makes a client use up its retries. */
export function drawLongCrash(draw: Draw): Draft | undefined {
  const { settings, turn, isRepeat, random } = draw
  const roles = longCrashes(settings)
  const hosts = roles[turn % roles.length] as string[]
  const kinds = crashKindsOf(settings)
  const kind = (isRepeat && hosts.length === 1 ? kinds.at(-1) : kinds[0]) as (typeof kinds)[number]
  const one = roles.length === 1 && hosts.length > 1 ? leader : targetOf([random.pick(hosts)])
  return outageOfRole(draw, nodeFault(kind, isRepeat ? one : targetOf(hosts)), hosts)
}

interface Cut {
  readonly hosts: readonly string[]
  /** Whether the clients still reach the host. A split brain shows only if they do. */
  readonly sparesClients: boolean
}

export function longCuts(settings: TestSettings): Cut[] {
  if (!settings.randomFaults.includes('partition') || settings.nodeIds.length < 2) return []
  const { servers } = hostsOf(settings)
  return hostsByRole(settings, servers).flatMap((hosts) => {
    const isCluster = hosts.length > 1 && hosts.length === servers.length
    const hasOthers = !isCluster || servers.length < settings.nodeIds.length
    return [
      ...(isCluster ? [{ hosts, sparesClients: true }] : []),
      ...(hasOthers ? [{ hosts, sparesClients: false }] : []),
    ]
  })
}

/** Cuts off one host of a role. A host that runs the user's code still reaches the roles with a lower `maxOutageMs`. */
export function drawLongCut(draw: Draw): Draft | undefined {
  const { settings, turn, random } = draw
  const cuts = longCuts(settings)
  const { hosts, sparesClients } = cuts[turn % cuts.length] as Cut
  if (sparesClients) {
    const sides = [[leader], [targetOf(hosts)]]
    return outageOfRole(draw, { action: { kind: 'partition', groups: [], sides } }, hosts)
  }
  const host = random.pick(hosts)
  const others = settings.nodeIds.filter((other) => other !== host)
  const isService = servicesOf(workloadNamed(settings.workload)).includes(host)
  const tolerant = others.filter(
    (other) =>
      isService ||
      (deploymentOf(settings, other).maxOutageMicros ?? Infinity) >= lengthFor(settings, [host]),
  )
  const groups = [[host], tolerant.length > 0 ? tolerant : others]
  const action: TestAction = { kind: 'partition', groups: groups.map((one) => one.map(numberOf)) }
  return outageOfRole(draw, { action }, [host])
}

function lengthFor(settings: TestSettings, hosts: readonly string[]): Micros {
  return minOf(
    hosts.map((host) => deploymentOf(settings, host).maxOutageMicros ?? longOutageMicros),
  )
}

/** The outage is the only fault of its run, since a later restart would cure a client that it has left stuck. */
function outageOfRole(draw: Draw, outage: Outage, hosts: readonly string[]): Draft | undefined {
  const { settings, fixed, isRepeat, random } = draw
  const atMicros = between(random, 2_000, 3_000)
  const roomMicros = fixedLimitMicros(draw) - atMicros - minTailMicros
  if (roomMicros < minTailMicros) return undefined
  const wanted = Math.min(lengthFor(settings, hosts), maxOutageMicrosOf(settings, outage))
  const forMicros = Math.min(wanted, roomMicros)
  const isKept = keptDuring(atMicros, forMicros, settings.rate)
  return {
    faults: [{ ...outage, ...timingOf(atMicros, isRepeat ? 'send' : undefined), forMicros }],
    endMicros: limitMicrosOf(settings) + (fixed.timeLimitSeconds === undefined ? forMicros : 0),
    keepsRequestAt: (micros) =>
      micros > atMicros + forMicros + marginMicros
        ? micros % microsPerSecond < tailBurstMicros
        : isKept(micros),
  }
}

/** The lengths of an outage of a program's nodes. Turns alternate between the two ranges. */
const rangesMs = [
  [145_000, 200_000],
  [12_000, 70_000],
] as const

/** For a program without roles. Other faults come before and after the outage, but leave the majority undisturbed. */
export function drawMinorityOutage(draw: Draw): Draft | undefined {
  const { settings, fixed, seed, turn } = draw
  const kinds = basicKindsOf(settings).filter(
    (name) => name !== 'partition' || settings.nodeIds.length > 1,
  )
  const random = new Random(seed).split('long outage')
  const limitMicros = limitMicrosOf(settings)
  const atMicros = between(random, 3_000, Math.max(3_000, Math.min(15_000, limitMicros / 4_000)))
  const [lowMs, highMs] = rangesMs[turn % 2 === 0 ? 0 : 1]
  const roomMicros = fixedLimitMicros(draw) - atMicros - minTailMicros
  const forMicros = Math.min(between(random, lowMs, highMs), roomMicros)
  if (kinds.length === 0 || forMicros < minLongOutageMicros) return undefined
  // Only in a partition do both sides keep running, as a split brain needs.
  const kind =
    kinds.includes('partition') && random.bernoulli(0.7) ? 'partition' : random.pick(kinds)
  const shuffled = shuffledVictims(kind, settings, random)
  const target = random.bernoulli(0.7)
    ? leader
    : ({ kind: 'nodes', nodes: shuffled.slice(0, 1) } as const)
  const cuts: TestAction[] =
    target === leader ? [{ kind: 'isolate', target }] : partitionOf(shuffled, true, random)
  const outages =
    kind === 'partition' ? cuts.map((action) => ({ action })) : [nodeFault(kind, target)]
  const addedMicros = fixed.timeLimitSeconds === undefined ? forMicros : 0
  const timeLimitSeconds = (limitMicros + addedMicros) / microsPerSecond
  const mixed = drawMixedFaults({ ...draw, settings: { ...settings, timeLimitSeconds } })
  const isApart = (fault: TestFault) =>
    earliestMicros(fault) + (fault.forMicros ?? 0) < atMicros ||
    earliestMicros(fault) > atMicros + forMicros + marginMicros
  return {
    ...mixed,
    faults: [
      ...mixed.faults.filter(isApart),
      ...outages.map((outage) => ({ ...outage, atMicros, forMicros })),
    ],
    keepsRequestAt: keptDuring(atMicros, forMicros, settings.rate),
  }
}

/** Keeps a few bursts of the requests during an outage. Requests that are close in time use the same keys, and so can conflict. */
function keptDuring(fromMicros: Micros, forMicros: Micros, rate: number) {
  const periodMicros = Math.max(bursts.minPeriodMicros, forMicros / bursts.maxCount)
  const burstMicros = (bursts.requests / rate) * microsPerSecond
  return (atMicros: Micros): boolean => {
    const micros = atMicros - fromMicros
    const isInside = micros > marginMicros && micros < forMicros - marginMicros
    return !isInside || micros % periodMicros < burstMicros
  }
}
