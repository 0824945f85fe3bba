import type { HttpRoute } from '../http/http-server.ts'

const policy =
  "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src data:; form-action 'self'; frame-ancestors 'none'"

interface Site {
  readonly style: string
  readonly script: string
  render(url: URL): { readonly status: number | undefined; readonly document: string }
}

/** Serves the pages, with their style sheet and their script. */
export function pageRoute({ style, script, render }: Site): HttpRoute {
  const handle: HttpRoute['handle'] = async (_request, response, url) => {
    const send = (status: number, type: string, text: string) =>
      void response
        .writeHead(status, {
          'Content-Type': `${type}; charset=utf-8`,
          'Content-Security-Policy': policy,
          'X-Content-Type-Options': 'nosniff',
          'Cache-Control': 'no-store',
        })
        .end(text)
    if (url.pathname === '/explorer.css') return send(200, 'text/css', style)
    if (url.pathname === '/explorer.js') return send(200, 'text/javascript', script)
    const { status = 200, document } = render(url)
    send(status, 'text/html', document)
  }
  return { prefix: '/', method: 'GET', handle }
}
