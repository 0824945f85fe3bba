import { createServer, type IncomingMessage, type Server } from 'node:http'
import { hasMistake } from './catalog.ts'

type Routes = Record<string, (body: never) => unknown>

/**
 * Serves `POST /ROUTE` with JSON bodies. A route throws only if its storage fails. That ends the process, because its
 * memory may no longer agree with what is stored.
 */
export function serveJson(port: number, routes: Routes): Server {
  return createServer((request, response) => {
    const route = routes[request.url!.slice(1)]
    if (route === undefined) response.writeHead(404).end()
    else
      readJson(request).then(
        async (body) => response.end(JSON.stringify((await route(body as never)) ?? null)),
        () => response.writeHead(400).end(),
      )
  }).listen(port, '127.0.0.1')
}

async function readJson(request: IncomingMessage): Promise<unknown> {
  if (!hasMistake('split-utf8')) request.setEncoding('utf8')
  let body = ''
  for await (const chunk of request) body += chunk
  return JSON.parse(body)
}
