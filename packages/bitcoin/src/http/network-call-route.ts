import type { CallAnswer, NetworkCalls } from '../network/network-calls.ts'
import type { Credentials } from './credentials.ts'
import { HttpError, type HttpRoute, readBody } from './http-server.ts'

/** Serves `NetworkClient`: `POST /network/NAME`, with a JSON array of arguments. */
export function networkCallRoute(calls: NetworkCalls, credentials: Credentials): HttpRoute {
  const prefix = '/network/'
  const byName = new Map(Object.entries(calls) as [string, (...args: unknown[]) => unknown][])
  const handle: HttpRoute['handle'] = async (request, response, url) => {
    if (!credentials.authorizes(request.headers.authorization))
      throw new HttpError(401, 'Unauthorized')
    const call = byName.get(url.pathname.slice(prefix.length))
    if (call === undefined) throw new HttpError(404, 'Not Found')
    const args = JSON.parse(await readBody(request))
    let answer: CallAnswer
    try {
      answer = { result: await call(...args) }
    } catch (error) {
      const { name, message } = error as Error
      answer = { error: { name, message } }
    }
    response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(answer))
  }
  return { prefix, method: 'POST', needsPassword: true, handle }
}
