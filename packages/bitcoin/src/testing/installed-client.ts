import { existsSync } from 'node:fs'
import { createRequire, Module } from 'node:module'
import { fileURLToPath } from 'node:url'

/** The clients that tests run against the node. They are not dependencies of the project. */
const folder = fileURLToPath(new URL('../../clients/', import.meta.url))

/** The suffix for a suite's name if a client that it needs is not installed; empty if all are. */
export function missingClients(...names: readonly string[]): string {
  const missing = names.filter((name) => !existsSync(`${folder}node_modules/${name}/package.json`))
  if (missing.length === 0) return ''
  return ` (needs ${missing.join(' and ')}: npm ci --prefix packages/bitcoin/clients)`
}

/** Loads an npm client, with the types that the test declares for it. */
export function client<Client>(name: string): Client {
  return createRequire(folder)(name) as Client
}

/** Lets clients load without a package of native code that they import and never call. */
export function leaveOut(name: string): void {
  const { cache, resolve } = createRequire(folder)
  cache[resolve(name)] = Object.assign(new Module(name), { loaded: true })
}
