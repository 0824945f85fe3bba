import { RpcError } from '../../rpc-error.ts'
import type { Wallet } from '../../wallet/wallet.ts'
import { Amount } from '../amount.ts'
import { tipView } from '../block-view.ts'
import type { RpcArguments } from '../rpc-arguments.ts'
import type { Methods } from '../rpc-context.ts'
import { loadedWallet } from '../wallet-selection.ts'

const flags = {
  seeded: [],
  'single-address': [],
  blank: ['blank'],
  'watch-only': ['disable_private_keys'],
} as const

/** Several wallets in one node, by name. */
export const walletsMethods: Methods = {
  createwallet: {
    parameters: [
      'wallet_name: string',
      'disable_private_keys?: bool',
      'blank?: bool',
      'passphrase?: string',
      'avoid_reuse?: bool',
      'descriptors?: bool',
      'load_on_startup?: bool',
      'external_signer?: bool',
    ],
    run: ({ wallets }, args) => {
      const name = args.text('wallet_name')
      if (wallets.named(name) !== undefined) {
        throw new RpcError(
          'walletError',
          `Wallet file verification failed. Failed to create database path '${name}'. Database already exists.`,
        )
      }
      refuseUnsupported(args)
      const sort = args.flag('blank', false) ? 'blank' : 'seeded'
      const isWatchOnly = args.flag('disable_private_keys', false)
      recordStartup(wallets.create(name, isWatchOnly ? 'watch-only' : sort), args)
      return { name }
    },
  },
  loadwallet: {
    parameters: ['filename: string', 'load_on_startup?: bool'],
    run: ({ wallets }, args) => {
      const name = args.text('filename')
      const wallet = wallets.named(name)
      if (wallet === undefined) {
        throw new RpcError(
          'walletNotFound',
          `Wallet file verification failed. Failed to load database path '${name}'. Path does not exist.`,
        )
      }
      if (wallets.loaded.has(wallet))
        throw new RpcError('walletAlreadyLoaded', `Wallet "${name}" is already loaded.`)
      wallets.load(wallet)
      recordStartup(wallet, args)
      return { name }
    },
  },
  unloadwallet: {
    parameters: ['wallet_name?: string', 'load_on_startup?: bool'],
    run: ({ wallets, wallet }, args) => {
      const chosen = args.has('wallet_name')
        ? loadedWallet(wallets, args.text('wallet_name'))
        : wallet()
      wallets.loaded.delete(chosen)
      recordStartup(chosen, args)
      return {}
    },
  },
  listwallets: {
    parameters: [],
    run: ({ wallets }) => Array.from(wallets.loaded, ({ name }) => name),
  },
  listwalletdir: {
    parameters: [],
    run: ({ wallets }) => ({ wallets: wallets.all.map(({ name }) => ({ name, warnings: [] })) }),
  },
  getwalletinfo: {
    parameters: [],
    run: ({ wallet }) => {
      const { name, keys, node, feeRate } = wallet()
      return {
        walletname: name,
        walletversion: 169_900,
        format: 'sqlite',
        txcount: wallet().transactions().length,
        keypoolsize: keys.poolSize(false),
        keypoolsize_hd_internal: keys.poolSize(true),
        paytxfee: new Amount(feeRate ?? 0),
        private_keys_enabled: keys.kind !== 'watch-only',
        avoid_reuse: false,
        scanning: false,
        descriptors: true,
        external_signer: false,
        blank: keys.kind === 'blank',
        // A wallet sees the whole history of its keys.
        birthtime: 1,
        flags: ['descriptor_wallet', ...flags[keys.kind]],
        lastprocessedblock: tipView(node),
      }
    },
  },
  // A rescan is over before the next call is read.
  abortrescan: { parameters: [], run: () => false },
  // A wallet reads the node's index on every query, so there is nothing to scan.
  rescanblockchain: {
    parameters: ['start_height?: number', 'stop_height?: number'],
    run: ({ node: { tip } }, args) => {
      const [start, stop] = [
        args.integer('start_height', 0),
        args.integer('stop_height', tip.height),
      ]
      if (start < 0 || start > tip.height)
        throw new RpcError('invalidParameter', 'Invalid start_height')
      if (stop < 0 || stop > tip.height)
        throw new RpcError('invalidParameter', 'Invalid stop_height')
      if (stop < start)
        throw new RpcError('invalidParameter', 'stop_height must be greater than start_height')
      return { start_height: start, stop_height: stop }
    },
  },
}

/** No wallet here has this feature, so Bitcoin Core's error for such a wallet applies. */
export function refuseAvoidReuse(args: RpcArguments): void {
  if (args.flag('avoid_reuse', false))
    throw new RpcError('walletError', 'wallet does not have the "avoid reuse" feature enabled')
}

function refuseUnsupported(args: RpcArguments): void {
  if (!args.flag('descriptors', true)) {
    throw new RpcError(
      'walletError',
      'descriptors argument must be set to "true"; it is no longer possible to create a legacy wallet.',
    )
  }
  if (args.text('passphrase', '') !== '')
    throw new RpcError('walletError', 'This node does not encrypt wallets: leave passphrase empty')
  const feature = ['avoid_reuse', 'external_signer'].find((name) => args.flag(name, false))
  if (feature !== undefined)
    throw new RpcError('walletError', `This node does not support ${feature}: leave it false`)
}

function recordStartup({ notes }: Wallet, args: RpcArguments): void {
  if (args.has('load_on_startup'))
    notes.record({ kind: 'startup', isLoaded: args.flag('load_on_startup') })
}
