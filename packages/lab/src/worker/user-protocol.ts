import { thrownText } from '@quorate/protocol-api'
import { loadProtocol, protocolNames } from '@quorate/protocols'
import { registerProtocolFile } from '@quorate/protocols/define-protocol'
import { provideDefineProtocol } from '@quorate/protocols/define-protocol/define-protocol.lab'
import { ScenarioError } from '@quorate/simulator/experiments'
import * as machines from '@quorate/state-machines'
import * as checkers from 'quorate/checkers'
// Vite gives the plain name to the example coin, which needs only `defineChain`.
import * as quorate from 'quorate/index'
import {
  type LibraryPart,
  loadErrorPath,
  userProtocolPath,
  withTokenPrefix,
} from '../served-files.ts'
import * as protocols from './protocols-entry.ts'
import { received } from './worker-token.ts'

/**
 * The entry points that a user's protocol can import. It must share this worker's copy of the library, so
 * the `quorate` modules that `quorate lab` serves get their exports from here.
 */
const library: { readonly [part in LibraryPart]: object } = {
  '': quorate,
  '/checkers': checkers,
  '/machines': machines,
  '/protocols': protocols,
}

const loaded = new Set<string>()

/**
 * Imports a user's protocol from a file that `quorate lab` serves, and registers it under the file's name.
 * @throws ScenarioError if there is no such file, or if it defines no protocol
 */
export async function loadUserProtocol(file: string): Promise<void> {
  if (loaded.has(file)) return
  // The user's protocol may extend any protocol in the catalogue.
  for (const known of protocolNames) await loadProtocol(known)
  provideDefineProtocol(quorate.defineProtocol)
  Object.assign(globalThis, { quorateLibrary: (part: LibraryPart) => library[part] })
  try {
    registerProtocolFile(file, await import(/* @vite-ignore */ urlOf(userProtocolPath(file))))
  } catch (error) {
    throw new ScenarioError(await reasonOf(error, file))
  }
  loaded.add(file)
}

function urlOf(path: string): string {
  // The worker is one folder below the page.
  return new URL(`../${withTokenPrefix(path, received.pageToken)}`, location.href).href
}

async function reasonOf(error: unknown, file: string): Promise<string> {
  // A browser reports a syntax error without its file and line, so the server's reason comes first.
  const response = await fetch(urlOf(loadErrorPath(file)))
  if (!response.ok && response.status !== 401)
    return `this page does not have ${file}: open it with quorate lab ${file}`
  const reason = (await response.text()).trim()
  if (reason !== '') return reason
  if (error instanceof RangeError) return thrownText(error)
  // The browser's message may quote the URL of a module, which has the token.
  return `${file} cannot be loaded in the browser: ${thrownText(error).replaceAll(urlOf(''), '')}`
}
