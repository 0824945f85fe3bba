import { durationText, percentText } from '@quorate/primitives/quantity'
import { shortNumber } from '@quorate/reports/pages/number-text'
import type { Compared } from '../measurements/compared.ts'
import type { Comparison } from '../measurements/comparison.ts'
import { hasClients } from './comparison-rows.ts'
import {
  isAboutPlacement,
  leaderSentence,
  survivalSentence,
  worstLossSentence,
} from './region-sentences.ts'
import { roundTripWarnings } from './system-sentences.ts'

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
  // A report about a placement begins with the verdicts and the first protocol's figures, so they are not repeated.
  const isPlacement = isAboutPlacement(comparison)
  const ofLosses = (one: Compared) =>
    new Set(comparison.placement).size > 1
      ? [...survivalSentence(comparison, one), ...worstLossSentence(one)]
      : []
  const ofFirst =
    first && !isPlacement ? [...leaderSentence(comparison, first), ...ofLosses(first)] : []
  return [
    ...(isPlacement ? [] : doubtsOf(comparison)),
    ...ofFirst,
    ...leftOutSentences(comparison),
    ...(crash ? byzantine.map((one) => costOfByzantine(one, crash)) : []),
    ...(chain && closed ? [costOfOpenness(chain, closed, comparison)] : []),
    ...protocols
      .filter(({ family }) => family === 'proof-of-stake')
      .map((one) => withStake(one, comparison)),
    ...protocols.slice(1).flatMap((one) => leaderSentence(comparison, one)),
  ]
}

/** Why a default protocol is not in the comparison. */
export function leftOutSentences({ leftOut = {} }: Comparison): string[] {
  return Object.values(leftOut).map((why) => `${why}, so it is left out.`)
}

/** Why a protocol's verdict is not `held`, or why a system should not be deployed like this. */
export function doubtsOf(comparison: Comparison): string[] {
  const ofVerdicts = comparison.protocols.flatMap(({ title, verdict, because }) =>
    because ? [`${title} is ${verdict}: ${because}.`] : [],
  )
  return [...ofVerdicts, ...roundTripWarnings(comparison)]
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
      ? `, when ${percentText(attackerShare)} of the hash power reverses it with probability ${percentText(risk, { significantDigits: 3 })}`
      : ', with a risk that was not computed'
  return `${chain.title} is open to anyone, and not to ${nodes} known nodes as ${closed.title} is. A payment is final after ${durationText(chain.meanLatencyMs)} on average${odds}.`
}

function withStake(
  { title, inclusionMs, latencyMs, finality }: Compared,
  { attackerShare }: Comparison,
): string {
  const depth =
    finality.depth > 0
      ? `, at depth ${finality.depth} against ${percentText(attackerShare)} of the stake${finality.note ? ` (${finality.note})` : ''}`
      : ''
  return `With stake instead of work: ${title} includes a transaction after ${durationText(inclusionMs.p50)}, and makes it final after ${durationText(latencyMs.p50)}${depth}.`
}
