import type { Transaction } from '@quorate/bitcoin-rules'
import type { BlockEntry } from '@quorate/protocols/nakamoto'
import { type Content, html } from '@quorate/reports/diagram/html'
import { AddressError, scriptOfAddress } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { blockPage } from './block-page.ts'
import type { ChainView } from './chain-view.ts'
import type { Page } from './page.ts'
import { blockLink, listing, pluralize, transactionLink } from './page-parts.ts'

/** The block tree shows six digits of a hash. */
const shortHash = /^[\da-f]{6,63}$/
/** The words that pages and commands put before a height or a hash. */
const leadingWord = /^(?:(?:block|height|tx|transaction|payment|address)\s+#?|#)(?=\S)/i
const height = /^(?:\d{1,10}|\d{1,3}(?:,\d{3}){1,2})$/
/** Only for such a text does it help to hear what is wrong with it as an address. */
const addressLike = /^(?:(?:bcrt|bc|tb)1|[123mn]\w{24,34}$)/i

/** The pages that differ between regtest and a private network. */
interface Pages {
  home(): Page
  transaction(transaction: Transaction): Page
  address(scriptPubKey: Uint8Array): Page
}

/** Something that a search has found. */
interface Match {
  readonly link: Content
  readonly kind: string
  /** Undefined if the reader must confirm the match, even if it is the only one. */
  readonly page?: () => Page
}

/** The form of a height, hash or address identifies it, so searches and links share this lookup. */
export function pageAt(
  view: ChainView,
  { pathname, searchParams: query }: URL,
  pages: Pages,
): Page {
  if (pathname === '/') return pages.home()
  const text =
    pathname === '/search'
      ? query.get('q')?.trim()
      : /^\/(?:block|tx|address)\/(\w+)$/.exec(pathname)?.[1]
  if (!text) return notFound('There is no such page.', searchAdvice(view))
  const term = text.replace(leadingWord, '')
  const address = parseAddress(term)
  if (!(address instanceof AddressError)) return pages.address(address)
  const inChain: Match[] = [
    ...blocksMatching(view.node, term).map((entry) => ({
      link: html`<span>${blockLink(entry)} <span class="mono">${entry.id.slice(0, 12)}</span></span>`,
      kind: 'block',
      page: () => blockPage(view, entry, query),
    })),
    ...transactionsMatching(view.node, term).map((transaction) => ({
      link: transactionLink(transaction.id),
      kind: 'transaction',
      page: () => pages.transaction(transaction),
    })),
  ]
  // Anybody can choose a name, so no name may hide a block or a transaction.
  const matches: Match[] =
    inChain.length > 0
      ? inChain
      : (view.addressLinks?.(text) ?? []).map((link) => ({ link, kind: 'address' }))
  const [first, second] = matches
  if (first === undefined) return notFoundPage(view, term, address)
  return first.page && second === undefined ? first.page() : matchesPage(text, matches, query)
}

function parseAddress(term: string): Uint8Array | AddressError {
  try {
    return scriptOfAddress(term, 'regtest')
  } catch (error) {
    if (error instanceof AddressError) return error
    throw error
  }
}

function heightOf(term: string): number | undefined {
  return height.test(term) ? Number(term.replaceAll(',', '')) : undefined
}

/** Pages show the start of a hash, and `quorate status` its end. */
function isShortFor(digits: string, id: string): boolean {
  return id.startsWith(digits) || id.endsWith(digits)
}

/** Six digits can be both a height and a short hash. */
function blocksMatching(node: RegtestNode, term: string): BlockEntry[] {
  const { machine } = node
  const digits = term.toLowerCase()
  const ids = shortHash.test(digits)
    ? [...machine.activeChain, ...machine.sideBlocks.keys(), ...machine.headers.keys()].filter(
        (id) => isShortFor(digits, id),
      )
    : [digits]
  const asked = heightOf(term)
  const found = [
    asked === undefined ? undefined : node.blockAt(asked),
    ...ids.map((id) => machine.entryOf(id)),
  ]
  return [...new Set(found)].filter((entry) => entry !== undefined)
}

function transactionsMatching(node: RegtestNode, term: string): Transaction[] {
  const { chain, machine, sightings } = node
  const digits = term.toLowerCase()
  if (isFullHash(digits)) return [findTransaction(node, digits)].flatMap((one) => one ?? [])
  if (!shortHash.test(digits)) return []
  const matches = ({ id }: Transaction) => isShortFor(digits, id)
  const found = [
    ...[chain.genesis, ...machine.blocks].flatMap(({ transactions }) =>
      transactions.filter(matches),
    ),
    ...sightings.all.map(({ transaction }) => transaction).filter(matches),
  ]
  const ids = new Set(found.map(({ id }) => id))
  return [...ids].flatMap((id) => findTransaction(node, id) ?? [])
}

function isFullHash(term: string): boolean {
  return /^[\da-f]{64}$/i.test(term)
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

function matchesPage(text: string, matches: readonly Match[], query: URLSearchParams): Page {
  return {
    title: 'Search',
    headline: [
      `The search for “${text}” has ${pluralize(matches.length, 'result')}.`,
      matches.some(({ kind }) => kind === 'address') &&
        'Anybody can choose any name. Before you pay, ask the payee for their address.',
    ],
    body: listing(matches, query, {
      title: 'Results',
      columns: ['Result', 'Kind'],
      cells: ({ link, kind }) => [link, kind],
    }),
  }
}

function notFoundPage(view: ChainView, term: string, { message }: AddressError): Page {
  const isShortHash = shortHash.test(term.toLowerCase())
  if (heightOf(term) !== undefined)
    return notFound(
      `There is no block ${term} yet.`,
      `The chain ends at block ${view.node.tip.height}.${isShortHash ? ' No hash begins or ends with these digits either.' : ''}`,
    )
  if (isFullHash(term))
    return notFound('No block or transaction has this hash.', 'If one arrives, it is shown here.')
  if (isShortHash)
    return notFound(
      'This short hash identifies no block or transaction.',
      'Search for all 64 digits.',
    )
  return notFound(
    `Nothing is found for “${term}”.`,
    addressLike.test(term) ? `It is not a height or a hash, and ${message}.` : searchAdvice(view),
  )
}

function searchAdvice({ addressLinks }: ChainView): string {
  return `Search for a height, an address, or at least six digits of a hash.${addressLinks ? ' You can also search for the name of a miner, or for the last six characters of an address.' : ''}`
}

function notFound(what: string, advice: string): Page {
  return { title: 'Not found', headline: [what, advice], status: 404 }
}
