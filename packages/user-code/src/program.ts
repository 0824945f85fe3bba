import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads'
import { UsageError } from '@quorate/primitives/usage-error'
import { isCheckout } from './loader/library-name.ts'
import { loadedCodeHash, loadedFiles, loadInheritedProtocols } from './loader/user-protocol.ts'
import { version } from './version.ts'

/** In a bundle, this file holds the hash of the sources: `scripts/bundle.js` writes it. */
const codeHashFile = new URL('code-hash', import.meta.url)
/** The hash under which this process stores its results. Its threads inherit it. */
const pinnedHashKey = 'quorate: hash of the code'

/** The code that computes a result. */
export interface Build {
  /** See `buildId`. */
  readonly id: string
  /** The user's protocols, by the paths that were typed. */
  readonly files: readonly string[]
}

export function currentBuild(): Build {
  return { id: buildId(), files: loadedFiles() }
}

/**
 * Identifies this build by its version and a hash of the code. Builds with the same id give the same results for the
 * same runs.
 */
export function buildId(): string {
  const hash = (getEnvironmentData(pinnedHashKey) as string | undefined) ?? installedHash()
  setEnvironmentData(pinnedHashKey, hash)
  const userHash = loadedCodeHash()
  return `${version}+${hash}${userHash && `+${userHash}`}`
}

/** The part of a build's id that does not depend on the user's files. */
export function quorateIdOf({ id }: Build): string {
  return id.split('+', 2).join('+')
}

/**
 * Loads the protocols of the current job, and makes sure that all code is still what `buildId` has named. A thread
 * reads its code from the disk when it starts, which may be long after its process did.
 * @throws UsageError if Quorate or a user's file has changed
 */
export async function loadSameBuild(): Promise<void> {
  const pinned = getEnvironmentData(pinnedHashKey) as string | undefined
  if (pinned !== undefined && !isInstalled(pinned))
    throw new UsageError('the installation of Quorate changed while it was in use: start again')
  await loadInheritedProtocols()
}

function isInstalled(hash: string): boolean {
  try {
    return installedHash() === hash
  } catch {
    // Files are missing in the middle of an upgrade.
    return false
  }
}

function installedHash(): string {
  return isCheckout ? sourcesHash() : readFileSync(codeHashFile, 'utf8')
}

/** These packages do not affect the results that a sweep stores or that workers exchange. */
const unhashedPackages = ['bitcoin', 'cli', 'cluster', 'lab']

/** Hashes the code that determines a result, without its tests. Hashing about 1,000 files takes 60 ms. */
export function sourcesHash(packages = new URL('../../', import.meta.url)): string {
  const folder = fileURLToPath(packages)
  const paths = readdirSync(folder)
    .filter((name) => !unhashedPackages.includes(name))
    .flatMap((name) => [`${name}/src`, `${name}/data`])
    .filter((part) => existsSync(join(folder, part)))
    .flatMap((part) =>
      readdirSync(join(folder, part), { recursive: true, encoding: 'utf8' })
        .map((path) => `${part}/${path.replaceAll('\\', '/')}`)
        .filter((path) => /\.(ts|json)$/.test(path) && !/\/testing\/|\.test\.ts$/.test(path)),
    )
  const hash = createHash('sha256')
  for (const path of paths.sort()) {
    const content = readFileSync(join(folder, path))
    hash.update(`${path} ${content.length}\n`).update(content)
  }
  return hash.digest('hex').slice(0, 12)
}
