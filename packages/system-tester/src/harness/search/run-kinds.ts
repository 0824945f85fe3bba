import { type FaultKind, hasPassMarks, type TestSettings, workloadNamed } from '../settings.ts'
import type { TestRun } from '../test-run.ts'
import { crashPointDrafts } from './crash-point-faults.ts'
import type { Draft, Draw } from './draft.ts'
import { drawFaultless } from './faultless-runs.ts'
import { firstStartDrafts } from './first-start-crashes.ts'
import { outagesBeforeActions, outagesOfHolder } from './lease-outage-kinds.ts'
import { drawHolderOutages, drawOtherOutages, drawStalledActions } from './lease-outages.ts'
import {
  drawLongCrash,
  drawLongCut,
  drawMinorityOutage,
  longCrashes,
  longCuts,
} from './long-outages.ts'
import { drawLongPauses } from './long-pauses.ts'
import { drawMixedFaults } from './mixed-faults.ts'
import { drawShortFaults, drawShutdownOfEachRole } from './short-faults.ts'

export interface RunKind {
  readonly name: string
  /** How many runs of this kind a round needs, such as one for each role. With 0, the kind does not apply. */
  needed(settings: TestSettings): number
  /** Its weight among the remaining seeds of a round. */
  readonly share: number
  /** @returns undefined if the run does not fit into the given time limit */
  draw(draw: Draw): Draft | undefined
  /**
   * The runs that aim at what the seed's first run has done. They are separate runs because a restart can cure a stuck
   * process, and would hide the bugs that the first run shows.
   */
  further?(draw: Draw, first: TestRun): Draft[]
}

const systemOf = ({ workload }: TestSettings) => workloadNamed(workload).system
const ofSystem = (settings: TestSettings) => Number(systemOf(settings) !== undefined)
const ofSystemWith =
  (...kinds: FaultKind[]) =>
  (settings: TestSettings) =>
    ofSystem(settings) * Number(kinds.some((kind) => settings.randomFaults.includes(kind)))
const ofLeases = (settings: TestSettings) => Number(outagesOfHolder(settings).length > 0)

/** This kind applies to every search, and replaces a run that does not fit. */
export const mixedFaults = {
  name: 'mixed faults',
  needed: () => 1,
  share: 6,
  draw: drawMixedFaults,
} satisfies RunKind

/** The kinds of run of a search, the most telling first. */
const runKinds: readonly RunKind[] = [
  {
    name: 'a holder stalls before it acts',
    needed: (settings) => Number(outagesBeforeActions(settings).length > 0),
    share: 9,
    draw: drawStalledActions,
  },
  { name: 'outages of the holder', needed: ofLeases, share: 9, draw: drawHolderOutages },
  mixedFaults,
  {
    name: 'crash points',
    needed: ofSystem,
    share: 8,
    draw: drawMixedFaults,
    further: crashPointDrafts,
  },
  {
    name: 'a long crash of a role',
    needed: (settings) => longCrashes(settings).length,
    share: 1.5,
    draw: drawLongCrash,
  },
  {
    name: 'short faults of each role',
    needed: ofSystemWith('kill', 'power-loss', 'pause', 'reset'),
    share: 0,
    draw: drawShortFaults,
    further: firstStartDrafts,
  },
  { name: 'outages of other hosts', needed: ofLeases, share: 7, draw: drawOtherOutages },
  {
    name: 'a shutdown of each role',
    needed: ofSystemWith('shutdown'),
    share: 2,
    draw: drawShutdownOfEachRole,
  },
  {
    name: 'no faults',
    needed: (settings) => Number(!!systemOf(settings)?.leases && settings.faults.length === 0),
    share: 0,
    draw: drawFaultless,
  },
  {
    name: 'a long cut of a role',
    needed: (settings) => longCuts(settings).length,
    share: 1.5,
    draw: drawLongCut,
  },
  { name: 'long pauses', needed: ofSystemWith('pause'), share: 3, draw: drawLongPauses },
  {
    name: 'a long outage of a minority',
    needed: (settings) => 1 - ofSystem(settings),
    share: 1.4,
    draw: drawMinorityOutage,
  },
]

const minSeedsPerRound = 30
/** A system with many roles needs most seeds for its long outages, and still gets this many others. */
const minRemainingSeeds = 8

/**
 * The kinds of consecutive seeds. A round begins with the runs that it needs, and the kinds then take turns by their shares.
 * Rounds repeat, so a search of that many seeds covers the table wherever it begins.
 */
export function roundOf(settings: TestSettings): RunKind[] {
  // Minutes of heartbeats and retries would decide a pass mark.
  const applicable = hasPassMarks(settings) ? [mixedFaults] : runKinds
  const round = applicable.flatMap((kind) => Array<RunKind>(kind.needed(settings)).fill(kind))
  const length = Math.max(minSeedsPerRound, round.length + minRemainingSeeds)
  const turns = [...new Set(round)].flatMap((kind) =>
    Array.from({ length }, (_, turn) => ({ kind, due: (turn + 0.5) / kind.share })),
  )
  const remaining = turns
    .filter(({ kind }) => kind.share > 0)
    .sort((one, other) => one.due - other.due)
  return [...round, ...remaining.map(({ kind }) => kind)].slice(0, length)
}

/** The kind of a seed's run. It depends on nothing else, so `--seed`, threads and shards agree. */
export function kindOfSeed(settings: TestSettings, seed: number) {
  const round = roundOf(settings)
  const earlierRounds = Math.floor((seed - 1) / round.length)
  const position = seed - 1 - earlierRounds * round.length
  const kind = round[position] as RunKind
  const countIn = (kinds: readonly RunKind[]) => kinds.filter((one) => one === kind).length
  const earlier = countIn(round.slice(0, position))
  // Seed 0 lies before the first round.
  const turn = Math.max(0, earlierRounds) * countIn(round) + earlier
  return { kind, turn, isRepeat: earlier >= kind.needed(settings) }
}
