import type { Transaction } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { type Content, type Html, html } from '@quorate/reports/diagram/html'
import type { RegtestNode } from '../node/regtest-node.ts'
import { sumOf, virtualSize } from '../policy/fees.ts'
import { feeOf } from '../rpc/transaction-view.ts'
import type { ChainView } from './chain-view.ts'

export function pluralize(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`
}

export function dateTimeText(seconds: number): string {
  return new Date(seconds * 1_000).toISOString().slice(0, 19).replace('T', ' ')
}

export function blockLink({ id, height }: BlockEntry): Html {
  return html`<a href="/block/${id}">block ${height}</a>`
}

export function transactionLink(id: string): Html {
  return html`<a class="mono" href="/tx/${id}">${id.slice(0, 12)}</a>`
}

/** A list of labels and values. Labels without a value are omitted. */
export function detailList(title: string, all: { readonly [name: string]: Content }): Html {
  const rows = Object.entries(all).map(
    ([name, value]) => value !== undefined && html`<dt>${name}</dt><dd>${value}</dd>`,
  )
  return html`<section class="sheet"><h2>${title}</h2><dl>${rows}</dl></section>`
}

interface Listing<Item> {
  /** The query parameter that gives the first row (default: the title in lower case). */
  readonly queryKey?: string
  readonly title: string
  readonly columns: readonly string[]
  readonly cells: (item: Item) => readonly Content[]
  /** The text to show if there are no items. */
  readonly empty?: string
  /** An explanation below the table. */
  readonly note?: string
  /** Default: 20. */
  readonly rowsPerPage?: number
}

/** A table that shows one page of its rows. */
export function listing<Item>(
  items: readonly Item[],
  query: URLSearchParams,
  { title, queryKey, columns, cells, empty, note, rowsPerPage = 20 }: Listing<Item>,
): Html {
  if (items.length === 0)
    return html`<section><h2>${title}</h2><p class="quiet">${empty}</p></section>`
  const key = queryKey ?? title.toLowerCase()
  const asked = Number(query.get(key))
  const first = items[asked] === undefined ? 0 : asked
  const end = Math.min(items.length, first + rowsPerPage)
  const link = (row: number, text: string) =>
    html`<a href="?${String(new URLSearchParams({ ...Object.fromEntries(query), [key]: String(row) }))}">${text}</a>`
  const pager = html`<p class="pager"><span class="quiet">${first + 1} to ${end} of ${items.length}</span>
    ${first > 0 && link(Math.max(0, first - rowsPerPage), 'Previous rows')}
    ${end < items.length && link(end, 'Next rows')}</p>`
  const rows = items
    .slice(first, end)
    .map((item) => html`<tr>${cells(item).map((cell) => html`<td>${cell}</td>`)}</tr>`)
  return html`<section><h2>${title}</h2>
    <table aria-label="${title}">
      <thead><tr>${columns.map((column) => html`<th scope="col">${column}</th>`)}</tr></thead>
      <tbody>${rows}</tbody>
    </table>${items.length > rowsPerPage && pager}${note && html`<p class="quiet note">${note}</p>`}</section>`
}

/** The columns for listing the transactions of a mempool or a block. */
export function transactionColumns({
  node,
  unit,
  amountText,
}: ChainView): Omit<Listing<Transaction>, 'title'> {
  return {
    columns: ['Transaction', `Moves, ${unit}`, 'Fee'],
    cells: (transaction) => [
      transactionLink(transaction.id),
      amountText(sumOf(transaction.outputs)),
      transaction.isCoinbase ? 'reward' : feeOfPayment(node, transaction)?.rate,
    ],
  }
}

/** @returns undefined unless all coins that it spends are known */
export function feeOfPayment(node: RegtestNode, transaction: Transaction) {
  const spent = node.spentBy(transaction)
  if (spent.length < transaction.inputs.length) return undefined
  const satoshis = feeOf(transaction, spent)
  return { satoshis, rate: `${(satoshis / virtualSize(transaction)).toFixed(1)} sat/vB` }
}
