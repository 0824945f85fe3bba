/** `npm run data`: downloads the files of `manifest.txt` that are missing or damaged. */

import { hash } from 'node:crypto'
import { mkdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { writeAndRename } from '../../packages/operating-system/src/write-and-rename.ts'
import { downloadFolder, outsidePath } from '../../packages/primitives/src/testing/outside-data.ts'

const requestTimeoutMs = 120_000
const maxParallelRequests = 8

export function parseManifest(text: string) {
  return (text.match(/^[^#\s].*/gm) ?? []).map((line) => {
    const [name = '', licence = '', sha256 = '', url = ''] = line.split(' ')
    return { name, licence, sha256, url }
  })
}

/** Downloads into the folder, and yields one line for each file that fails. The other files are kept. */
async function* download(manifest: string, folder: string): AsyncGenerator<string> {
  for (const { name, sha256, url } of parseManifest(manifest)) {
    const path = join(folder, name)
    if (sha256OnDisk(outsidePath(name) ?? path) === sha256) continue
    try {
      const bytes = await fetchAll(expandRange(url))
      const found = hash('sha256', bytes)
      if (found !== sha256)
        throw new Error(`${url} has SHA-256 ${found}, but should have ${sha256}`)
      writeAtomically(path, name.endsWith('.gz') ? gzipSync(bytes) : bytes)
    } catch (error) {
      yield `${name}: ${(error as Error).message}`
    }
  }
}

/** Undefined if the file is missing or cannot be unpacked. */
function sha256OnDisk(path: string): string | undefined {
  try {
    const bytes = readFileSync(path)
    return hash('sha256', path.endsWith('.gz') ? gunzipSync(bytes) : bytes)
  } catch {
    return undefined
  }
}

function expandRange(url: string): string[] {
  const [range, first = '', last = ''] = url.match(/\{(\d+)\.\.(\d+)\}/) ?? []
  if (range === undefined) return [url]
  return Array.from({ length: Number(last) - Number(first) + 1 }, (_, index) =>
    url.replace(range, String(Number(first) + index).padStart(first.length, '0')),
  )
}

async function fetchAll(urls: readonly string[]): Promise<Buffer> {
  const batches: Buffer[] = []
  for (let start = 0; start < urls.length; start += maxParallelRequests) {
    const batch = urls.slice(start, start + maxParallelRequests)
    batches.push(Buffer.concat(await Promise.all(batch.map(fetchOne))))
  }
  return Buffer.concat(batches)
}

async function fetchOne(url: string): Promise<Uint8Array> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(requestTimeoutMs) })
    const bytes = new Uint8Array(await response.arrayBuffer())
    if (!response.ok) throw new Error(`HTTP status ${response.status}`)
    return bytes
  } catch (error) {
    const { message, cause } = error as Error
    throw new Error(`cannot download ${url}: ${(cause as Error | undefined)?.message || message}`)
  }
}

/** A test never sees a part of a file, even if this process is killed. */
function writeAtomically(path: string, bytes: Uint8Array): void {
  mkdirSync(dirname(path), { recursive: true })
  writeAndRename(path, bytes, { flush: true })
}

if (import.meta.main) {
  const manifest = readFileSync(process.argv[2] ?? new URL('manifest.txt', import.meta.url), 'utf8')
  const total = parseManifest(manifest).length
  console.log(`Downloading what is missing of ${total} files into ${downloadFolder}`)
  let failures = 0
  for await (const line of download(manifest, downloadFolder)) {
    console.error(line)
    failures += 1
  }
  console.log(`${total - failures} verified, ${failures} failed`)
  if (failures > 0) {
    console.error(
      'Run the command again to retry. Tests that lack their file are skipped, which fails CI.',
    )
    process.exitCode = 1
  }
}
