import { execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import { parseManifest } from './download.ts'

/** A server whose files contain their own paths, and the command with a manifest of `[name, path, contents]`. */
async function prepare(...files: [string, string, string][]) {
  const requests: string[] = []
  const server = createServer(({ url = '' }, response) => {
    requests.push(url)
    if (url === '/cut') response.write('half', () => response.destroy())
    else response.writeHead(url === '/gone' ? 404 : 200).end(url)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const top = mkdtempSync(join(tmpdir(), 'quorate-data-'))
  onTestFinished(() => {
    server.close()
    rmSync(top, { recursive: true })
  })
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const [manifest, folder] = [join(top, 'manifest.txt'), join(top, 'data')]
  const lines = files.map(([name, path, text]) => [
    name,
    'MIT',
    hash('sha256', text),
    origin + path,
  ])
  writeFileSync(manifest, lines.map((line) => line.join(' ')).join('\n'))
  const command = [join(import.meta.dirname, 'download.ts'), manifest]
  const run = () =>
    new Promise<{ exitCode: unknown; errors: string[] }>((resolve) =>
      execFile(process.execPath, command, { env: { QUORATE_DATA: folder } }, (error, _, stderr) =>
        resolve({ exitCode: error?.code ?? 0, errors: stderr.match(/^\w+: .*/gm) ?? [] }),
      ),
    )
  return { folder, requests, run }
}

test('files are downloaded, gzipped or concatenated, and only a damaged one is downloaded again', async () => {
  const { folder, requests, run } = await prepare(
    ['in/plain', '/plain', '/plain'],
    ['packed.gz', '/packed', '/packed'],
    ['joined', '/{02..11}', '/02/03/04/05/06/07/08/09/10/11'],
  )
  expect(await run()).toEqual({ exitCode: 0, errors: [] })
  writeFileSync(join(folder, 'packed.gz'), 'damaged')
  requests.length = 0
  expect(await run()).toEqual({ exitCode: 0, errors: [] })
  expect(requests).toEqual(['/packed'])
  expect(readFileSync(join(folder, 'in/plain'), 'utf8')).toBe('/plain')
  expect(gunzipSync(readFileSync(join(folder, 'packed.gz'))).toString()).toBe('/packed')
})

test('each failure gets one line and leaves no file, and the other files are downloaded', async () => {
  const { folder, run } = await prepare(
    ['gone', '/gone', ''],
    ['changed', '/changed', 'other contents'],
    ['cut', '/cut', 'half'],
    ['good', '/good', '/good'],
  )
  expect(await run()).toEqual({
    exitCode: 1,
    errors: [
      expect.stringMatching(/^gone: cannot download http.*404$/),
      expect.stringMatching(/^changed: http.* has SHA-256 /),
      expect.stringMatching(/^cut: cannot download http/),
    ],
  })
  expect(readdirSync(folder)).toEqual(['good'])
})

test('every file of the manifest has a licence, a SHA-256 and a URL that is pinned to a commit', () => {
  const files = parseManifest(readFileSync(new URL('manifest.txt', import.meta.url), 'utf8'))
  expect(files.length).toBeGreaterThan(90)
  for (const { licence, sha256, url } of files)
    expect(`${licence} ${sha256} ${url}`).toMatch(/^[\w.-]+ [\da-f]{64} https:.*\/[\da-f]{40}\//)
})
