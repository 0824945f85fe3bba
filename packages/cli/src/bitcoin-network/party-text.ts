import type { Party } from '@quorate/bitcoin/network/network-status'
import type { LocalNetwork } from '../bitcoin/local-network.ts'

/** The name of the local node with this address, or else the address. Commands take either. */
export function keyOf({ nodes }: LocalNetwork, { address }: Party): string {
  return nodes.find((node) => node.address === address)?.name ?? address
}

/** The name that a stranger has put into the chain, marked so that it cannot pass for a local node's name. */
export function claimedName(network: LocalNetwork, party: Party): string[] {
  const isStranger = keyOf(network, party) === party.address
  return isStranger && party.name ? [`(calls itself ${JSON.stringify(party.name)})`] : []
}
