import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { extname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

const types: { readonly [extension: string]: string } = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
}

/** The page may load only its own files: nothing inline, nothing from elsewhere, and no `eval`. */
const policy =
  "default-src 'none'; script-src 'self'; worker-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; connect-src 'self'"

/** The site must also work in a subfolder of a web site. */
const folder = '/some/where/'

export interface BuiltPage {
  /** The address of the lab. */
  readonly url: string
  /** The address of the landing page. It ends with a slash. */
  readonly siteUrl: string
  /** The folder with the built files. */
  readonly files: string
  close(): Promise<void>
}

/** Builds the site as it is published, and returns its folder. If another test file is already building it, this waits. */
async function builtSite(parent: string): Promise<string> {
  const site = join(parent, 'site')
  const outDir = join(parent, 'unfinished-site')
  // Only one process can create the folder. If its build fails, it removes the folder, and the next process builds again.
  while (!existsSync(site) && !createFolder(outDir)) await sleep(100)
  try {
    if (existsSync(site)) return site
    // Under a test runner, Vite would build the page for development.
    process.env.NODE_ENV = 'production'
    const { build } = await import('vite')
    await build({
      configFile: fileURLToPath(new URL('../../vite.config.ts', import.meta.url)),
      logLevel: 'error',
      build: { outDir },
    })
    renameSync(outDir, site)
    return site
  } finally {
    rmSync(outDir, { recursive: true, force: true })
  }
}

/** Returns false if the folder exists. */
function createFolder(path: string): boolean {
  try {
    mkdirSync(path)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  }
}

/** Builds the site, and serves it on this machine. The files of one test run share a build: see `tests/setup/run-folder.ts`. */
export async function buildAndServe(): Promise<BuiltPage> {
  const runFolder = process.env.QUORATE_TEST_RUN_FOLDER
  const parent = runFolder ?? mkdtempSync(join(tmpdir(), 'quorate-lab-'))
  const files = await builtSite(parent)
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url ?? '/', 'http://localhost')
    const name = pathname.replace(/\/$/, '/index.html').replace(folder, '')
    try {
      if (!pathname.startsWith(folder)) throw new RangeError('the path is outside the site')
      const content = readFileSync(join(files, name))
      response.setHeader('content-type', types[extname(name)] ?? 'application/octet-stream')
      response.setHeader('content-security-policy', policy)
      response.end(content)
    } catch {
      response.writeHead(404).end()
    }
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  const siteUrl = `http://127.0.0.1:${port}${folder}`
  return {
    url: `${siteUrl}lab.html`,
    siteUrl,
    files,
    async close() {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
      if (runFolder === undefined) rmSync(parent, { recursive: true })
    },
  }
}
