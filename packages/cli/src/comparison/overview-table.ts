import { type Compared, type Comparison, formatInteger, pluralize } from '@quorate/core/experiments'
import { hasBlockLottery, perSecondText, time } from '@quorate/engines/comparison/comparison-rows'
import { shortNumber } from '@quorate/engines/pictures/number-text'

/** A cell that may need a footnote. */
type Cell = string | { readonly text: string; readonly note: string }

/** The overview's rows, each with its name first, and the footnotes that its cells refer to. Empty rows separate groups. */
export function overviewTable({ nodes, protocols }: Comparison) {
  const notes: string[] = []
  const withMark = (cell: Cell) => {
    if (typeof cell === 'string') return cell
    if (!notes.includes(cell.note)) notes.push(cell.note)
    return `${cell.text} (${notes.indexOf(cell.note) + 1})`
  }
  const row = (name: string, cellOf: (column: Compared) => Cell) => [
    name,
    ...protocols.map((column) => withMark(cellOf(column))),
  ]
  const rows = [
    row('who may take part', participants),
    row('designed to survive', tolerated),
    [],
    row('time until final', timeUntilFinal),
    row('payments per second', perSecondText),
    [],
    row('the leader crashes', afterLeaderCrash),
    row(`${protocols[0]?.offline.offlineNodes} of ${nodes} go offline`, duringOutage),
    row('network cut in half', duringSplit),
  ]
  return { rows, notes }
}

/** Whether a node can vote without being on a list of members. */
export function isOpen({ axes }: Compared): boolean {
  return axes !== undefined && axes.vote !== 'member'
}

function participants(column: Compared): Cell {
  return isOpen(column) ? 'anyone' : 'known nodes'
}

function tolerated({ family, tolerance: { maximumFaulty, bound } }: Compared): Cell {
  switch (family) {
    case 'crash':
    case 'model':
      return maximumFaulty === 1 ? '1 crash' : `${maximumFaulty} crashes`
    case 'byzantine':
      return pluralize(maximumFaulty, 'attacker')
    case 'proof-of-work':
      return {
        text: 'attackers < 50%',
        note: 'Attackers must have less than half of all computing power.',
      }
    case 'proof-of-stake':
      return { text: 'attackers', note: `The bound is: ${bound}.` }
  }
}

function timeUntilFinal({ meanLatencyMs, finality: { risk, attackerShare } }: Compared): Cell {
  const text = time(meanLatencyMs)
  if (risk === 0) return text
  const tries = formatInteger(Number((1 / risk).toPrecision(2)))
  return {
    text,
    note: `An attacker with ${shortNumber(100 * attackerShare)}% of the power can still undo it once in ${tries} tries.`,
  }
}

function afterLeaderCrash(column: Compared): Cell {
  if (hasBlockLottery(column)) return 'has no leader'
  const { secondsWithoutProgress, lastingSeconds } = column.leaderCrash
  if (secondsWithoutProgress >= lastingSeconds) return 'stops'
  // An election depends on random timeouts, which leave the third digit to chance.
  return `${time(1000 * Number(secondsWithoutProgress.toPrecision(2)))} pause`
}

function duringOutage({ offline: { includes, finalises } }: Compared): Cell {
  if (finalises) return 'continues'
  return includes ? 'no finality' : 'stops'
}

/** The number of undone blocks is not shown, since it depends on chance and on the length of the split. */
function duringSplit({ evenSplit: { sidesIncluding, undoneBlocks } }: Compared): Cell {
  if (sidesIncluding === 0) return 'stops'
  if (sidesIncluding === 1) return 'half stops'
  if (undoneBlocks === 0) return 'continues'
  return {
    text: 'forks',
    note: 'Both halves continue. When they reconnect, one half’s payments are undone.',
  }
}
