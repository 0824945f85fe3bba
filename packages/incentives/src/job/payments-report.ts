import { defaultComparison } from '@quorate/comparison/measurements/comparison-settings'
import { formatInteger, percentText, pluralize } from '@quorate/primitives/quantity'
import { chanceText, minShownLowerBound } from '@quorate/user-chains/double-spend/chance-text'
import type { LongRaces } from '@quorate/user-chains/double-spend/long-races'
import type { PaymentsReport } from '@quorate/user-chains/double-spend/payment-study'
import type { ReversalChances } from '@quorate/user-chains/double-spend/reversal-chances'
import type { Chance } from '@quorate/user-chains/double-spend/sampling'
import { splitBlocks } from '@quorate/user-chains/double-spend/split'
import { strategyText } from '@quorate/user-chains/strategy-text'

// The sentences about double spending that the terminal and the page share.

export type { Chance, PaymentsReport, ReversalChances }

/** The confirmations are given for the same risk as in `compare`. */
const { risk } = defaultComparison

const riskText = percentText(risk)
const confirmationsText = (depth: number) => pluralize(depth, 'confirmation')

/** The least depth at which the whole confidence interval is below the risk. */
function enoughDepthOf(
  { depths }: PaymentsReport,
  { byDepth }: ReversalChances,
): number | undefined {
  return depths[byDepth.findIndex(({ high }) => high < risk)]
}

/** The confirmations that the weakest attacker makes necessary, whether `final` is deep enough, and the split if there is one. */
export function paymentsAnswer(payments: PaymentsReport, budgetFactor = 1): string {
  const splitter = splitterOf(payments)
  const split = splitter
    ? ` An attacker with ${percentText(splitter.hashShare)} can split the nodes, with a chance of ${chanceText(splitter.split)}.`
    : ''
  if (payments.longRaces)
    return lowerBoundAnswer(payments, payments.longRaces, budgetFactor) + split
  const weakest = payments.attackers[0] as ReversalChances
  const share = percentText(weakest.hashShare)
  const depth = enoughDepthOf(payments, weakest)
  const when =
    depth === undefined
      ? noDepthText(payments, weakest)
      : `With ${share} of the hash power, the best attack that we found has a chance below ${riskText} after ${confirmationsText(depth)}.`
  return `${when} ${finalSentence(payments)}${split}`
}

const winsAtEveryDepth = ({ byDepth }: ReversalChances) =>
  (byDepth.at(-1) as Chance).low >= minShownLowerBound

/** Whether the weakest attacker has not won, but the budget has ended its long races. */
export function isUndecided({ longRaces, attackers }: PaymentsReport): boolean {
  return Boolean(longRaces?.isCutShort) && !winsAtEveryDepth(attackers[0] as ReversalChances)
}

/** The answer if work may not decide a long race. It names no number of confirmations as enough. */
function lowerBoundAnswer(payments: PaymentsReport, longRaces: LongRaces, budgetFactor: number) {
  const { attackers, depths } = payments
  const { win, periodBlocks, maxBlocks } = longRaces
  const weakest = attackers[0] as ReversalChances
  const share = percentText(weakest.hashShare)
  const deepest = confirmationsText(depths.at(-1) as number)
  if (win && win.hashShare === weakest.hashShare)
    return `Yes, at every depth that was tried. ${longWinText(longRaces)}`
  if (winsAtEveryDepth(weakest))
    return `Yes, at every depth that was tried: after ${deepest}, the best attack that we found undoes a payment with ${share} of the hash power, and a chance of ${chanceText(weakest.byDepth.at(-1) as Chance)}.`
  const open = isUndecided(payments)
    ? `The budget did not cover races of ${lengthText(maxBlocks, periodBlocks)}, in which an attacker with ${share} of the hash power may win with less work: try --budget-factor ${4 * budgetFactor}.`
    : `An attacker with ${share} of the hash power won none of a few races of ${lengthText(maxBlocks, periodBlocks)}, but another attack may win with less work.`
  const stronger = win ? ` ${longWinText(longRaces)}` : ''
  return `No number of confirmations was shown to be enough.${stronger} ${open}`
}

/** `25,000 blocks (12 periods of the difficulty rule)`. */
function lengthText(blocks: number, periodBlocks: number): string {
  const periods = periodBlocks > 0 ? Math.round(blocks / periodBlocks) : 0
  const unit = periods > 1 ? ` (${formatInteger(periods)} periods of the difficulty rule)` : ''
  return `${pluralize(blocks, 'block')}${unit}`
}

function longWinText({ win, periodBlocks }: LongRaces): string {
  if (!win) return 'No attack won.'
  const { hashShare, wins, races, undoneBlocks } = win
  const count = wins > 0 ? `${wins} of ${pluralize(races, 'long race')}` : 'one long race'
  return `An attacker with ${percentText(hashShare)} of the hash power won ${count}, and undid up to ${lengthText(undoneBlocks, periodBlocks)}.`
}

function longRacesText(longRaces: LongRaces): string {
  const { win, hashShares, maxBlocks, periodBlocks } = longRaces
  const length = lengthText(maxBlocks, periodBlocks)
  if (win)
    return `${longWinText(longRaces)} ${strategyText(win.strategy)} There is no command for this attack, because the simulator’s attacker gives up when it is far behind.`
  if (hashShares.length === 0) return `The budget did not cover races of ${length}.`
  const shares = hashShares.map((share) => percentText(share)).join(' or ')
  return `No attack with ${shares} won within ${length}. The races are too few to bound a chance.`
}

function noDepthText({ depths }: PaymentsReport, { hashShare, byDepth }: ReversalChances) {
  const chance = byDepth.at(-1) as Chance
  const attacker = `after ${confirmationsText(depths.at(-1) as number)}, the best attack that we found undoes a payment with ${percentText(hashShare)} of the hash power, and a chance of`
  return chance.low >= risk
    ? `Yes, at every depth that was tried: ${attacker} ${chanceText(chance)}.`
    : `The races could not decide that: ${attacker} at most ${percentText(chance.high, { maxDecimals: 2 })}.`
}

/** The weakest attacker that undoes a final block with at least this chance. */
function finalUndoerOf({ attackers }: PaymentsReport, chance: number) {
  return attackers.find(({ final }) => final !== null && final.low >= chance)
}

function finalSentence(payments: PaymentsReport): string {
  const { attackers, finalDepth, historyBlocks, maxRaceBlocks } = payments
  if (finalDepth === null) return `No block became final in ${formatInteger(historyBlocks)} blocks.`
  const undoer = finalUndoerOf(payments, risk) ?? attackers.findLast(({ final }) => final?.value)
  const { hashShare, final } = undoer ?? (attackers.at(-1) as ReversalChances)
  const [share, chance] = [percentText(hashShare), chanceText(final as Chance)]
  if (undoer) return `With ${share}, it undoes a final block with a chance of ${chance}.`
  return `No attack that we tried undid a final block within ${formatInteger(maxRaceBlocks)} blocks (with ${share}, the chance is ${chance}).`
}

/** The weakest attacker whose chance of a split reaches the risk, or else the strongest that has caused one. */
function splitterOf({ attackers }: PaymentsReport): ReversalChances | undefined {
  const seen = attackers.filter(({ split }) => split.value !== null)
  return seen.find(({ split }) => split.low >= risk) ?? seen.at(-1)
}

/** The details, as labels and sentences. */
export function paymentsRows(payments: PaymentsReport): [label: string, text: string][] {
  const helped = payments.attackers.find(({ falseTimestamps }) => falseTimestamps)
  const { longRaces } = payments
  const rows: [string, string][] = [
    longRaces
      ? ['long races', longRacesText(longRaces)]
      : ['confirmations', enoughDepthsText(payments)],
    ['final', finalText(payments)],
    ['split', splitText(payments)],
  ]
  if (helped)
    rows.push([
      'false timestamps',
      `An attacker with ${percentText(helped.hashShare)} does better with the ${helped.falseTimestamps} valid timestamps. The chances include that.`,
    ])
  return [...rows, [longRaces ? 'short races' : 'the attack', attackText(payments)]]
}

function enoughDepthsText(payments: PaymentsReport): string {
  const { attackers, depths } = payments
  const index = attackers.findIndex((attacker) => enoughDepthOf(payments, attacker) === undefined)
  const depthTexts = (index < 0 ? attackers : attackers.slice(0, index)).map((attacker, i) => {
    const depth = enoughDepthOf(payments, attacker) as number
    return `${i === 0 ? confirmationsText(depth) : formatInteger(depth)} against ${percentText(attacker.hashShare)}`
  })
  const enough =
    depthTexts.length > 0
      ? [`The attack’s chance is below ${riskText} after ${depthTexts.join(', ')}.`]
      : []
  const first = attackers[index]
  if (!first) return enough.join(' ')
  const chance = chanceText(first.byDepth.at(-1) as Chance)
  const rest = `Against ${percentText(first.hashShare)}, it is ${chance} after ${confirmationsText(depths.at(-1) as number)}.`
  return [...enough, rest].join(' ')
}

function finalText(payments: PaymentsReport): string {
  const { attackers, finalDepth, historyBlocks } = payments
  if (finalDepth === null)
    return `The rule final finalised none of ${formatInteger(historyBlocks)} honest blocks.`
  const depth = `A block typically becomes final with ${confirmationsText(finalDepth)}.`
  const shown = payments.longRaces
    ? finalUndoerOf(payments, minShownLowerBound)
    : (finalUndoerOf(payments, risk) ?? attackers.findLast(({ final }) => final?.value))
  if (!shown && payments.longRaces) return `${depth} The chance that it is undone is unknown.`
  if (!shown) return `${depth} No final block was undone in ${racesText(attackers)}.`
  return `${depth} An attacker with ${percentText(shown.hashShare)} undoes it with a chance of ${chanceText(shown.final as Chance)}.`
}

function splitText(payments: PaymentsReport): string {
  const splitter = splitterOf(payments)
  if (!splitter) return `None was seen in ${racesText(payments.attackers)}.`
  return `With a chance of ${chanceText(splitter.split)}, an attacker with ${percentText(splitter.hashShare)} gets a branch that the online nodes refuse. A node that is new or was offline, and receives that branch first, still follows it ${splitBlocks} honest blocks later.`
}

function racesText(attackers: readonly ReversalChances[]): string {
  return pluralize(
    attackers.reduce((sum, { races }) => sum + races, 0),
    'race',
  )
}

function attackText(payments: PaymentsReport): string {
  const { attackers, maxRaceBlocks } = payments
  const blocks = formatInteger(maxRaceBlocks)
  const limit = attackers.every(({ followsMostWork }) => followsMostWork)
    ? `It never gives up: after ${blocks} blocks, a formula finishes the race.`
    : `A race ends after ${blocks} blocks, and a more patient attacker may do better.`
  const shown = payments.longRaces ? payments.likelyWinner : finalUndoerOf(payments, risk)
  const { strategy } = shown ?? (attackers.at(-1) as ReversalChances)
  return `${strategyText(strategy)} It starts with one block mined in advance. ${limit}`
}

/** What the table shows. */
export const paymentsCaption =
  'The chance that the best attack that we found undoes a payment, by its confirmations (< and > mark bounds):'

/** With this many columns of chances, the table fits a terminal of 80 columns. */
const chanceColumns = 6
/** The depths that the table shows besides the greatest, in the order in which they get a column. */
const preferredDepths = [1, 6, 12, 3, 20]

/** A head, and a row for each share of the hash power. */
export function paymentsTable(payments: PaymentsReport): string[][] {
  const { attackers, depths, finalDepth } = payments
  const events = [
    ...(finalDepth === null ? [] : (['final'] as const)),
    ...(splitterOf(payments) ? (['split'] as const) : []),
  ]
  const shown = [depths.at(-1) as number, ...preferredDepths]
    .slice(0, chanceColumns - events.length)
    .sort((left, right) => left - right)
  return [
    ['hash power', ...shown.map(formatInteger), ...events],
    ...attackers.map((attacker) => [
      percentText(attacker.hashShare),
      ...shown.map((depth) => chanceText(attacker.byDepth[depths.indexOf(depth)] as Chance)),
      ...events.map((event) => chanceText(attacker[event] as Chance)),
    ]),
  ]
}
