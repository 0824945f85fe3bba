import type { HttpRoute } from '../http/http-server.ts'
import type { NetworkControls } from '../network/network-controls.ts'
import { actionRoute } from './action-route.ts'
import { networkDocument } from './network-document.ts'
import { networkAddressPage, networkPaymentPage } from './network-pages.ts'
import { networkScript } from './network-script.ts'
import { networkStyle } from './network-style.ts'
import { networkView } from './network-view.ts'
import { nodePage } from './node-page.ts'
import { pageAt } from './page-lookup.ts'
import { routesWithToken } from './token-routes.ts'
import { sendTokenScript } from './token-scripts.ts'

/** The pages of a private network's node. They spend the owner's coins, so they need the node's page token. */
export function networkExplorerRoutes(controls: NetworkControls, token: string): HttpRoute[] {
  const render = (url: URL) => {
    const view = networkView(controls)
    const query = url.searchParams
    const page = pageAt(view, url, {
      home: () => nodePage(view, query),
      transaction: (transaction) => networkPaymentPage(view, transaction, query),
      address: (scriptPubKey) => networkAddressPage(view, scriptPubKey, query),
    })
    return { status: page.status, document: networkDocument(view, page) }
  }
  const site = { style: networkStyle, script: sendTokenScript + networkScript, render }
  return routesWithToken(token, site, actionRoute(controls))
}
