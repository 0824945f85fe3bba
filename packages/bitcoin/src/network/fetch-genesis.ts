import { randomBytes } from 'node:crypto'
import { connect } from 'node:net'
import { type Block, fast } from '@quorate/bitcoin-rules'
import { identity } from '../identity.ts'
import { NodeClock } from '../node/node-clock.ts'
import { PeerActivity } from '../p2p/peer-activity.ts'
import { peerAddressOf } from '../p2p/peer-manager.ts'
import { WireConnection } from '../p2p/wire-connection.ts'
import { nonceBytes, type Version } from '../p2p/wire-message.ts'
import { spacingOf } from './genesis.ts'
import { decodeNodeInfo } from './node-info.ts'

const noAnswer = 'it does not answer'

/**
 * Asks a node for its genesis block. This is the only thing that a joiner takes on trust.
 * @returns the block, or else the reason and what to do about it
 */
export async function fetchGenesis(address: string, timeoutMs: number): Promise<Block | string> {
  const clock = new NodeClock()
  const version: Version = {
    kind: 'version',
    protocol: identity.protocolVersion,
    services: 0,
    agent: identity.agent,
    timeSeconds: clock.seconds,
    nonce: randomBytes(nonceBytes),
    height: 0,
    relay: false,
  }
  let genesis: Block | undefined
  let wasAccepted = false
  const socket = connect(peerAddressOf(address), () => {
    wasAccepted = true
  })
  const connection = new WireConnection(socket, fast, version, new PeerActivity(clock), () => ({
    receive: () => {},
    leave: () => {},
    receiveFrame: ({ command, payload }) => {
      if (command !== 'nodeinfo') return
      genesis = decodeNodeInfo(payload).genesis
      socket.destroy()
    },
  }))
  const timer = setTimeout(() => connection.close(noAnswer), timeoutMs)
  const reason = await connection.closed
  clearTimeout(timer)
  if (genesis) return spacingOf(genesis) === undefined ? 'its genesis block is invalid' : genesis
  if (socket.bytesRead > 0)
    return "it is not the peer port of a private network. Use the address that the node prints for joining, and not its page's or a regtest node's"
  return wasAccepted && reason !== noAnswer
    ? 'it closed the connection at once, as a node does that is offline or has too many connections. Try again, or join through another node of the network'
    : `${reason}. Check that this is the peer port of a private network's node, that the node is online, and that it has --bind if it is on another machine`
}
