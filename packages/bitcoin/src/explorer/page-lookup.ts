import type { Transaction } from '@quorate/core/bitcoin-rules'
import { AddressError, scriptOfAddress } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { blockPage } from './block-page.ts'
import type { ChainView } from './chain-view.ts'
import type { Page } from './page.ts'

const shortHash = /^[\da-f]{12,63}$/

/** The pages that differ between regtest and a private network. */
interface Pages {
  home(): Page
  transaction(transaction: Transaction): Page
  address(scriptPubKey: Uint8Array): Page
}

/** The form of a height, hash or address identifies it, so searches and links share this lookup. */
export function pageAt(
  view: ChainView,
  { pathname, searchParams: query }: URL,
  pages: Pages,
): Page {
  const { node } = view
  if (pathname === '/') return pages.home()
  const name =
    pathname === '/search'
      ? query.get('q')?.trim()
      : /^\/(?:block|tx|address)\/(\w+)$/.exec(pathname)?.[1]
  if (!name) return notFound('There is no such page.', 'Search for a height, a hash or an address.')
  const hash = fullHashOf(node, name.toLowerCase())
  const isHeight = /^\d{1,10}$/.test(name)
  const entry = isHeight ? node.blockAt(Number(name)) : node.machine.entryOf(hash)
  if (entry !== undefined) return blockPage(view, entry, query)
  if (isHeight)
    return notFound(`There is no block ${name} yet.`, `The chain ends at block ${node.tip.height}.`)
  const transaction = findTransaction(node, hash)
  if (transaction !== undefined) return pages.transaction(transaction)
  if (/^[\da-f]{64}$/i.test(name))
    return notFound('No block or transaction has this hash.', 'If one arrives, it is shown here.')
  if (shortHash.test(hash))
    return notFound(
      'This short hash identifies no block or transaction.',
      'Search for all 64 digits.',
    )
  try {
    return pages.address(scriptOfAddress(name, 'regtest'))
  } catch (error) {
    if (!(error instanceof AddressError)) throw error
    return notFound(
      `Nothing is found for “${name}”.`,
      `It is not a height or a hash, and ${error.message}.`,
    )
  }
}

/** Pages show the start of a hash, and `quorate status` its end. @returns the text itself unless exactly one hash matches */
function fullHashOf({ chain, machine, sightings }: RegtestNode, text: string): string {
  if (!shortHash.test(text)) return text
  const matches = ({ id }: { readonly id: string }) => id.startsWith(text) || id.endsWith(text)
  const blocks = [chain.genesis, ...machine.blocks]
  const found = [
    ...blocks.filter(matches),
    ...blocks.flatMap(({ transactions }) => transactions.filter(matches)),
    ...sightings.all.map(({ transaction }) => transaction).filter(matches),
  ]
  const [hash = text, another] = new Set(found.map(({ id }) => id))
  return another === undefined ? hash : text
}

/** The node's index lacks the genesis block, and the blocks that were never active. */
function findTransaction(node: RegtestNode, id: string): Transaction | undefined {
  const { machine, chain } = node
  const unindexed = () => [
    chain.genesis,
    ...Array.from(machine.sideBlocks.keys(), (block) => machine.blockOf(block)),
  ]
  return (
    node.everSeen(id) ??
    unindexed()
      .flatMap((block) => block?.transactions ?? [])
      .find((one) => one.id === id)
  )
}

function notFound(what: string, advice: string): Page {
  return { title: 'Not found', headline: [what, advice], status: 404 }
}
