import type { Features, RegtestOptions, ZmqNotifier } from '@quorate/bitcoin'
import { UsageError } from '@quorate/primitives/usage-error'
import { zmqTopics } from './flags.ts'
import { policyOf } from './policy-flags.ts'
import type { Settings } from './settings.ts'
import { walletSettingsOf } from './wallet-flags.ts'

export const defaultRpcPort = 18_443
const defaultPeerPort = 18_444
export const maxPort = 65_535

/** The soft forks by their names in `-testactivationheight`. */
const softForks = { segwit: 'segwit', bip34: 'bip34', dersig: 'bip66', cltv: 'bip65', csv: 'csv' }

/** @throws UsageError if a value is invalid */
export function nodeOptionsOf(settings: Settings): RegtestOptions {
  const password = settings.text('rpcpassword')
  const time = settings.integer('mocktime', 2 ** 32 - 1)
  const maxTipAgeSeconds = settings.integer('maxtipage')
  const cookieFile =
    settings.text('rpccookiefile') ?? (settings.flag('rpccookiefile', true) && '.cookie')
  return {
    directory: settings.directory,
    port: settings.integer('rpcport', maxPort) ?? defaultRpcPort,
    peerPort: peerPortOf(settings),
    electrumPort: settings.integer('electrumport', maxPort) ?? 0,
    connect: [...settings.list('connect'), ...settings.list('addnode')].filter(
      (address) => address !== '0',
    ),
    zmq: notifiersOf(settings),
    ...(password
      ? { user: settings.text('rpcuser') ?? '', password, cookieFile: false }
      : { cookieFile }),
    rpcauth: settings.list('rpcauth'),
    ...(time && { time }),
    persistMempool: settings.flag('persistmempool', true),
    ...(maxTipAgeSeconds !== undefined && { maxTipAgeSeconds }),
    activationHeights: activationHeightsOf(settings),
    policy: policyOf(settings),
    agentComments: settings.list('uacomment'),
    wallet: walletSettingsOf(settings),
    features: featuresOf(settings),
  }
}

function featuresOf(settings: Settings): Features {
  const blockFilters = settings.list('blockfilterindex').some((value) => {
    if (['', '0', '1', 'basic'].includes(value)) return value !== '0'
    throw new UsageError(`Unknown -blockfilterindex value ${value}.`)
  })
  const peerBlockFilters = settings.flag('peerblockfilters', false)
  if (peerBlockFilters && !blockFilters)
    throw new UsageError('Cannot set -peerblockfilters without -blockfilterindex.')
  const isBound = bindingsOf(settings).length > 0
  return {
    txindex: settings.flag('txindex', false),
    blockFilters,
    peerBlockFilters,
    rest: settings.flag('rest', false),
    wallets: !settings.flag('disablewallet', false),
    defaultWallet: false,
    announceMempool: false,
    warningLists: !settings.list('deprecatedrpc').includes('warnings'),
    electrum: settings.text('electrumport') !== undefined,
    // A node that is told whom to connect to accepts nobody else, unless it is also told where to listen.
    listen: settings.flag('listen', isBound || !settings.names.includes('connect')),
    disconnectInvalidPeers: ![...settings.list('whitelist'), ...settings.list('whitebind')].some(
      grantsNoBan,
    ),
  }
}

/** All peers are on this machine, so an entry counts only if it covers 127.0.0.1. */
function grantsNoBan(entry: string): boolean {
  const at = entry.indexOf('@')
  const permissions = at < 0 ? ['noban'] : entry.slice(0, at).split(',')
  const isLocal = /^(127\.|0\.0\.0\.0|localhost)/.test(entry.slice(at + 1))
  return isLocal && permissions.some((name) => name === 'noban' || name === 'all')
}

/** An address for Tor needs no listener, since the node has no onion service. */
function bindingsOf(settings: Settings): string[] {
  return [...settings.list('bind'), ...settings.list('whitebind')].filter(
    (entry) => !entry.endsWith('=onion'),
  )
}

/** Only the port of `-bind` is used: the node listens on 127.0.0.1, whatever the address. */
function peerPortOf(settings: Settings): number {
  const port = settings.integer('port', maxPort) ?? defaultPeerPort
  const ports = new Set(
    bindingsOf(settings).map((entry) => Number(/(?:^[^:]*|\]):(\d+)$/.exec(entry)?.[1] ?? port)),
  )
  const [only = port, ...others] = ports
  if (others.length > 0)
    throw new UsageError(`-bind names the ports ${[...ports].join(' and ')}: the node has only one`)
  return only
}

function notifiersOf(settings: Settings): ZmqNotifier[] {
  return zmqTopics.flatMap((topic) => {
    const highWaterMark = settings.integer(`zmqpub${topic}hwm`)
    return settings
      .list(`zmqpub${topic}`)
      .map((address) => ({ topic, address, ...(highWaterMark !== undefined && { highWaterMark }) }))
  })
}

function activationHeightsOf(settings: Settings): { [softFork: string]: number } {
  const entries = settings.list('testactivationheight').map((entry) => {
    const [, name = '', height] = /^(\w+)@(\d{1,9})$/.exec(entry) ?? []
    if (Object.hasOwn(softForks, name))
      return [softForks[name as keyof typeof softForks], Number(height)]
    throw new UsageError(
      `-testactivationheight is '${entry}': it must be NAME@HEIGHT, with one of ${Object.keys(softForks).join(', ')}`,
    )
  })
  return Object.fromEntries(entries)
}
