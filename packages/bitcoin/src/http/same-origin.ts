import type { IncomingMessage } from 'node:http'
import { hostOf } from '@quorate/cluster/network/host-header'
import { HttpError, type HttpRoute } from './http-server.ts'

/**
 * Lets only the node's own page, and programs other than browsers, use a route. Regtest also serves the pages of
 * other local ports, and names such as `x.local`, which anybody in the room could point at this machine.
 */
export function sameOriginOnly(route: HttpRoute): HttpRoute {
  return {
    ...route,
    handle: async (request, response, url) => {
      if (!isSameOrigin(request))
        throw new HttpError(403, "only the node's own page, at 127.0.0.1 or localhost, may call it")
      await route.handle(request, response, url)
    },
  }
}

function isSameOrigin({ headers, method }: IncomingMessage): boolean {
  if (!['127.0.0.1', 'localhost', '::1'].includes(hostOf(headers))) return false
  if (headers.origin !== undefined) return headers.origin === `http://${headers.host}`
  // Another site may link to the page, but may not embed any part of it.
  const followsLink = method === 'GET' && headers['sec-fetch-dest'] === 'document'
  return followsLink || [undefined, 'none', 'same-origin'].includes(headers['sec-fetch-site'])
}
