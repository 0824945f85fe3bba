import type { AddressBook } from '../discovery/address-book.ts'
import type { Features } from '../features.ts'
import type { RegtestNode } from '../node/regtest-node.ts'
import type { PeerManager } from '../p2p/peer-manager.ts'
import type { Snapshots } from '../snapshots.ts'
import type { Faucet } from '../wallet/faucet.ts'
import type { Wallet } from '../wallet/wallet.ts'
import type { Wallets } from '../wallet/wallets.ts'
import type { ZmqPublisher } from '../zeromq/zmq-publisher.ts'
import type { JsonRpc, RpcMethods } from './json-rpc.ts'

/** The state that RPC methods operate on. */
export interface RpcContext {
  readonly node: RegtestNode
  readonly features: Features
  readonly wallets: Wallets
  /**
   * The wallet that the request is for.
   * @throws RpcError if it names none that is loaded
   */
  readonly wallet: () => Wallet
  readonly peers: PeerManager
  /** Only a private network's node collects addresses. */
  readonly addressBook?: AddressBook
  readonly zmq?: ZmqPublisher
  readonly running: Rpc['running']
  readonly logPath: string
  /** Ends the whole test network, its ports included. */
  readonly stop: () => void
}

/** The state that regtest's own controls need as well. */
export interface RegtestContext extends RpcContext {
  readonly faucet: Faucet
  readonly snapshots: Snapshots
}

export type Methods = RpcMethods<RpcContext>
export type Rpc = JsonRpc<RpcContext>
