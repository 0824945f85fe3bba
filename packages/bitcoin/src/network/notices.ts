/** Warnings for a node's owner about clocks, slow blocks, missing peers and attacks. */

import { fast } from '@quorate/bitcoin-rules'
import { durationText, formatInteger, pluralize } from '@quorate/primitives/quantity'
import { canonicalHost, scopeOf } from '../discovery/address-scope.ts'
import type { Notice, Pace, PeerStatus } from './network-status.ts'

/** Two clocks that are off by this much in opposite directions begin to refuse each other's blocks. */
const maxOffsetSeconds = fast.futureLimitSeconds / 2
const maxNamedPeers = 3

/** No node knows the true time, so the clock that differs from most others is taken to be wrong. */
export function clockNotice(peers: readonly PeerStatus[]): Notice | undefined {
  const off = peers.filter(
    ({ clockOffsetSeconds }) => Math.abs(clockOffsetSeconds) > maxOffsetSeconds,
  )
  if (off.length === 0) return undefined
  const rule = `A node refuses blocks that are more than ${fast.futureLimitSeconds} s ahead of its clock`
  const offset = offsetOfMajority(onePerClock(peers))
  if (offset !== undefined) {
    const text = `This computer's clock is ${offsetText(-offset)} the clocks of most of its peers. ${rule}, so correct this computer's clock.`
    return { kind: 'clock', text }
  }
  const sentences = off
    .slice(0, maxNamedPeers)
    .map(
      ({ name, peerAddress, clockOffsetSeconds }) =>
        `The clock of ${name} at ${peerAddress} is ${offsetText(clockOffsetSeconds)} this computer's.`,
    )
  if (off.length > maxNamedPeers) sentences.push(`In all, ${off.length} peers' clocks differ.`)
  return {
    kind: 'clock',
    text: `${sentences.join(' ')} ${rule}, so correct the clock that is wrong.`,
  }
}

/** The nodes of one machine share its clock. A loopback peer counts separately only if its clock differs. */
function onePerClock(peers: readonly PeerStatus[]): PeerStatus[] {
  const byClock = new Map<string, PeerStatus>()
  for (const peer of peers) {
    const host = canonicalHost(peer.peerAddress.replace(/^\[|\]?:\d+$/g, ''))
    if (scopeOf(host) !== 'loopback') byClock.set(host, peer)
    else if (Math.abs(peer.clockOffsetSeconds) > maxOffsetSeconds)
      byClock.set(peer.peerAddress, peer)
  }
  return [...byClock.values()]
}

/** @param aheadSeconds how far ahead of the clock the next block is, or must be */
export function futureChainNotice(aheadSeconds: number): Notice | undefined {
  const waitSeconds = aheadSeconds - fast.futureLimitSeconds
  if (waitSeconds <= 0) return undefined
  const text = `Some of the network's blocks are dated ${offsetText(aheadSeconds)} this computer's clock, so this node cannot follow or extend their chain for another ${roundedDurationText(waitSeconds)}. If this clock is right, the miners' clocks were fast: wait, or start a new network.`
  return { kind: 'clock', text }
}

/** The offset of the median clock, this node's included, if a majority is too far off in one direction. */
export function offsetOfMajority(peers: readonly PeerStatus[]): number | undefined {
  const offsets = [0, ...peers.map(({ clockOffsetSeconds }) => clockOffsetSeconds)].sort(
    (one, other) => one - other,
  )
  const low = offsets[(offsets.length - 1) >> 1] as number
  const high = offsets[offsets.length >> 1] as number
  return low > maxOffsetSeconds ? low : high < -maxOffsetSeconds ? high : undefined
}

export function slowBlocksNotice(pace: Pace): Notice {
  const { recentSpacingSeconds = 0, targetSpacingSeconds, blocksUntilRetarget } = pace
  const text = [
    `Blocks are slow: they take about ${roundedDurationText(recentSpacingSeconds)} instead of ${roundedDurationText(targetSpacingSeconds)}.`,
    'The difficulty was set for more hash power than now mines this chain, as happens when miners leave or are cut off.',
    `The next retarget is at height ${formatInteger(pace.retargetHeight)}, in ${pluralize(blocksUntilRetarget, 'block')} or about ${roundedDurationText(pace.secondsUntilRetarget)}.`,
    'A higher hash rate gets there sooner.',
  ].join(' ')
  return { kind: 'slow-blocks', text }
}

/** @param lastFailure an address, and why the last connection to it ended */
export function noPeersNotice(lastFailure: string | undefined): Notice {
  const text = `This node has no peers${lastFailure ? ` (${lastFailure})` : ''}, and keeps trying to connect. Until it does, nobody else sees its payments and blocks.`
  return { kind: 'no-peers', text }
}

export const partitionNotice: Notice = {
  kind: 'partition',
  text: 'A partition cuts this node off from all nodes outside its side, until quorate chaos --heal ends it.',
}

export const offlineNotice: Notice = {
  kind: 'offline',
  text: 'This node is offline, so nobody else sees its payments and blocks until you press “Go online” on its page.',
}

export const takeBackNotice: Notice = {
  kind: 'take-back',
  text: 'This node is trying to take a payment back, so it mines a branch of its own instead of the chain of the others. Its page shows the race. You can give up there while its branch is behind.',
}

function offsetText(seconds: number): string {
  return `${roundedDurationText(Math.abs(seconds))} ${seconds > 0 ? 'ahead of' : 'behind'}`
}

function roundedDurationText(seconds: number): string {
  return durationText(Math.max(1, Math.round(seconds)) * 1_000)
}
