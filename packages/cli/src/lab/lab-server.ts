import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname } from 'node:path'
import { isUserPath, splitTokenPrefix } from '@quorate/lab'
import { hasToken, tokenChallenge, tokenInQuery } from '@quorate/operating-system/page-token'
import { isSameSecret } from '@quorate/operating-system/same-secret'
import { UsageError } from '@quorate/primitives/usage-error'

/**
 * The user's files, keyed by path: `opened/run.trace`. A function is called for each request, so its content can
 * change.
 */
export type ServedFiles = Map<string, Uint8Array | (() => Uint8Array | Promise<Uint8Array>)>

/** The only files that are served. */
interface LabFiles {
  /** The site, which holds nothing of the user's. */
  readonly siteFiles: ReadonlyMap<string, Uint8Array>
  readonly userFiles: ServedFiles
  /** The page token that guards the user's files. Without a token, none of them is served. */
  readonly token: string | undefined
}

const types: { readonly [extension: string]: string } = {
  '.css': 'text/css; charset=utf-8',
  '.csv': 'text/csv; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.gif': 'image/gif',
  '.png': 'image/png',
  '.webp': 'image/webp',
  '.svg': 'image/svg+xml',
  // A user's protocol, with its types stripped.
  '.ts': 'text/javascript; charset=utf-8',
  '.txt': 'text/plain; charset=utf-8',
  '.woff2': 'font/woff2',
}

/** The Content Security Policy allows only the lab's own files: nothing inline, no other origin, and no `eval`. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "worker-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "font-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'self'",
]

const headers = {
  'content-security-policy': policy.join('; '),
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  // Revalidate on every visit, because a file may have changed.
  'cache-control': 'no-cache',
}

export interface LabServer {
  /** `http://127.0.0.1:43210/` */
  readonly url: string
  close(): Promise<void>
}

/**
 * Serves these files on the loopback interface.
 * @param port 0 for any free port
 * @throws UsageError if the port is in use
 */
export async function serveLab(files: LabFiles, port: number): Promise<LabServer> {
  const server = createServer((request, response) => void answer(files, request, response))
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(refusal(error, port)))
    server.listen(port, '127.0.0.1', resolve)
  })
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    async close() {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}

function refusal(error: NodeJS.ErrnoException, port: number): Error {
  if (error.code === 'EADDRINUSE')
    return new UsageError(`port ${port} is in use: choose another, or leave out --port`)
  if (error.code === 'EACCES')
    return new UsageError(`port ${port} needs special privileges: choose one above 1023`)
  return error
}

async function answer(
  { siteFiles, userFiles, token }: LabFiles,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { path, token: tokenInPath = '' } = splitTokenPrefix(pathOf(request))
  const reply = (status: number, text: string) =>
    response
      .writeHead(status, { ...headers, 'content-type': 'text/plain; charset=utf-8' })
      .end(`${text}\n`)
  if (!isForThisMachine(request))
    return void reply(403, 'The lab accepts requests for localhost only.')
  if (request.method !== 'GET' && request.method !== 'HEAD')
    return void reply(405, 'The lab accepts only GET and HEAD.')
  const isOwner =
    token !== undefined && (hasToken(request, token) || isSameSecret(tokenInPath, token))
  // A missing file gets the same answer, so that nobody can guess the names of the user's files.
  if (token !== undefined && !isOwner && isUserPath(path)) {
    response.setHeader(...tokenChallenge)
    return void reply(
      401,
      'The lab needs its token to show your files: open the link that the running quorate command has printed.',
    )
  }
  // The page stores the token in its address, so the link of an earlier lab would replace the right token.
  if (!isOwner && path === 'lab.html' && tokenInQuery(request) !== undefined)
    return void response.writeHead(303, { ...headers, location: withoutToken(request) }).end()
  const file = siteFiles.get(path) ?? (isOwner ? userFiles.get(path) : undefined)
  if (file === undefined) return void reply(404, 'There is no such file.')
  try {
    const content = typeof file === 'function' ? await file() : file
    // An opened file is always served as data, whatever its extension.
    const extension = path.startsWith('opened/') ? '' : extname(path)
    const type = types[extension.replace(/^\.[cm](?=[jt]s$)/, '.')] ?? 'application/octet-stream'
    // The policy would block this file's inline script and styles, so the browser saves it instead.
    if (path === 'introduction.html') response.setHeader('content-disposition', 'attachment')
    response
      .writeHead(200, { ...headers, 'content-type': type, 'content-length': content.length })
      .end(request.method === 'HEAD' ? undefined : content)
  } catch (error) {
    reply(500, error instanceof Error ? error.message : String(error))
  }
}

/** Guards against DNS rebinding: another site could resolve its name to this machine and read the served files. */
function isForThisMachine({ headers: { host = '' } }: IncomingMessage): boolean {
  return /^(127\.0\.0\.1|localhost|\[::1\])(:\d+)?$/.test(host)
}

function withoutToken({ url = '' }: IncomingMessage): string {
  const query = new URLSearchParams(url.slice(url.indexOf('?')))
  query.delete('token')
  return query.size > 0 ? `/lab.html?${String(query)}` : '/lab.html'
}

function pathOf({ url = '/' }: IncomingMessage): string {
  try {
    const path = decodeURIComponent(url.replace(/[?#].*$/s, '').slice(1))
    return path === '' || path.endsWith('/') ? `${path}index.html` : path
  } catch {
    return ''
  }
}
