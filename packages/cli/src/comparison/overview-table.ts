import {
  afterIdleText,
  continuingSideText,
  hasBlockLottery,
  idleRows,
  perSecondText,
  sideSizes,
} from '@quorate/comparison/compare/comparison-rows'
import type { Compared } from '@quorate/comparison/measurements/compared'
import type { Comparison } from '@quorate/comparison/measurements/comparison'
import { durationText, formatInteger, percentText } from '@quorate/primitives/quantity'

/** A cell that may need a footnote. */
type Cell = string | { readonly text: string; readonly note: string }

/** The overview's rows, each with its name first, and the footnotes that its cells refer to. Empty rows separate groups. */
export function overviewTable(comparison: Comparison) {
  const { nodes, protocols } = comparison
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
    row('crashes tolerated', crashesTolerated),
    row('attackers tolerated', attackersTolerated),
    [],
    row('time until final', timeUntilFinal),
    ...idleRows(comparison).map(({ cells }) => [`  ${afterIdleText}`, ...cells]),
    row('payments per second', perSecondText),
    [],
    row('the leader crashes', afterLeaderCrash),
    row(`${protocols[0]?.offline.offlineNodes} of ${nodes} go offline`, duringOutage),
    ...onTwoLines(
      row('the network splits', duringSplit),
      `into ${sideSizes(protocols[0] as Compared)} nodes`,
    ),
  ]
  return { rows, notes }
}

/** Breaks a row that would not fit 80 columns. Only "larger side continues" and the like are too long for a cell. */
function onTwoLines([name = '', ...cells]: string[], restOfName: string): string[][] {
  const parts = cells.map((cell) => cell.split(/(?<= side) /))
  return [
    [name, ...parts.map(([first = '']) => first)],
    [restOfName, ...parts.map(([, second = '']) => second)],
  ]
}

/** Whether a node can vote without being on a list of members. */
export function isOpen({ axes }: Compared): boolean {
  return axes !== undefined && axes.vote !== 'member'
}

function participants(column: Compared): Cell {
  return isOpen(column) ? 'anyone' : 'known nodes'
}

function crashesTolerated({ family, tolerance: { maximumFaulty } }: Compared): Cell {
  // Proof of work has no quorum that crashes could take away.
  return family === 'proof-of-work' ? 'any number' : String(maximumFaulty)
}

function attackersTolerated({ family, tolerance: { maximumFaulty, bound } }: Compared): Cell {
  switch (family) {
    case 'crash':
    case 'model':
      return 'none'
    case 'byzantine':
      return String(maximumFaulty)
    case 'proof-of-work':
      return {
        text: 'under 50%',
        note: 'Attackers must have less than half of all computing power.',
      }
    case 'proof-of-stake':
      return { text: 'some', note: `The bound is: ${bound}.` }
  }
}

function timeUntilFinal({ meanLatencyMs, finality: { risk, attackerShare } }: Compared): Cell {
  const text = durationText(meanLatencyMs)
  if (risk === 0) return text
  const tries = formatInteger(Number((1 / risk).toPrecision(2)))
  return {
    text,
    note: `An attacker with ${percentText(attackerShare)} of the power can undo a payment once in ${tries} tries.`,
  }
}

function afterLeaderCrash(column: Compared): Cell {
  if (hasBlockLottery(column)) return 'has no leader'
  const { secondsWithoutProgress, lastingSeconds } = column.leaderCrash
  if (secondsWithoutProgress >= lastingSeconds) return 'stops'
  // An election depends on random timeouts, which leave the third digit to chance.
  return `${durationText(1000 * Number(secondsWithoutProgress.toPrecision(2)))} pause`
}

function duringOutage({ offline: { includes, finalises } }: Compared): Cell {
  if (finalises) return 'continues'
  return includes ? 'no finality' : 'waits'
}

/** The number of undone blocks is not shown, since it depends on chance and on the length of the split. */
function duringSplit(column: Compared): Cell {
  const { sides, undoneBlocks } = column.split
  const sidesIncluding = sides.filter(({ includes }) => includes).length
  if (sidesIncluding === 0) return 'waits'
  if (sidesIncluding === 1) return continuingSideText(column)
  if (undoneBlocks === 0) return 'continues'
  return {
    text: 'forks',
    note: 'Both sides continue. When they reconnect, one side’s blocks are undone.',
  }
}
