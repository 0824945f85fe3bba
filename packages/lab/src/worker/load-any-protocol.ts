import { loadProtocol } from '@quorate/core/protocols'
import { plainName } from '@quorate/core/settings'
import { protocolFile } from '@quorate/core/user-protocols/registry'
import { exampleCoin } from '../example-coin.ts'

/**
 * Downloads a protocol, so that scenarios can name it. It is in the catalogue, in a user's file that `quorate lab`
 * serves, or the example coin.
 * @throws Error with a one-line message, if there is no such protocol
 */
export async function loadAnyProtocol(name: string): Promise<void> {
  const file = protocolFile(name)
  if (name === exampleCoin.name) await (await import('./load-coin.ts')).loadCoin()
  else if (file === undefined) await loadProtocol(plainName(name))
  else await (await import('./user-protocol.ts')).loadUserProtocol(file)
}
