/** What becomes of each flag of Bitcoin Core 30. One that is in none of these lists is refused. */

import { UsageError } from '@quorate/primitives/usage-error'
import { isTrue } from './config-file.ts'
import { policyFlags } from './policy-flags.ts'
import type { Settings } from './settings.ts'

const names = (text: string) => text.trim().split(/\s+/)

export const zmqTopics = ['hashblock', 'hashtx', 'rawblock', 'rawtx', 'sequence'] as const

export const honouredFlags = [
  ...names(`
    regtest chain testnet testnet4 signet datadir conf includeconf daemon daemonwait pid debuglogfile
    printtoconsole rpcport rpcuser rpcpassword rpcauth rpccookiefile rest port bind whitebind listen
    connect addnode networkactive whitelist uacomment txindex blockfilterindex peerblockfilters
    disablewallet fallbackfee mocktime testactivationheight deprecatedrpc electrumport
    persistmempool maxtipage blocknotify`),
  ...names(
    'wallet addresstype changetype walletrbf maxtxfee mintxfee paytxfee keypool walletnotify',
  ),
  ...policyFlags,
  ...zmqTopics.flatMap((topic) => [`zmqpub${topic}`, `zmqpub${topic}hwm`]),
]

/** Flags for features that this node does not have, such as caches, peer discovery and remote access. */
export const flagsWithoutEffect = names(`
  allowignoredconf assumevalid bantime blocksxor checkaddrman checkblockindex checkblocks checklevel
  checkmempool checkpoints consolidatefeerate dbbatchsize dbcache debug debugexclude discover dns
  dnsseed externalip fastprune fixedseeds forcednsseed listenonion logips loglevel loglevelalways
  logratelimit logsourcelocations logthreadnames logtimemicros logtimestamps maxconnections
  maxorphantx maxreceivebuffer maxsendbuffer maxsigcachesize natpmp onlynet par
  peertimeout printpriority rpcallowip rpcbind rpcdoccheck rpcservertimeout rpcthreads rpcworkqueue
  server settings shrinkdebugfile timeout txconfirmtarget unsafesqlitesync upnp whitelistrelay`)

/** We lack these features, so each flag is accepted only with the values that ask for nothing else. */
export const restrictedFlags: { readonly [name: string]: readonly string[] } = {
  blocksonly: ['0'],
  coinstatsindex: ['0'],
  peerbloomfilters: ['0'],
  // With 1, Bitcoin Core prunes only on request.
  prune: ['0', '1'],
  spendzeroconfchange: ['1'],
  v2transport: ['0'],
  walletbroadcast: ['1'],
}

/** The flags of `bitcoin-cli` that shape a call. It also reads those that find the node. */
export const clientFlags = names(`
  color generate getinfo named rpcclienttimeout rpcconnect rpcwait rpcwaittimeout rpcwallet stdin
  stdinrpcpass`)

/** @throws UsageError with the first flag that the node cannot honour */
export function checkNodeFlags(settings: Settings): void {
  for (const name of settings.names) {
    if (settings.isMisplaced(name))
      throw new UsageError(
        `Config setting for -${name} only applied on regtest network when in [regtest] section.`,
      )
    if (honouredFlags.includes(name) || flagsWithoutEffect.includes(name)) continue
    // The two programs share the file.
    if (clientFlags.includes(name) && !settings.isOnCommandLine(name)) continue
    const allowed = Object.hasOwn(restrictedFlags, name) ? restrictedFlags[name] : undefined
    if (allowed === undefined)
      throw new UsageError(
        `-${settings.spellingOf(name)} is not supported: see quorate bitcoind -help`,
      )
    const value = settings.text(name) || String(Number(isTrue(settings.text(name) ?? false)))
    if (!allowed.includes(value))
      throw new UsageError(
        `-${name}=${value} is not supported: it can only be ${allowed.join(' or ')}`,
      )
  }
}
