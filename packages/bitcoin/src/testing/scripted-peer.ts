import { randomBytes } from 'node:crypto'
import { connect } from 'node:net'
import { onTestFinished } from 'vitest'
import { identity } from '../identity.ts'
import { encodeNodeInfo, type NodeInfo, proveSide } from '../network/node-info.ts'
import type { NetworkNode } from '../network-node.ts'
import type { Frame } from '../p2p/frames.ts'
import { PeerActivity } from '../p2p/peer-activity.ts'
import { WireConnection } from '../p2p/wire-connection.ts'
import { nonceBytes, type Version, type WireMessage } from '../p2p/wire-message.ts'

export interface ScriptedPeer {
  readonly connection: WireConnection
  readonly received: (WireMessage | Frame)[]
}

/** Connects to a node as "mallory", who sends only what the test tells it to after the handshake. */
export function scriptedPeer(
  to: NetworkNode,
  info: Partial<NodeInfo> = {},
  answer?: (message: WireMessage, connection: WireConnection) => void,
): Promise<ScriptedPeer> {
  const { chain, clock } = to.node
  const { genesis } = chain
  const [nonce, timeSeconds] = [randomBytes(nonceBytes), clock.seconds]
  const { protocolVersion: protocol, agent } = identity
  const version: Version = {
    kind: 'version',
    protocol,
    agent,
    services: 9,
    timeSeconds,
    nonce,
    height: 0,
    relay: true,
  }
  const own = {
    genesis,
    name: 'mallory',
    port: 0,
    timeSeconds,
    hasChain: false,
    tip: genesis.id,
    height: 0,
  }
  const received: ScriptedPeer['received'] = []
  const socket = connect(to.peerPort, '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  return new Promise((resolve) => {
    const connection: WireConnection = new WireConnection(
      socket,
      chain,
      version,
      new PeerActivity(clock),
      (theirs) => {
        const sideProof = proveSide(undefined, nonce, theirs.nonce)
        connection.send(encodeNodeInfo({ ...own, sideProof, ...info }))
        resolve({ connection, received })
        const receive = (message: WireMessage) => {
          received.push(message)
          answer?.(message, connection)
        }
        return { receive, receiveFrame: (frame) => void received.push(frame), leave: () => {} }
      },
    )
  })
}
