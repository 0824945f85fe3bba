import { satoshisPerCoin, type Transaction } from '@quorate/core/bitcoin-rules'
import { HttpError, type HttpRoute, readBody } from '../http/http-server.ts'
import { doubleSpend, payerOf } from '../incidents/double-spend.ts'
import { AddressError, scriptOfAddress } from '../keys/address.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { scriptFrom } from '../rpc/argument-decoding.ts'
import type { Faucet } from '../wallet/faucet.ts'
import { addressPage } from './address-page.ts'
import { blockPage } from './block-page.ts'
import { chainPage } from './chain-page.ts'
import { documentOf, type Page } from './page.ts'
import { pageScript } from './page-script.ts'
import { pageStyle } from './page-style.ts'
import { paymentPage } from './payment-page.ts'

const files = new Map([
  ['/explorer.css', { type: 'text/css', text: pageStyle }],
  ['/explorer.js', { type: 'text/javascript', text: pageScript }],
])
const policy =
  "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src data:; frame-ancestors 'none'"
/** The default recipient: the example address of BIP173. */
const anybody = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'

/**
 * The block explorer's pages and button handlers. It has no password, so it spends only the faucet's
 * coins.
 */
export function explorerRoutes(node: RegtestNode, faucet: Faucet): HttpRoute[] {
  const pages: HttpRoute['handle'] = async (_request, response, url) => {
    const send = (status: number, type: string, text: string) =>
      void response
        .writeHead(status, {
          'Content-Type': `${type}; charset=utf-8`,
          'Content-Security-Policy': policy,
          'Cache-Control': 'no-store',
        })
        .end(text)
    const file = files.get(url.pathname)
    if (file !== undefined) return send(200, file.type, file.text)
    const page = pageAt(node, faucet, url)
    send(page.status ?? 200, 'text/html', documentOf(page, url.pathname + url.search))
  }
  const buttons: HttpRoute['handle'] = async (request, response, url) => {
    const back = new URLSearchParams(await readBody(request)).get('back') ?? ''
    const next = act(node, faucet, url) ?? (/^\/[\w?][!-~]*$/.test(back) ? back : '/')
    await node.settled()
    response.writeHead(303, { Location: next }).end()
  }
  return [
    { prefix: '/', method: 'GET', handle: pages },
    { prefix: '/explorer/', method: 'POST', handle: buttons },
  ]
}

/** @returns the page to go to, if it is another one */
function act(
  node: RegtestNode,
  faucet: Faucet,
  { pathname, searchParams }: URL,
): string | undefined {
  switch (pathname) {
    case '/explorer/mine':
      return void node.mine({ payTo: faucet.scriptPubKey })
    case '/explorer/reorg':
      if (node.tip.height === 0) throw new HttpError(400, 'There is no block to replace yet.')
      node.reorganise(1, faucet.scriptPubKey)
      return undefined
    case '/explorer/pay':
      return `/tx/${faucet.pay(scriptFrom(searchParams.get('to') ?? anybody), satoshisPerCoin)}`
    case '/explorer/double-spend':
      return void doubleSpend(node, [faucet.wallet], searchParams.get('id') ?? '')
    default:
      throw new HttpError(404, 'Not Found')
  }
}

/** The form of a height, hash or address identifies it, so searches and links share this lookup. */
function pageAt(node: RegtestNode, faucet: Faucet, { pathname, searchParams: query }: URL): Page {
  if (pathname === '/') return chainPage(node, query)
  const name =
    pathname === '/search'
      ? query.get('q')?.trim()
      : /^\/(?:block|tx|address)\/(\w+)$/.exec(pathname)?.[1]
  if (!name) return notFound('There is no such page.', 'Search for a height, a hash or an address.')
  const isHeight = /^\d{1,10}$/.test(name)
  const entry = isHeight ? node.blockAt(Number(name)) : node.machine.entryOf(name.toLowerCase())
  if (entry !== undefined) return blockPage(node, entry, query)
  if (isHeight)
    return notFound(`There is no block ${name} yet.`, `The chain ends at block ${node.tip.height}.`)
  const transaction = findTransaction(node, name.toLowerCase())
  if (transaction !== undefined)
    return paymentPage(
      node,
      transaction,
      query,
      payerOf([faucet.wallet], transaction) !== undefined,
    )
  if (/^[\da-f]{64}$/i.test(name))
    return notFound('No block or transaction has this hash.', 'If one arrives, it is shown here.')
  try {
    return addressPage(node, scriptOfAddress(name, 'regtest'), query)
  } catch (error) {
    if (!(error instanceof AddressError)) throw error
    return notFound(
      `Nothing is found for “${name}”.`,
      `It is not a height or a hash, and ${error.message}.`,
    )
  }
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
