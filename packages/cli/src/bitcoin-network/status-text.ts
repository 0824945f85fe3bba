import { formatCoins } from '@quorate/bitcoin/network/coin-amount'
import {
  isUndoneLocally,
  type NetworkStatus,
  type Party,
  type Payment,
} from '@quorate/bitcoin/network/network-status'
import { pageUrlOf } from '@quorate/bitcoin/network/token-file'
import type { ChainComparison } from '@quorate/cluster/service/compare-chains'
import { formatInteger, pluralize, timeSpan } from '@quorate/primitives/quantity'
import { oneLine } from '@quorate/primitives/usage-error'
import { inColumns } from '@quorate/reports/output/text-layout'
import type { LocalNetwork } from '../bitcoin/local-network.ts'
import { namesOf } from './node-names.ts'
import { claimedName, keyOf } from './party-text.ts'

/** The ids of mined blocks begin with zeros, so their ends tell them apart. */
const idLength = 12
const maxPeerNames = 4
const maxUndonePayments = 5

/** @param statuses by node; undefined for a node that does not answer */
export function statusText(
  network: LocalNetwork,
  statuses: readonly (NetworkStatus | undefined)[],
  comparison: ChainComparison | undefined,
): string {
  const answers = statuses.filter((status) => status !== undefined)
  const highest = answers.reduce((a, b) => (b.tip.height > a.tip.height ? b : a))
  const rows = network.nodes.map(({ name }, node) => [
    String(node),
    name,
    ...cellsOf(statuses[node]),
  ])
  return [
    answerOf(highest, answers.length, statuses.length, comparison),
    inColumns([['node', 'name', 'height', 'head', 'hashes/s', 'peers'], ...rows]).split('\n'),
    pageLines(network, statuses),
    undoneLines(network, answers, Boolean(comparison?.fork)),
    noticeLines(answers),
    // A notice of slow blocks has an estimate of the retarget too, and the two must agree.
    chainLines(
      answers.find(({ notices }) => notices.some(({ kind }) => kind === 'slow-blocks')) ?? highest,
    ),
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map((line) => oneLine(line)).join('\n'))
    .join('\n\n')
}

function answerOf(
  { name, tip, peers }: NetworkStatus,
  answering: number,
  asked: number,
  comparison: ChainComparison | undefined,
): string[] {
  const height = `height ${formatInteger(tip.height)}`
  if (answering === 1)
    return [`${name} is at ${height}, and has ${pluralize(peers.length, 'peer')}.`]
  if (!comparison) return ['The heads differ: a node is behind, or the chain has forked.']
  const { fork, behind } = comparison
  if (fork) {
    return [
      `The chain has forked after height ${formatInteger(fork.height)}:`,
      ...fork.sides.map(
        ({ head, nodes }) =>
          `  a branch of ${pluralize(head.height - fork.height, 'block')}: ${nodes.join(', ')}`,
      ),
    ]
  }
  if (behind.length > 0)
    return [
      `All heads are on one chain, but ${behind.join(', ')} ${behind.length === 1 ? 'is' : 'are'} behind.`,
    ]
  return [
    `The ${answering} nodes ${answering === asked ? 'in this folder' : 'that answer'} agree on the head, at ${height}.`,
  ]
}

function cellsOf(status: NetworkStatus | undefined): string[] {
  if (!status) return ['unreachable']
  const { tip, hashesPerSecond, download, peers, isOnline } = status
  const names = peers.map(({ name, peerAddress }) => name || peerAddress).sort()
  const more = names.length > maxPeerNames ? ` and ${names.length - maxPeerNames} more` : ''
  return [
    formatInteger(tip.height),
    tip.id.slice(-idLength),
    download ? 'downloading' : formatInteger(hashesPerSecond),
    isOnline ? names.slice(0, maxPeerNames).join(', ') + more || 'none' : 'none (offline)',
  ]
}

/** The links are too long for a column of the table. */
function pageLines(
  { nodes }: LocalNetwork,
  statuses: readonly (NetworkStatus | undefined)[],
): string[] {
  const rows = nodes.flatMap(({ name, directory }, node) => {
    const status = statuses[node]
    return status ? [['', name, pageUrlOf(directory, status.url)]] : []
  })
  return ['Pages:', ...inColumns(rows).split('\n')]
}

function undoneLines(
  network: LocalNetwork,
  answers: readonly NetworkStatus[],
  isForked: boolean,
): string[] {
  const payments = new Map<string, Payment>()
  // Only the nodes of the losing side know the block that had the payment.
  for (const payment of answers.flatMap(({ undonePayments }) => undonePayments.filter(hasPayee)))
    if (!payments.get(payment.id)?.undoneBlock) payments.set(payment.id, payment)
  if (payments.size === 0) return []
  const textOf = (party: Party) => [keyOf(network, party), ...claimedName(network, party)].join(' ')
  const lines = [...payments.values()].map(
    ({ id, from, to, amount, amountToOthers, undoneBlock, reason }) => {
      const others = amountToOthers > 0 ? ` and other addresses ${formatCoins(amountToOthers)}` : ''
      const block = undoneBlock ? `, which was at height ${formatInteger(undoneBlock.height)}` : ''
      return `  ${textOf(from)} pays ${textOf(to)} ${formatCoins(amount)}${others}${block}${reason ? `: ${reason}` : ''}${scopeOf(id, answers)}`
    },
  )
  const more = lines.length - maxUndonePayments
  return [
    'Undone payments:',
    ...lines.slice(0, maxUndonePayments),
    ...(more > 0 ? [`  and ${more} more, which --json lists`] : []),
    ...(isForked ? ['A payment that is undone on one branch may still count on another.'] : []),
  ]
}

/** Names the nodes on which a payment is undone, unless another node is known to follow one of them. */
function scopeOf(id: string, answers: readonly NetworkStatus[]): string {
  const reports = answers.flatMap((status) =>
    status.undonePayments
      .filter((payment) => payment.id === id)
      .map((payment) => ({ name: status.name, isLocal: isUndoneLocally(status, payment) })),
  )
  return reports.every(({ isLocal }) => isLocal) ? `, so far only for ${namesOf(reports)}` : ''
}

/** Nobody loses anything when a payment to oneself is undone, such as that of a failed attack. */
function hasPayee({ from, to }: Payment): boolean {
  return from.address !== to.address
}

/** Nodes often have the same notice, which is then printed once. */
function noticeLines(answers: readonly NetworkStatus[]): string[] {
  const textsOf = ({ notices }: NetworkStatus) => notices.map(({ text }) => text)
  return [...new Set(answers.flatMap(textsOf))].map(
    (text) => `${namesOf(answers.filter((status) => textsOf(status).includes(text)))}: ${text}`,
  )
}

function chainLines({
  name,
  pace,
  staleBlocks,
  pendingPayments,
  genesis,
}: NetworkStatus): string[] {
  const { targetSpacingSeconds, recentSpacingSeconds, retargetHeight, secondsUntilRetarget } = pace
  const about = (seconds: number) => timeSpan(Number(seconds.toPrecision(2)) * 1e6)
  const recent =
    recentSpacingSeconds === undefined
      ? ''
      : ` Recent blocks took ${about(recentSpacingSeconds)} on average.`
  return [
    `The target is a block every ${targetSpacingSeconds} s.${recent}`,
    `The next retarget is at height ${formatInteger(retargetHeight)}, in about ${about(secondsUntilRetarget)}.`,
    `${name} has ${pluralize(staleBlocks, 'stale block')} and ${pluralize(pendingPayments, 'pending payment')}.`,
    `The genesis block is ${genesis}.`,
  ]
}
