import type { Compared, Comparison } from '@quorate/core/experiments'
import { shortNumber } from '../pictures/number-text.ts'
import { hasClients, time } from './comparison-rows.ts'
import { placementSentences, survivalSentence } from './region-sentences.ts'

/** A factor in words, with two digits: `3.9 times`, `4.5 million times`, or `about` for 1. */
function times(factor: number): string {
  const rounded = Number(factor.toPrecision(2))
  return rounded === 1 ? 'about' : `${shortNumber(rounded).replace(/ M$/, ' million')} times`
}

/** The comparison in a few sentences, the most useful first: where nodes and leaders belong, and what weaker trust costs. */
export function conclusions(comparison: Comparison): string[] {
  const protocols = comparison.protocols.filter(
    (one) => hasClients(one) && Number.isFinite(one.latencyMs.p50),
  )
  const [first] = protocols
  const crash = protocols.find(({ family }) => family === 'crash')
  const byzantine = protocols.filter(({ family }) => family === 'byzantine')
  const chain = protocols.find(({ family }) => family === 'proof-of-work')
  const closed = crash ?? byzantine[0]
  const ofFirst =
    first && !comparison.placements ? [...bestLeader(first), ...survivalSentence(first)] : []
  return [
    ...comparison.protocols.flatMap(({ title, verdict, because }) =>
      because ? [`${title} is ${verdict}: ${because}.`] : [],
    ),
    ...placementSentences(comparison),
    ...ofFirst,
    ...Object.values(comparison.leftOut ?? {}).map((why) => `${why}, so it is left out.`),
    ...(crash ? byzantine.map((one) => costOfByzantine(one, crash)) : []),
    ...(chain && closed ? [costOfOpenness(chain, closed, comparison)] : []),
    ...protocols
      .filter(({ family }) => family === 'proof-of-stake')
      .map((one) => withStake(one, comparison)),
    ...protocols.slice(1).flatMap(bestLeader),
  ]
}

function costOfByzantine(bft: Compared, crash: Compared): string {
  const latency = times(bft.meanLatencyMs / crash.meanLatencyMs)
  const throughput = times(bft.throughput.perSecond / crash.throughput.perSecond)
  const why =
    bft.throughput.limit === 'processor' ? ', which verifying signatures limits (--cores)' : ''
  return `${bft.title} tolerates Byzantine nodes, at ${latency} the latency of ${crash.title} and ${throughput} its throughput${why}.`
}

function costOfOpenness(
  chain: Compared,
  closed: Compared,
  { nodes, attackerShare }: Comparison,
): string {
  const { depth, risk } = chain.finality
  // Without a formula for the risk, the latency is that of the chain's own rule for finality.
  const odds =
    depth > 0
      ? `, when ${shortNumber(attackerShare * 100)}% of the hash power reverses it with probability ${shortNumber(risk * 100)}%`
      : ', with a risk that was not computed'
  return `${chain.title} is open to anyone, and not to ${nodes} known nodes as ${closed.title} is. A payment is final after ${time(chain.latencyMs.p50)}${odds}.`
}

function withStake(
  { title, inclusionMs, latencyMs, finality }: Compared,
  { attackerShare }: Comparison,
): string {
  const depth =
    finality.depth > 0
      ? `, at depth ${finality.depth} against ${shortNumber(attackerShare * 100)}% of the stake${finality.note ? ` (${finality.note})` : ''}`
      : ''
  return `With stake instead of work: ${title} includes a transaction after ${time(inclusionMs.p50)}, and makes it final after ${time(latencyMs.p50)}${depth}.`
}

/**
 * Says nothing if the leader was tried in only one region. Those trials are short, so they give only the differences
 * between regions, and the mean latency is that of the table.
 */
function bestLeader({ title, leader, meanLatencyMs }: Compared): string[] {
  const tried = Object.entries(leader?.meanLatencyByRegionMs ?? {})
    .filter(([, meanMs]) => Number.isFinite(meanMs))
    .toSorted(([, left], [, right]) => left - right)
  const [best, next, ...others] = tried
  if (!best || !next) return []
  const worst = others.at(-1)
  const extra = (trialMs: number) => time(Number((trialMs - best[1]).toPrecision(2)))
  const last = worst ? `, and ${worst[0]} last with ${extra(worst[1])} more` : ''
  return [
    `The best region for ${title}’s leader is ${best[0]}: clients wait ${time(meanLatencyMs)} on average. ${next[0]} comes next with ${extra(next[1])} more${last}.`,
  ]
}
