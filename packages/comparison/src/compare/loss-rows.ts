import { durationText } from '@quorate/primitives/quantity'
import { maxOf } from '@quorate/protocol-api'
import { noBreakSpace } from '@quorate/reports/output/text-layout'
import type { Compared, Loss } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { isBetterAfterSomeLoss } from '../placement/placement-order.ts'

/** A head, and its rows. */
export type Table = readonly [head: readonly string[], ...rows: (readonly string[])[]]

/** What is lost, as the object of a sentence. */
export function lossName({ kind, name, role, hasLeader }: Loss, all: readonly Loss[]): string {
  if (kind !== 'node') return `${kind === 'zone' ? 'the zone' : 'all of'} ${name}`
  if (hasLeader) return 'the leader'
  if (role !== undefined && role !== 'voter') return `a ${role} in ${name}`
  const isBesideLeader = all.some(
    (one) => one.kind === 'node' && one.hasLeader && one.name === name,
  )
  return `${isBesideLeader ? 'another' : 'a'} node in ${name}`
}

/** The loss with the highest mean latency under its worst leader, or one that halts the protocol. */
export function worstLossOf(losses: readonly Loss[]): Loss | undefined {
  const costOf = ({ meanLatencyMs }: Loss) => meanLatencyMs?.worst ?? Number.POSITIVE_INFINITY
  return losses.reduce<Loss | undefined>(
    (worst, one) => (worst && costOf(worst) >= costOf(one) ? worst : one),
    undefined,
  )
}

export const ofKind = (losses: readonly Loss[], kind: Loss['kind']) =>
  losses.filter((one) => one.kind === kind)

/** A node, its zone and its region may be one loss, which is then listed only once, as the largest of them. */
export function distinctLosses(losses: readonly Loss[]): Loss[] {
  const isListedLater = (loss: Loss, index: number) =>
    !(loss.kind === 'node' && loss.hasLeader) &&
    losses
      .slice(index + 1)
      .some((one) => one.kind !== 'node' && one.name === loss.name && one.nodes === loss.nodes)
  return losses.filter((loss, index) => !isListedLater(loss, index))
}

/** What each loss costs the clients of one log. If the losses are more than `maxRows`, only the worst of each kind. */
export function lossTable(column: Compared, maxRows = Number.POSITIVE_INFINITY): Table {
  const { losses, meanLatencyMs } = column
  const distinct = distinctLosses(losses)
  const worst = (['node', 'zone', 'region'] as const).map((kind) =>
    worstLossOf(ofKind(losses, kind)),
  )
  const isShortened = distinct.length > maxRows
  const shown = isShortened
    ? losses.filter((loss) => worst.includes(loss) || (loss.kind === 'node' && loss.hasLeader))
    : distinct
  const nameOf = (loss: Loss) =>
    isShortened && worst.includes(loss)
      ? `${lossName(loss, losses)} (the worst ${loss.kind})`
      : lossName(loss, losses)
  return [
    ['if you lose', 'pause', 'mean latency'],
    ['nothing', 'none', durationText(meanLatencyMs)],
    ...shown.map((loss) => [nameOf(loss), pauseText(loss, column), latencyText(loss)]),
  ]
}

export function lossLegend({ losses }: Compared): string {
  const range = losses.some(({ leaders }) => leaders)
    ? ' A range goes from the best new leader to the worst.'
    : ''
  return `In a pause, no write gets a reply. The mean latency is measured after the pause.${range}`
}

/** Under light load, replies are up to this much further apart by chance. */
const chanceFactor = 2

/** A gap that is about as long as the slowest write, or as the gaps without any fault, is no pause. */
function pauseText({ gapMs, meanLatencyMs }: Loss, column: Compared): string {
  if (gapMs === null || !meanLatencyMs) return 'halts'
  const writesMs = Object.values(column.writeLatencyByRegionMs ?? {}).map(({ p50 }) => p50)
  const normalMs = maxOf([
    1_000 * column.leaderCrash.usualSeconds,
    meanLatencyMs.worst,
    ...writesMs,
  ])
  return gapMs > chanceFactor * normalMs ? durationText(gapMs) : 'none'
}

function latencyText({ meanLatencyMs }: Loss): string {
  if (!meanLatencyMs) return '–'
  const [best, worst] = [durationText(meanLatencyMs.best), durationText(meanLatencyMs.worst)]
  if (best === worst) return best
  return `${best.endsWith(' ms') && worst.endsWith(' ms') ? best.slice(0, -3) : best} to ${worst}`
}

/** The choice of `place` and its runners-up, with the mean latency after their worst loss of each kind. Undefined without runners-up. */
export function runnerUpTable({ placements: all = [], protocols }: Comparison): Table | undefined {
  // A runner-up that is better after no loss gives the reader no choice.
  const placements = all.filter((one, rank) =>
    all
      .slice(0, rank)
      .every((before) => isBetterAfterSomeLoss(lossesMsOf(one), lossesMsOf(before))),
  )
  if (placements.length < 2) return undefined
  const hasZones = placements.some(({ worstZoneLoss }) => worstZoneLoss)
  const kinds = hasZones
    ? ['node restarted', 'zone lost', 'region lost']
    : ['node restarted', 'region lost']
  const nameOf = (regions: { readonly [region: string]: number }) =>
    Object.entries(regions)
      .map(([region, nodes]) => `${region.replaceAll(' ', noBreakSpace)}=${nodes}`)
      .join(', ')
  return [
    ['placement', 'mean', ...kinds],
    ...placements.map(
      ({ regions, meanLatencyMs, worstNodeLoss, worstZoneLoss, worstCase }, rank) => [
        rank === 0 ? 'the one above' : nameOf(regions),
        // The choice has had a longer run, and one figure must not appear with two values.
        durationText((rank === 0 ? protocols[0]?.meanLatencyMs : undefined) ?? meanLatencyMs),
        ...[worstNodeLoss, ...(hasZones ? [worstZoneLoss] : []), worstCase].map((loss) =>
          loss?.meanLatencyMs === Number.POSITIVE_INFINITY
            ? 'halts'
            : durationText(loss?.meanLatencyMs ?? Number.NaN),
        ),
      ],
    ),
  ]
}

type Placement = NonNullable<Comparison['placements']>[number]

function lossesMsOf({ worstNodeLoss, worstZoneLoss, worstCase }: Placement): number[] {
  return [worstNodeLoss, worstZoneLoss, worstCase].map((loss) => loss?.meanLatencyMs ?? 0)
}

export const runnerUpLegend =
  'Each loss is the worst of its kind. Before a restart, you move the leader to the best location. After a larger loss, the worst leader may be elected.'
