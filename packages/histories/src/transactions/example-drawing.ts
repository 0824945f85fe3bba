import { oneLine } from '@quorate/primitives/usage-error'
import { maxOf } from '@quorate/protocol-api'
import { element, escaped } from '@quorate/reports/diagram/markup'
import type { AnomalyExample, Dependency, ReportedTransaction } from '../isolation/index.ts'
import { linesText, maxShownSteps, originOf } from './report-wording.ts'
import { type ShownOperation, shownOperations } from './shown-operations.ts'

const characterWidth = 7.3
const smallCharacterWidth = 6.4
const padding = 9
const rowHeight = 42
const maxOperationCharacters = 64
/** The room above, below and to the left of the transactions for the edge that closes a cycle. */
const margin = 34
const arrowLength = 8
const minScale = 0.6

export const drawingStyle = `
.txn-picture{overflow-x:auto;max-width:100%}.txn-picture:focus-visible{outline:2px solid var(--focus)}
.txn-picture svg{max-width:100%;overflow:hidden}
.txn-picture text{font:12px ui-monospace,SFMono-Regular,Menlo,Consolas,monospace;fill:var(--ink-3);white-space:pre}
.txn-picture .row{fill:var(--sheet);stroke:var(--rule)}
.txn-picture .involved{fill:var(--paper);stroke:var(--ink-2)}.txn-picture .involved+text{fill:var(--ink)}
.txn-picture .title{font:650 13px system-ui,sans-serif;fill:var(--ink)}
.txn-picture .origin{font:11px system-ui,sans-serif;fill:var(--ink-2)}
.txn-picture .edge{fill:none;stroke:currentColor;stroke-width:1.8}.txn-picture .head{fill:currentColor}
.txn-picture .tag{fill:var(--paper);stroke:currentColor}.txn-picture .tag+text{fill:currentColor;font-weight:650}
.txn-ww{color:var(--t1)}.txn-wr{color:var(--t2)}.txn-rw{color:var(--fault)}.txn-process,.txn-realtime{color:var(--t3)}
.txn-process .edge,.txn-realtime .edge{stroke-dasharray:5 4}
`

interface Cell extends ShownOperation {
  readonly x: number
  readonly width: number
}

interface Row {
  readonly transaction: ReportedTransaction
  readonly x: number
  readonly y: number
  readonly headWidth: number
  readonly right: number
  readonly cells: readonly Cell[]
}

/**
 * Draws the transactions of an example as rows of micro-operations. Each edge of a cycle leads from the
 * micro-operation that causes it to one in the next row, and the last one leads back to the top.
 */
export function exampleDrawing({ transactions, cycle }: AnomalyExample, label: string): string {
  const shown = transactions.slice(0, maxShownSteps)
  const [inset, pitch] = cycle === undefined ? [1, rowHeight + 8] : [margin, rowHeight + 62]
  const headCharacters = maxOf(
    shown.flatMap((one) => [titleOf(one).length + 2, linesText(one).length]),
  )
  const headWidth = headCharacters * smallCharacterWidth + 2 * padding
  const rows = shown.map((one, i) => rowOf(one, inset, inset + i * pitch, headWidth))
  const edges = (cycle ?? []).slice(0, maxShownSteps).flatMap((edge, i) => {
    const to = rows[(i + 1) % transactions.length]
    return to === undefined ? [] : edgeDrawing(edge, i + 1, rows[i] as Row, to)
  })
  const width = Math.ceil(maxOf(rows.map(({ right }) => right)) + 2)
  const height = (rows.length - 1) * pitch + rowHeight + 2 * inset + (cycle === undefined ? 0 : 4)
  return element(
    'div',
    { class: 'txn-picture', tabindex: 0, role: 'group', 'aria-label': label },
    element(
      'svg',
      {
        // On a narrow screen, the picture first shrinks and then scrolls.
        style: `width:${width}px;min-width:${Math.round(width * minScale)}px`,
        viewBox: `0 0 ${width} ${height}`,
        role: 'img',
        'aria-label': label,
      },
      [...rows.map(rowDrawing), ...edges].join('\n'),
    ),
  )
}

function titleOf(transaction: ReportedTransaction): string {
  return oneLine([transaction.name, ...originOf(transaction)].join(' '))
}

/** East Asian characters and emoji are twice as wide as others. */
function textWidth(text: string): number {
  const wide = text.match(/[\u2e80-\ud7ff\uff00-\uff60]/g)?.length ?? 0
  return (oneLine(text).length + wide) * characterWidth
}

function rowOf(transaction: ReportedTransaction, x: number, y: number, headWidth: number): Row {
  let right = x + headWidth
  const cells = shownOperations(transaction, maxOperationCharacters).map((operation) => {
    const cell = { ...operation, x: right, width: textWidth(operation.text) + 2 * padding }
    right += cell.width + 4
    return cell
  })
  return { transaction, x, y, headWidth, right: right + 3, cells }
}

function rowDrawing({ transaction, x, y, right, cells }: Row): string {
  const origin = originOf(transaction).join(', ')
  return [
    element('rect', { class: 'row', x, y, width: right - x, height: rowHeight, rx: 8 }),
    element(
      'text',
      { class: 'title', x: x + padding, y: y + 18 },
      escaped(transaction.name) + element('tspan', { class: 'origin', dx: 6 }, escaped(origin)),
    ),
    element('text', { class: 'origin', x: x + padding, y: y + 33 }, linesText(transaction)),
    ...cells.flatMap((cell) => [
      cell.isInvolved
        ? element('rect', {
            class: 'involved',
            x: cell.x,
            y: y + 7,
            width: cell.width,
            height: rowHeight - 14,
            rx: 5,
          })
        : '',
      element(
        'text',
        { x: cell.x + cell.width / 2, y: y + 25, 'text-anchor': 'middle' },
        escaped(cell.text),
      ),
    ]),
  ].join('')
}

/** Where an edge meets a row: at a micro-operation, or else at the transaction's name. */
function anchorOf(
  row: Row,
  operation: number | undefined,
): { x: number; top: number; bottom: number } {
  const cell = row.cells.find(({ index }) => index === operation)
  return cell === undefined
    ? { x: row.x + row.headWidth / 2, top: row.y, bottom: row.y + rowHeight }
    : { x: cell.x + cell.width / 2, top: row.y + 7, bottom: row.y + rowHeight - 7 }
}

function edgeDrawing(edge: Dependency, number: number, from: Row, to: Row): string {
  const start = anchorOf(from, edge.fromOperation)
  const end = anchorOf(to, edge.toOperation)
  const [x1, y1, x2, tip] = [start.x, start.bottom, end.x, end.top].map(Math.round) as [
    number,
    number,
    number,
    number,
  ]
  const y2 = tip - arrowLength
  const text = `${number} ${edge.kind}`
  const width = textWidth(text) + 14
  const isForward = to.y > from.y
  const [left, top, bottom] = [6, 8, from.y + rowHeight + 24]
  const middle = (from.y + rowHeight + to.y) / 2 - 3
  const path = isForward
    ? `M${x1} ${y1}V${from.y + rowHeight}C${x1} ${middle + 8} ${x2} ${middle - 8} ${x2} ${to.y - 6}V${y2}`
    : `M${x1} ${y1}V${bottom - 12}q0 12 -12 12H${left + 12}q-12 0 -12 -12V${top + 12}q0 -12 12 -12H${x2 - 12}q12 0 12 12V${y2}`
  const [x, y] = isForward
    ? [(x1 + x2) / 2, middle]
    : [Math.max((x1 + left) / 2, width / 2 + 1), bottom]
  return element(
    'g',
    { class: `txn-${edge.kind}` },
    element('title', {}, escaped(edge.explanation)) +
      element('path', { class: 'edge', d: path }) +
      element('path', { class: 'head', d: `M${x2} ${tip}l-5 -${arrowLength + 1}h10z` }) +
      element('rect', { class: 'tag', x: x - width / 2, y: y - 10, width, height: 20, rx: 10 }) +
      element('text', { x, y: y + 4, 'text-anchor': 'middle' }, text),
  )
}
