import { durationText, formatInteger } from '@quorate/primitives/quantity'
import { type Html, html } from '@quorate/reports/diagram/html'
import type { NetworkStatus, Party } from '../network/network-status.ts'
import { nameLabel, partyLink } from './network-parts.ts'
import type { NetworkView } from './network-view.ts'
import { detailList, listing, pluralize } from './page-parts.ts'

const maxCountedBlocks = 100
const rowsPerPage = 10

/** Shows who has the hash power. It also saves a class from dictating addresses. */
export function minerList({ node, controls, status }: NetworkView, query: URLSearchParams): Html {
  const counted = Math.min(maxCountedBlocks, node.tip.height)
  const miners = new Map<string, Party & { blocks: number }>()
  for (let age = 0; age < counted; age += 1) {
    const miner = controls.minerOf(node.tip.ancestor(node.tip.height - age))
    if (miner === undefined) continue
    miners.set(miner.address, { ...miner, blocks: (miners.get(miner.address)?.blocks ?? 0) + 1 })
  }
  // Sorting by blocks would move a link while the reader is about to click it.
  const sorted = [...miners.values()].sort(
    (one, other) =>
      (one.name ?? '').localeCompare(other.name ?? '') || one.address.localeCompare(other.address),
  )
  return listing(sorted, query, {
    title: `Miners of the last ${pluralize(counted, 'block')}`,
    queryKey: 'miners',
    rowsPerPage,
    empty: 'Nobody has mined a block yet.',
    note: 'Anybody can choose any name. Before you pay, ask the payee how their address ends.',
    columns: ['Miner', 'Blocks', 'Payment'],
    cells: (miner) => [
      partyLink(status, miner),
      miner.blocks,
      miner.address !== status.address && html`<a href="/?to=${miner.address}">Pay this miner</a>`,
    ],
  })
}

export function networkDetails({
  pace,
  download,
  genesis,
  peerAddress,
  pendingPayments,
}: NetworkStatus): Html {
  const duration = (seconds: number) => durationText(1_000 * seconds, { significantDigits: 2 })
  const recent = pace.recentSpacingSeconds
  const current = {
    'Time per block': `The target is ${durationText(1_000 * pace.targetSpacingSeconds)}.${recent === undefined ? '' : ` Recent blocks took ${duration(recent)}.`}`,
    Difficulty: `A block takes ${formatInteger(Math.round(pace.hashesPerBlock))} hashes on average.`,
    'Next retarget': html`At block ${pace.retargetHeight}, in ${pluralize(pace.blocksUntilRetarget, 'block')}
      or about ${duration(pace.secondsUntilRetarget)}.
      <small>A retarget adjusts the difficulty, so that blocks take the target time again.</small>`,
    Mempool: `${pluralize(pendingPayments, 'payment')} waiting for a block`,
  }
  return detailList('The network', {
    ...(download === undefined && current),
    'Genesis block': html`<code>${genesis}</code><small>Every node of your network shows this hash.</small>`,
    'Your peer port': html`<code>${peerAddress}</code>`,
  })
}

export function peerList({ peers, isOnline }: NetworkStatus, query: URLSearchParams): Html {
  return listing(peers, query, {
    title: 'Your peers',
    queryKey: 'peers',
    rowsPerPage,
    empty: isOnline
      ? 'Your node has no peers at the moment.'
      : 'Your node has no peers while it is offline.',
    note: 'Your node exchanges blocks and payments with these nodes.',
    columns: ['Peer', 'Height'],
    cells: ({ name, peerAddress, height }) => [
      html`${nameLabel(name)} <code>${peerAddress}</code>`,
      height,
    ],
  })
}
