import { satoshisPerCoin } from '@quorate/bitcoin-rules'
import { html } from '@quorate/reports/diagram/html'
import { HttpError, type HttpRoute, readBody } from '../http/http-server.ts'
import { doubleSpend, payerOf } from '../incidents/double-spend.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import { coinsText } from '../rpc/amount.ts'
import { scriptFrom } from '../rpc/argument-decoding.ts'
import type { Faucet } from '../wallet/faucet.ts'
import { addressPage } from './address-page.ts'
import { chainPage } from './chain-page.ts'
import type { ChainView } from './chain-view.ts'
import { checkNodeField, nodeField, regtestIdentity } from './node-field.ts'
import { actionButton, documentOf, followBox, type Page } from './page.ts'
import { pageAt } from './page-lookup.ts'
import { pageRoute } from './page-route.ts'
import { regtestScript } from './page-script.ts'
import { pageStyle } from './page-style.ts'
import { paymentPage } from './payment-page.ts'

/** The default recipient: the example address of BIP173. */
const anybody = 'bcrt1qw508d6qejxtdg4y5r3zarvary0c5xw7kygt080'

/**
 * The block explorer's pages and button handlers. It has no password, so it spends only the faucet's
 * coins.
 */
export function explorerRoutes(node: RegtestNode, faucet: Faucet): HttpRoute[] {
  const view: ChainView = {
    node,
    unit: 'BTC',
    amountText: coinsText,
    riskCaveat: 'Here blocks cost nothing, so any payment can be reversed.',
  }
  const render = (url: URL) => {
    const query = url.searchParams
    const page = pageAt(view, url, {
      home: () => chainPage(view, query),
      address: (scriptPubKey) => addressPage(view, scriptPubKey, query),
      transaction: (transaction) => ({
        ...paymentPage(view, transaction, query),
        actions:
          payerOf([faucet.wallet], transaction) !== undefined &&
          node.confirmations(transaction.id) !== undefined &&
          actionButton(`double-spend?id=${transaction.id}`, 'Double-spend it'),
      }),
    })
    return { status: page.status, document: regtestDocument(page, url.pathname + url.search) }
  }
  const buttons: HttpRoute['handle'] = async (request, response, url) => {
    const form = new URLSearchParams(await readBody(request))
    checkNodeField(form, regtestIdentity)
    const back = form.get('back') ?? ''
    const next = act(node, faucet, url) ?? (/^\/[\w?][!-~]*$/.test(back) ? back : '/')
    await node.settled()
    response.writeHead(303, { Location: next }).end()
  }
  return [
    pageRoute({ style: pageStyle, script: regtestScript, render }),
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

/** @param here the page's own path and query, where a button leads back to */
function regtestDocument(page: Page, here: string): string {
  return documentOf(page, {
    site: 'Quorate regtest',
    tagline: 'A Bitcoin test network. Its coins are worth nothing.',
    top: html`<form class="actions" method="post" aria-label="Change the chain">
      ${nodeField(regtestIdentity)}
      <input type="hidden" name="back" value="${here}">
      ${actionButton('mine', 'Mine a block')}
      ${actionButton('pay', 'Make a payment')}
      ${actionButton('reorg', 'Replace the last block')}
      <span id="actions" data-live>${page.actions}</span>
      ${followBox}
    </form>`,
    ifReplaced: html`Another node now answers at this port. Open the link that it printed when it started.`,
  })
}
