import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { html } from '@quorate/reports/diagram/html'
import { type BlockState, blockStateOf, blockTree } from './block-tree.ts'
import type { ChainView } from './chain-view.ts'
import type { Page } from './page.ts'
import {
  blockLink,
  dateTimeText,
  detailList,
  listing,
  pluralize,
  transactionColumns,
} from './page-parts.ts'

const verdicts: { readonly [state in Exclude<BlockState, 'active'>]: readonly [string, string] } = {
  competing: [
    'is on a competing branch',
    'That branch has as much work as the chain. The next block decides.',
  ],
  stale: ['is stale', 'Another branch has more work, so this block confirms nothing.'],
  invalid: ['is invalid', 'It, or a block before it, breaks a rule or was declared invalid.'],
  announced: ['is announced', 'The node has its header, but not its transactions.'],
}

export function blockPage(view: ChainView, entry: BlockEntry, query: URLSearchParams): Page {
  const { node } = view
  const { id, height, header, parent } = entry
  const block = node.machine.bodyOf(entry)
  const transactions = block?.transactions ?? []
  const state = blockStateOf(node, entry)
  const [verdict, reason] =
    state === 'active'
      ? [
          `has ${pluralize(node.tip.height - height + 1, 'confirmation')}`,
          `It holds ${pluralize(transactions.length, 'transaction')}.`,
        ]
      : verdicts[state]
  return {
    title: `Block ${height}`,
    headline: [`Block ${height} ${verdict}.`, reason],
    tree: blockTree(view, { chosen: entry }),
    body: [
      listing(transactions, query, {
        title: 'Transactions',
        empty: 'They have not arrived.',
        ...transactionColumns(view),
      }),
      detailList('Header', {
        Hash: html`<code>${id}</code>`,
        'Mined by': view.minerLabel?.(entry),
        'Builds on': parent && blockLink(parent),
        Time: `${dateTimeText(header.time)} UTC`,
        'Merkle root': html`<code>${header.merkleRoot}</code>`,
        Nonce: header.nonce,
        Size:
          block && `${pluralize(block.size, 'byte')}, ${pluralize(block.weight, 'weight unit')}`,
      }),
    ],
  }
}
