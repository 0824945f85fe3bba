import type { NodeId } from '@quorate/protocol-api'
import { Link } from '../client/link.ts'
import { type Address, addressText } from '../network/address.ts'
import { faultMethodPaths, faultRequest, type LinkAction } from '../wire/fault-messages.ts'
import { maxMessageBytes } from '../wire/method.ts'

/** How long a node may take to answer `cut` or `heal`. */
const timeoutMs = 60_000

/** Tells the node with this client address to cut or heal its end of the link to a peer. */
export async function changeLink(
  address: Address,
  action: LinkAction,
  peer: NodeId,
): Promise<void> {
  const link = new Link({ ...address, name: addressText(address), isSecure: false }, undefined)
  try {
    await link.greet(timeoutMs, maxMessageBytes)
    await link.call(faultMethodPaths[action], faultRequest.encode({ peer }), timeoutMs)
  } finally {
    link.close('the call has ended')
  }
}
