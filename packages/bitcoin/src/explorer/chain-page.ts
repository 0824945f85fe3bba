import { branchesOf } from '../node/branches.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { blockStateOf, blockTree } from './block-tree.ts'
import type { ChainView } from './chain-view.ts'
import type { Page } from './page.ts'
import { blockLink, dateTimeText, listing, pluralize, transactionColumns } from './page-parts.ts'

/** The home page: the tip, recent forks and the mempool. */
export function chainPage(view: ChainView, query: URLSearchParams): Page {
  const { node } = view
  const { tip, machine } = node
  const waiting = [...machine.pool.values()]
    .sort((one, other) => other.fee / other.weight - one.fee / one.weight)
    .map(({ transaction }) => transaction)
  const pool =
    waiting.length === 0
      ? 'The mempool is empty.'
      : `The mempool holds ${pluralize(waiting.length, 'payment')}.`
  return {
    title: `Height ${tip.height}`,
    headline: [
      headlineOf(node),
      tip.height === 0 ? 'Mine a block, or make a payment and follow it.' : pool,
    ],
    tree: blockTree(view),
    body: [
      listing(waiting, query, {
        title: 'Mempool',
        queryKey: 'pool',
        empty: 'No unconfirmed transactions.',
        ...transactionColumns(view),
      }),
      listing(machine.activeChain.toReversed(), query, {
        title: 'Blocks',
        columns: ['Block', 'Time, UTC', 'Transactions'],
        cells: (id) => {
          const entry = machine.entry(id)
          return [
            blockLink(entry),
            dateTimeText(entry.header.time),
            machine.bodyOf(entry)?.transactions.length,
          ]
        },
      }),
    ],
  }
}

function headlineOf(node: RegtestNode): string {
  const { tip } = node
  const branches = branchesOf(node)
  for (const { end, fork } of branches.filter((branch) => branch.end.height >= tip.height - 1)) {
    const state = blockStateOf(node, end, branches)
    if (state === 'competing')
      return `The chain has forked after block ${fork.height}. The next block decides.`
    if (state === 'stale')
      return `Block ${tip.height} has ended a fork, and left ${pluralize(end.height - fork.height, 'block')} stale.`
  }
  return tip.height === 0
    ? 'The chain has only its genesis block.'
    : `The chain ends at block ${tip.height}.`
}
