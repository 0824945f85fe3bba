import { hasToken, tokenChallenge } from '@quorate/operating-system/page-token'
import { HttpError, type HttpRoute } from '../http/http-server.ts'
import { pageRoute } from './page-route.ts'
import { continueScript } from './token-scripts.ts'

const refusal =
  "This node's page needs its token: use the link that quorate status prints, which ends in ?token=…\n"

const continuePath = '/continue.js'

const lockedDocument = `<!doctype html>
<html lang="en">
<head>
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <link rel="icon" href="data:,">
  <link rel="stylesheet" href="/explorer.css">
  <script src="${continuePath}"></script>
  <title>This page needs its token · Quorate</title>
</head>
<body>
  <header><span class="word">Quorate</span></header>
  <main>
    <div id="moment">
      <h1>This page needs the node’s token.</h1>
      <p>Run <kbd>quorate status</kbd> in the folder where you started the node, and open the link that it prints.</p>
    </div>
    <p>The token in that link keeps other users of this computer from spending the node’s coins. Each node has its own
      token, so the links of an earlier network do not work.</p>
    <noscript><p>The page also needs JavaScript, which sends the token.</p></noscript>
  </main>
</body>
</html>`

type Site = Parameters<typeof pageRoute>[0]

/** Serves a site's pages and actions only to requests with the page token. Its style sheet and scripts are public. */
export function routesWithToken(token: string, site: Site, actions: HttpRoute): HttpRoute[] {
  const locked = pageRoute({ ...site, render: () => ({ status: 401, document: lockedDocument }) })
  const guarded = (route: HttpRoute): HttpRoute => ({
    ...route,
    handle: async (request, response, url) => {
      response.setHeader('Referrer-Policy', 'same-origin')
      if (hasToken(request, token)) {
        // Pages copy their query into links.
        url.searchParams.delete('token')
        return await route.handle(request, response, url)
      }
      response.setHeader(...tokenChallenge)
      const isNavigation = request.method === 'GET' && request.headers.accept?.includes('text/html')
      if (!isNavigation) throw new HttpError(401, refusal)
      await locked.handle(request, response, url)
    },
  })
  return [
    guarded(pageRoute(site)),
    guarded(actions),
    { ...locked, prefix: '/explorer.css' },
    { ...locked, prefix: '/explorer.js' },
    continueRoute,
  ]
}

const continueRoute: HttpRoute = {
  prefix: continuePath,
  method: 'GET',
  handle: async (_request, response) =>
    void response
      .writeHead(200, { 'Content-Type': 'text/javascript', 'Cache-Control': 'no-store' })
      .end(continueScript),
}
