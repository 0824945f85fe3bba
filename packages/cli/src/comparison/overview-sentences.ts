import { perSecondText } from '@quorate/comparison/compare/comparison-rows'
import type { Compared } from '@quorate/comparison/measurements/compared'
import type { Comparison } from '@quorate/comparison/measurements/comparison'
import { durationText } from '@quorate/primitives/quantity'
import { listText } from '@quorate/protocol-api/text/caption-text'
import { protocolNamed } from '@quorate/protocols'
import { isOpen } from './overview-table.ts'

/** What a protocol that is open to anyone gains over the others, and what that costs. Only runs that held count. */
export function overviewSentences({ protocols }: Comparison): string[] {
  const held = protocols.filter(({ verdict }) => verdict === 'held')
  const open = held.find(isOpen)
  const closed = held.filter((column) => !isOpen(column))
  const [fastest] = closed.toSorted((one, other) => one.meanLatencyMs - other.meanLatencyMs)
  if (!open || !fastest) return []
  return [gainSentence(open, closed), ...costSentence(open, fastest)]
}

function gainSentence(open: Compared, closed: readonly Compared[]): string {
  const system = protocolNamed(open.protocol)?.realChain?.name
  const subject = system === undefined ? open.title : `${open.title}, which ${system} uses,`
  const stopped = closed.filter(({ offline }) => !offline.includes).map(({ title }) => title)
  const outage =
    open.offline.finalises && stopped.length > 0
      ? `, and continues through an outage that stops ${listText(stopped)}`
      : ''
  return `${subject} lets strangers agree with no list of members${outage}.`
}

function costSentence(open: Compared, fastest: Compared): string[] {
  const costs = [
    open.meanLatencyMs > fastest.meanLatencyMs &&
      `a payment takes ${durationText(open.meanLatencyMs)} instead of ${fastest.title}’s ${durationText(fastest.meanLatencyMs)}`,
    open.throughput.perSecond < fastest.throughput.perSecond &&
      `only ${perSecondText(open)} payments go through per second`,
    open.finality.kind === 'probabilistic' && 'even a final payment can be undone',
  ].filter((cost) => cost !== false)
  return costs.length === 0 ? [] : [`The price is that ${listText(costs)}.`]
}
