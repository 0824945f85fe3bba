import type { Random } from '@quorate/primitives/random'
import { type Micros, microsPerSecond } from '@quorate/protocol-api'
import type { Target } from '@quorate/simulator/simulation/faults/fault'
import { maxLeaseMicros } from '../../messages/workload.ts'
import { type CrashPoint, newPoint, type PointSide } from '../crash-points.ts'
import { between, holder, instantMicros, nodeFault, targetOf, timingOf } from '../planned-faults.ts'
import {
  crashKindsOf,
  hostsToCrash,
  hostsToStrike,
  restartableHosts,
  victimHosts,
} from '../role-faults.ts'
import { type TestSettings, workloadNamed } from '../settings.ts'
import { defaultWallStartMicros } from '../system-test-plan.ts'
import type { TestFault } from '../test-fault.ts'
import type { TestRun } from '../test-run.ts'
import { type Draft, type Draw, fixedLimitMicros } from './draft.ts'
import { outlasting } from './lease-outages.ts'

// Faults at random times strike the steps that a program takes often, and miss a takeover or an hourly job. So some
// seeds have a second run, whose faults are aimed at the crash points of the seed's first run.

/** One second run in this many has long pauses in place of crashes. */
const turnsPerPauses = 3
/** The wall clock reaches a full hour this long after the test has begun. */
const fullHourMicros = 3 * microsPerSecond
/** Midnight is also the start of a month and of a year. Nightly jobs often run at the other hours. */
const hours = [0, 0, 3, 0, 0, 2, 0, 0, 9, 0, 0, 1, 0, 0, 4, 0, 0, 6, 0, 0, 8]
const firstStrikeMicros = 5 * microsPerSecond
/** The most faults of one run. */
const maxFaults = { atCommonPoints: 4, atRarePoints: 2, atSyncs: 3, atCommits: 2, pauses: 2 }
/** Each restart is costly, so a role with few points has only the crashes that cover them in this many turns. */
const turnsPerRound = 3
/** A point that a run passes more often than this comes soon, even if it came only after the run's first fault. */
const maxRareCount = 12
/** The time that the hosts get to react to a strike, besides the lease. */
const gapMicros = 3 * microsPerSecond
/** After the last strike, the faults at rare points wait this long for a recovery, such as that of a stalled job. */
const tailMicros = 65 * microsPerSecond
/** For a system that declares no lease. It outlasts a lease of 30 s. */
const pauseRangeMs = [33_000, 35_000] as const
/** Requests come at their full rate only around each strike, and otherwise in short bursts. */
const requestWindows = { beforeMicros: 300_000, afterMicros: 700_000, burstMicros: 200_000 }

type Kind = 'kill' | 'power-loss' | 'pause'

const it: Target = { kind: 'it' }

/** What the faults of one second run are drawn from. */
interface Aim {
  readonly settings: TestSettings
  /** The crash points of the seed's first run. */
  readonly points: readonly CrashPoint[]
  readonly turn: number
  readonly random: Random
}

/** The second run of a seed, if it fits. It begins just before a full hour, and strikes at crash points. */
export function crashPointDrafts(draw: Draw, first: TestRun): Draft[] {
  const { settings, turn } = draw
  const limitMicros = fixedLimitMicros(draw)
  if (limitMicros < firstStrikeMicros + gapMicros) return []
  const random = draw.random.split('crash points')
  const aim = { settings, points: first.crashPoints?.all ?? [], turn, random }
  const { faults, strikesMicros, periodMicros, endMicros } = drawStrikes(aim, limitMicros)
  const startUpMicros = first.timeline.nowMicros - first.timeline.testMicros
  const hourMicros = (hours[turn % hours.length] as number) * 3_600 * microsPerSecond
  const wallStartMicros =
    defaultWallStartMicros + hourMicros - 1_000 * Math.round(startUpMicros / 1_000) - fullHourMicros
  return [
    {
      faults: [...lostReplies(aim), ...faultsAtFullHour(settings, turn, random), ...faults],
      endMicros,
      keepsRequestAt: (atMicros) => keepsRequestAt(atMicros, strikesMicros, periodMicros),
      plan: { looksAgain: true, wallStartMicros },
    },
  ]
}

function allowedCrashes(settings: TestSettings): Kind[] {
  return hostsToCrash(settings).length > 0 ? crashKindsOf(settings) : []
}

function drawStrikes(aim: Aim, limitMicros: Micros) {
  const { settings, turn, random } = aim
  const { leases } = workloadNamed(settings.workload).system ?? {}
  const mayCrash = allowedCrashes(settings).length > 0
  const isOfPauses =
    settings.randomFaults.includes('pause') && (!mayCrash || (turn + 1) % turnsPerPauses === 0)
  const pauseMicros = leases ? outlasting(leases, random) : between(random, ...pauseRangeMs)
  const leaseMicros = leases ? maxLeaseMicros(leases) : 0
  const periodMicros = (isOfPauses ? pauseMicros : leaseMicros) + gapMicros
  const { length: common } = pointsToCrashAt(aim).filter((point) => !isRare(point))
  const crashCount = mayCrash ? Math.max(1, countFor(common, maxFaults.atCommonPoints)) : 0
  const wanted = isOfPauses ? maxFaults.pauses : crashCount
  const count = Math.min(wanted, (limitMicros - firstStrikeMicros) / periodMicros)
  const strikesMicros = Array.from(
    { length: count },
    (_, i) => firstStrikeMicros + i * periodMicros,
  )
  const strikesEndMicros = firstStrikeMicros + strikesMicros.length * periodMicros
  const earlierPauseTurns = settings.randomFaults.includes('pause')
    ? Math.floor(turn / turnsPerPauses)
    : 0
  const faults = isOfPauses
    ? pauses({ ...aim, turn: mayCrash ? earlierPauseTurns : turn }, strikesMicros, pauseMicros)
    : crashes({ ...aim, turn: turn - earlierPauseTurns }, strikesMicros)
  const endMicros = strikesEndMicros + (isOfPauses || !mayCrash ? 0 : tailMicros)
  return { faults, strikesMicros, periodMicros, endMicros }
}

/**
 * Each crash at a common point makes the system recover, and the crashes at rare and new points wait for that recovery.
 * @param strikesMicros when each crash at a common point begins to wait for its point
 */
function crashes(aim: Aim, strikesMicros: Micros[]): TestFault[] {
  const { settings, turn, random } = aim
  const [firstMicros] = strikesMicros
  if (firstMicros === undefined) return []
  const kinds = allowedCrashes(settings)
  const own = pointsToCrashAt(aim)
  const hasFiles = own.some(({ isFile }) => isFile)
  const crash = (atMicros: Micros, ...triggers: string[]): TestFault =>
    aimed(
      hasFiles ? random.pick(kinds) : (kinds[0] as Kind),
      atMicros,
      triggers,
      downMicros(random),
    )
  const [rare, common] = [own.filter(isRare), own.filter((point) => !isRare(point))]
  const atCommon = inTurn(common, turn, strikesMicros.length)
  const atRare = inTurn(rare, turn, countFor(rare.length, maxFaults.atRarePoints))
  const atNew = (atMicros: Micros, skipped: number) =>
    crash(atMicros, ...Array<string>(skipped).fill(`after-${newPoint}`), `before-${newPoint}`)
  return [
    ...atCommon.map((trigger, i) => crash(strikesMicros[i] as Micros, trigger)),
    ...atRare.map((trigger) => crash(firstMicros, trigger)),
    ...tornWrites(aim, common, (strikesMicros.at(-1) as Micros) + gapMicros),
    ...takeover(settings, kinds[0] as Kind, strikesMicros[1] ?? firstMicros),
    // A crash before a job's first step has no effect, so these let at least one step pass.
    atNew(fullHourMicros - 100_000, 1 + (turn % 3)),
    atNew(firstMicros + gapMicros, 1 + ((turn + 1) % 2)),
  ]
}

/** A power loss just before a sync tears the write only now and then, so every run has such strikes. */
function tornWrites(
  { settings, turn }: Aim,
  points: readonly CrashPoint[],
  fromMicros: Micros,
): TestFault[] {
  const syncs = points.filter(({ isSync }) => isSync)
  if (syncs.length === 0 || !settings.randomFaults.includes('power-loss')) return []
  return Array.from({ length: maxFaults.atSyncs }, (_, i) => {
    const { name } = syncs[(turn * maxFaults.atSyncs + i) % syncs.length] as CrashPoint
    return aimed('power-loss', fromMicros + 2 * i * gapMicros, [`before-${name}`], instantMicros)
  })
}

/** A client that loses the reply to a commit cannot know that its write took effect, and may repeat it. */
function lostReplies({ settings, points, turn, random }: Aim): TestFault[] {
  const mayReset = settings.randomFaults.includes('reset')
  const [crash] = crashKindsOf(settings)
  const hosts = mayReset ? victimHosts(settings) : crash ? restartableHosts(settings) : []
  const commits = pointsOf(settings, hosts, points).filter(({ confirmsCommit }) => confirmsCommit)
  return inTurn(commits, turn, maxFaults.atCommits, ['before']).map((trigger, i) => {
    // These come in the first burst of requests, so that no other fault disturbs the client's retry.
    const atMicros = (1 + i) * requestWindows.burstMicros
    return mayReset
      ? {
          action: { kind: 'reset', target: it },
          ...timingOf(atMicros, trigger),
          forMicros: undefined,
        }
      : aimed(crash as Kind, atMicros, [trigger], downMicros(random))
  })
}

/** A host that stalls between a read and a write acts on what is no longer true, so reads count here. */
function pauses(
  { settings, points, turn }: Aim,
  strikesMicros: Micros[],
  forMicros: Micros,
): TestFault[] {
  const own = pointsOf(settings, hostsToStrike(settings), points).filter(({ isFile }) => !isFile)
  const reads = own.filter(({ isRead }) => isRead)
  const ordered = [...reads, ...own.filter((point) => !reads.includes(point))]
  return inTurn(ordered, turn, strikesMicros.length, ['after']).map((trigger, i) =>
    aimed('pause', strikesMicros[i] as Micros, [trigger], forMicros),
  )
}

/** A leader that is down for a whole lease makes another host take over. */
function takeover(settings: TestSettings, kind: Kind, atMicros: Micros): TestFault[] {
  const { election } = workloadNamed(settings.workload).system?.leases ?? {}
  return election ? [{ ...nodeFault(kind, holder), atMicros, forMicros: election.leaseMicros }] : []
}

/** In turn: one host is late for the full hour, one is down, none is disturbed, and one is late again. */
function faultsAtFullHour(settings: TestSettings, turn: number, random: Random): TestFault[] {
  const [crash] = allowedCrashes(settings)
  const isDown = turn % 4 === 1 && crash !== undefined
  const isLate = [0, 3].includes(turn % 4) && settings.randomFaults.includes('pause')
  const hosts = isDown ? hostsToCrash(settings) : hostsToStrike(settings)
  if (!(isDown || isLate) || hosts.length === 0) return []
  // A job of the leader's is missed only if the leader is down.
  const hasLeader = workloadNamed(settings.workload).system?.leases?.election !== undefined
  const target = isDown && hasLeader ? holder : targetOf([random.pick(hosts)])
  const atMicros = fullHourMicros - between(random, 50, 300)
  const forMicros = between(random, 500, 1_800)
  return [{ ...nodeFault(isDown ? crash : 'pause', target), atMicros, forMicros }]
}

function pointsOf(settings: TestSettings, hosts: readonly string[], points: readonly CrashPoint[]) {
  const roles = workloadNamed(settings.workload).system?.roles
  return points
    .filter(({ role }) => hosts.some((host) => roles?.get(host) === role))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
}

function pointsToCrashAt({ settings, points }: Aim): CrashPoint[] {
  return pointsOf(settings, hostsToCrash(settings), points).filter(({ isRead }) => !isRead)
}

/** Whether a point has appeared a few times, and only while its host was starting or after a fault. */
function isRare({ countInCalm, count }: CrashPoint): boolean {
  return countInCalm === 0 && count <= maxRareCount
}

/** How many crashes a run has at this many points, each of which has two sides. */
function countFor(points: number, max: number): number {
  return Math.min(max, Math.ceil((2 * points) / turnsPerRound))
}

/**
 * The triggers of this turn. Successive turns walk through the points, first before each and then after each, since
 * chance would leave some of them out of a short search.
 */
function inTurn(
  points: readonly CrashPoint[],
  turn: number,
  count: number,
  sides: readonly PointSide[] = ['before', 'after'],
): string[] {
  const triggers = sides.flatMap((side) => points.map(({ name }) => `${side}-${name}`))
  return Array.from(
    { length: Math.min(count, triggers.length) },
    (_, i) => triggers[(turn * count + i) % triggers.length] as string,
  )
}

function aimed(kind: Kind, atMicros: Micros, triggers: string[], forMicros: Micros): TestFault {
  const waits = [atMicros, ...triggers.map((trigger) => ({ trigger, isSameNode: false }))]
  return { ...nodeFault(kind, it), atMicros: 0, chain: { waits, repeats: false }, forMicros }
}

function downMicros(random: Random): Micros {
  return random.bernoulli(0.3) ? instantMicros : between(random, 200, 1_500)
}

function keepsRequestAt(atMicros: Micros, strikesMicros: Micros[], periodMicros: Micros): boolean {
  const { beforeMicros, afterMicros, burstMicros } = requestWindows
  const isNear = (micros: Micros) =>
    atMicros > micros - beforeMicros && atMicros < micros + afterMicros
  // A pause ends one gap before the next strike.
  const endsMicros = periodMicros > gapMicros ? strikesMicros : []
  return (
    [beforeMicros, fullHourMicros, ...strikesMicros].some(isNear) ||
    endsMicros.some((micros) => isNear(micros + periodMicros - gapMicros - beforeMicros)) ||
    atMicros % (5 * microsPerSecond) < burstMicros
  )
}
