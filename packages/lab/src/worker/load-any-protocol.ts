import { plainName } from '@quorate/jobs/settings'
import { loadProtocol } from '@quorate/protocols'
import { protocolFile } from '@quorate/protocols/define-protocol/registry'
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
