import type { ActivationHeights } from '@quorate/bitcoin-rules'
import type { Features } from './features.ts'
import type { MempoolPolicy } from './policy/mempool-policy.ts'
import type { WalletSettings } from './wallet/wallet-settings.ts'
import type { ZmqNotifier } from './zeromq/zmq-publisher.ts'

/** Options for a test network. The defaults let many networks run side by side. */
export interface RegtestOptions {
  /** The port for JSON-RPC, REST, Esplora, regtest-client and the explorer (default: a free port). */
  readonly port?: number
  /** The port for the Electrum protocol (default: a free port). */
  readonly electrumPort?: number
  /** The port for the P2P protocol (default: a free port). */
  readonly peerPort?: number
  /** A port for all ZeroMQ notifications, or the address of each topic (default: a free port). */
  readonly zmq?: number | readonly ZmqNotifier[]
  /** Nodes to stay connected to, as `HOST:PORT`. */
  readonly connect?: readonly string[]
  /** Receives a log line when a peer connects or disconnects. */
  readonly log?: (line: string) => void
  /** The path of the log file, which `getrpcinfo` reports. Give the file that your `log` function writes to. */
  readonly logPath?: string
  /**
   * The same seed and the same calls give the same addresses, blocks and txids. With a seed, `time`
   * defaults to 2026-01-01.
   */
  readonly seed?: string | number
  /** The mock time, in seconds since 1970. Without a seed, the default is the system clock. */
  readonly time?: number
  /** The data directory. Without a data directory, everything is lost when the node stops. */
  readonly directory?: string
  /**
   * Whether a restart restores the mempool (default: true). Loaded wallets resubmit their own transactions even if this
   * is false.
   */
  readonly persistMempool?: boolean
  /**
   * The maximum age of a tip that counts as recent (default: one day). The node reports an initial block download until
   * it first has a recent tip.
   */
  readonly maxTipAgeSeconds?: number
  /** The JSON-RPC credentials (default: `__cookie__` and a random password). */
  readonly user?: string
  readonly password?: string
  /** Further JSON-RPC users, each as `USER:SALT$HASH`, as in Bitcoin Core's `-rpcauth`. */
  readonly rpcauth?: readonly string[]
  /**
   * The path of the cookie file, relative to the `regtest` folder of the data directory (default: `.cookie`). With
   * false, no cookie file is written.
   */
  readonly cookieFile?: string | false
  /** The heights from which soft forks are enforced (default: the first block). */
  readonly activationHeights?: Partial<ActivationHeights>
  /** Changes to the mempool policy (default: Bitcoin Core 30's). */
  readonly policy?: Partial<MempoolPolicy>
  /** Comments for the user agent. */
  readonly agentComments?: readonly string[]
  /** The defaults and limits of the wallets. */
  readonly wallet?: Partial<WalletSettings>
  /** The parts of the node to switch off. */
  readonly features?: Partial<Features>
}
