import { isIP } from 'node:net'
import { identity } from '../../identity.ts'
import { maxCommandLength } from '../../p2p/frames.ts'
import type { ActivePeer, PeerManager } from '../../p2p/peer-manager.ts'
import { RpcError } from '../../rpc-error.ts'
import { Amount } from '../amount.ts'
import { bytesFrom, identifier } from '../argument-decoding.ts'
import { peerView, serviceNames, servicesText } from '../peer-view.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'

/** Methods for peers. */
export const networkMethods: Methods = {
  getnetworkinfo: {
    parameters: [],
    run: ({ node, peers, features }) => {
      const { policy } = node.machine.mempool
      const { all } = peers
      const inbound = all.filter((peer) => peer.inbound).length
      return {
        version: identity.coreVersion,
        subversion: peers.local.agent,
        protocolversion: identity.protocolVersion,
        localservices: servicesText(peers.local.services),
        localservicesnames: serviceNames(peers.local.services),
        localrelay: true,
        timeoffset: 0,
        networkactive: peers.isActive,
        connections: all.length,
        connections_in: inbound,
        connections_out: all.length - inbound,
        networks: [
          {
            name: 'ipv4',
            limited: false,
            reachable: true,
            proxy: '',
            proxy_randomize_credentials: false,
          },
        ],
        relayfee: new Amount(policy.minRelayFeeRate),
        incrementalfee: new Amount(policy.incrementalRelayFeeRate),
        localaddresses: [],
        warnings: features.warningLists ? [] : '',
      }
    },
  },
  getconnectioncount: { parameters: [], run: ({ peers }) => peers.all.length },
  getpeerinfo: {
    parameters: [],
    run: ({ peers, features }) => peers.all.map((peer) => peerView(peer, features)),
  },
  addnode: {
    parameters: ['node: string', 'command: string', 'v2transport?: bool'],
    run: ({ peers }, args) => {
      checkTransport(args)
      return addNode(peers, args.text('node'), args.text('command'))
    },
  },
  // Bitcoin Core's tests make outbound connections with this. All of ours are of one kind.
  addconnection: {
    parameters: ['address: string', 'connection_type: string', 'v2transport: bool'],
    run: ({ peers }, args) => {
      const [address, type] = [args.text('address'), args.text('connection_type')]
      if (type !== 'outbound-full-relay')
        throw new RpcError('invalidParameter', `The connection type ${type} is not supported`)
      checkTransport(args)
      peers.dial(address)
      return { address, connection_type: type }
    },
  },
  getaddednodeinfo: {
    parameters: ['node?: string'],
    run: ({ peers }, args) => {
      if (args.has('node') && !peers.added.includes(args.text('node')))
        throw new RpcError('clientNodeNotAdded', 'Error: Node has not been added.')
      return peers.added
        .filter((address) => args.text('node', address) === address)
        .map((address) => {
          const connected = peers.all.some((peer) => peer.address === address)
          return {
            addednode: address,
            connected,
            addresses: connected ? [{ address, connected: 'outbound' }] : [],
          }
        })
    },
  },
  disconnectnode: {
    parameters: ['address?: string', 'nodeid?: number'],
    run: ({ peers }, args) => {
      const [address, id] = [args.text('address', ''), args.integer('nodeid', -1)]
      if ((address !== '') === args.has('nodeid'))
        throw new RpcError('invalidParams', 'Only one of address and nodeid should be provided.')
      if (peers.disconnect((peer) => peer.address === address || peer.id === id)) return null
      throw new RpcError('clientNodeNotConnected', 'Node not found in connected nodes')
    },
  },
  getblockfrompeer: {
    parameters: ['blockhash: string', 'peer_id: number'],
    run: ({ node: { machine }, peers }, args) => {
      const id = identifier(args, 'blockhash')
      if (!machine.isKnown(id)) throw new RpcError('misc', 'Block header missing')
      if (machine.blockOf(id) !== undefined) throw new RpcError('misc', 'Block already downloaded')
      peerFrom(peers, args, 'Peer does not exist').wirePeer.fetch(id)
      return {}
    },
  },
  sendmsgtopeer: {
    parameters: ['peer_id: number', 'msg_type: string', 'msg: string'],
    run: ({ peers }, args) => {
      const [command, payload] = [args.text('msg_type'), bytesFrom(args.text('msg'), 'msg')]
      if (command.length > maxCommandLength)
        throw new RpcError(
          'invalidParameter',
          `Error: msg_type too long, max length is ${maxCommandLength}`,
        )
      const { connection } = peerFrom(peers, args, 'Error: Could not send message to peer')
      connection.sendFrame({ command, payload })
      return {}
    },
  },
  setnetworkactive: {
    parameters: ['state: bool'],
    run: ({ peers }, args) => {
      peers.isActive = args.flag('state')
      return peers.isActive
    },
  },
  getnettotals: {
    parameters: [],
    run: ({ peers: { traffic } }) => ({
      totalbytesrecv: traffic.bytesRead,
      totalbytessent: traffic.bytesWritten,
      timemillis: Date.now(),
      // As in Bitcoin Core without -maxuploadtarget.
      uploadtarget: {
        timeframe: 86_400,
        target: 0,
        target_reached: false,
        serve_historical_blocks: true,
        bytes_left_in_cycle: 0,
        time_left_in_cycle: 0,
      },
    }),
  },
  // The node bans no peers.
  listbanned: { parameters: [], run: () => [] },
  clearbanned: { parameters: [], run: () => null },
  getnodeaddresses: {
    parameters: ['count?: number', 'network?: string'],
    run: ({ addressBook, node, peers }, args) => {
      if (addressBook === undefined) return []
      const [time, services] = [node.clock.seconds, peers.local.services]
      const known = addressBook.all
        .map(({ host, port }) => ({
          time,
          services,
          address: host,
          port,
          network: `ipv${isIP(host)}`,
        }))
        .filter(({ network }) => args.text('network', network) === network)
      // A count of 0 asks for all.
      return known.slice(0, args.integer('count', 1) || undefined)
    },
  },
}

/** @param message the error message if no peer has this `peer_id` */
function peerFrom(peers: PeerManager, args: RpcArguments, message: string): ActivePeer {
  const peer = peers.all.find(({ id }) => id === args.integer('peer_id'))
  if (peer === undefined) throw new RpcError('misc', message)
  return peer
}

function checkTransport(args: RpcArguments): void {
  if (args.flag('v2transport', false))
    throw new RpcError(
      'invalidParameter',
      'Error: v2transport requested but not enabled (see -v2transport)',
    )
}

function addNode(peers: PeerManager, address: string, command: string): void {
  switch (command) {
    case 'onetry':
      return void peers.dial(address)
    case 'add':
      if (peers.add(address)) return
      throw new RpcError('clientNodeAlreadyAdded', 'Error: Node already added')
    case 'remove':
      if (peers.remove(address)) return
      throw new RpcError(
        'clientNodeNotAdded',
        'Error: Node could not be removed. It has not been added previously.',
      )
    default:
      throw new RpcError('misc', 'addnode node command: the command is add, remove or onetry')
  }
}
