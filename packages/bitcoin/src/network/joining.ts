import { peerAddressOf } from '../p2p/peer-manager.ts'
import { fetchGenesis } from './fetch-genesis.ts'
import { readNodeSettings } from './node-settings.ts'
import { checkUnused, createStoredNode } from './stored-node.ts'

const firstJoinTimeoutMs = 15_000
/** A node that has joined before can do without the given peer. */
const laterJoinTimeoutMs = 3_000

/**
 * Makes a new directory a node of the first address's network, or checks that an existing one is.
 * @param checkNewNode throws if a new node could not start, which then leaves no directory behind
 * @throws RangeError, before anything is written
 */
export async function prepareDirectory(
  directory: string,
  join: readonly string[],
  checkNewNode: () => Promise<void>,
): Promise<void> {
  for (const address of join) checkAddress(address)
  const [first] = join
  const settings = readNodeSettings(directory)
  if (settings === undefined) checkUnused(directory)
  if (first === undefined) {
    if (settings) return
    throw new RangeError(`${directory} has no node of a private network: name one to join`)
  }
  const genesis = await fetchGenesis(first, settings ? laterJoinTimeoutMs : firstJoinTimeoutMs)
  if (typeof genesis === 'string') {
    if (settings === undefined) throw new RangeError(`cannot join ${first}: ${genesis}`)
  } else if (settings === undefined) {
    await checkNewNode()
    createStoredNode(directory, genesis)
  } else if (genesis.id !== settings.genesis) {
    throw new RangeError(
      `${directory} belongs to the network with genesis block ${settings.genesis}, but ${first} is on another one: name a new directory with --data`,
    )
  }
}

function checkAddress(address: string): void {
  peerAddressOf(address)
  // Private networks have no default port to fall back on.
  if (!/:\d+$/.test(address))
    throw new RangeError(`${JSON.stringify(address)} lacks the peer port: write HOST:PORT`)
}
