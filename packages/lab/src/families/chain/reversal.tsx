import type { ReversalRisk } from '@quorate/lab-recorder'
import { percentText } from '@quorate/primitives/quantity'
import { nodesText } from '@quorate/protocol-api/text/caption-text'
import { Plot } from '../../ui/plot.tsx'
import type { Playback } from '../playback.ts'
import type { BlockAt, ChainAt } from './chain-at.ts'
import { nodesWithout, type Threat, threatTo, whyNoRisk } from './reversal-at.ts'

/** The least probability on the axis: 0.01%. */
const floor = 1e-4

interface Point {
  readonly depth: number
  readonly chance: number
  readonly isUpperBound: boolean
  readonly text: string
}

function pointsOf({ byDepth, measured }: ReversalRisk): Point[] {
  if (measured) return measured.chances.map((one, i) => ({ ...one, depth: i + 1 }))
  return byDepth.map((chance, depth) => ({
    depth,
    chance,
    isUpperBound: false,
    text: chanceText(chance),
  }))
}

/** The probability that a block's payments are reversed, by the number of confirmations. */
export function Reversal({
  playback,
  at,
  paid,
}: {
  readonly playback: Playback
  readonly at: ChainAt
  readonly paid: BlockAt
}) {
  const risk = playback.recording.value.family.chain?.risk
  if (!risk || risk.byDepth.length === 0 || at.tip.height === 0) return null
  const reason = whyNoRisk(paid)
  return (
    <section class="reversal" aria-labelledby="reversal-title">
      <h3 id="reversal-title">
        Can a payment in block {paid.height} ({paid.name}) still be reversed?
      </h3>
      {reason ? <p>{reason}</p> : <Risk risk={risk} at={at} paid={paid} />}
    </section>
  )
}

function Risk({
  risk,
  at,
  paid,
}: {
  readonly risk: ReversalRisk
  readonly at: ChainAt
  readonly paid: BlockAt
}) {
  const { isReal, share, measured } = risk
  const lacking = nodesWithout(paid, at)
  const depth = at.tip.height - paid.height + 1
  const points = pointsOf(risk)
  const now = points.findLast((point) => point.depth <= depth) as Point
  const threat = isReal ? threatTo(paid.height, at, risk) : undefined
  const who = isReal
    ? `the attacker with ${percentText(share, { maxDecimals: 1 })}`
    : `somebody with ${percentText(share, { maxDecimals: 1 })}`
  return (
    <>
      {lacking.length > 0 && (
        <p class="fault">
          The branch of {nodesText(lacking)} lacks this block. If that branch wins, the payment is
          reversed without an attack, which the figure below does not count.
        </p>
      )}
      <dl>
        <div>
          <dt>
            by {who} of the hash power, at depth {now.depth}
            {now.depth < depth && ` (it is at ${depth})`}
          </dt>
          <dd>{now.text}</dd>
        </div>
        {threat && <ThreatFigure {...threat} />}
      </dl>
      <RiskPlot points={points} now={now} seen={threat?.chance} />
      {measured && (
        <p class="key">
          Estimated from simulated races under this chain’s rules.
          {points.some(({ isUpperBound, chance }) => isUpperBound && chance >= floor) &&
            ' A triangle marks an upper bound, where reversals were too rare to measure.'}
        </p>
      )}
    </>
  )
}

function ThreatFigure({ own, others, chance }: Threat) {
  return (
    <div class="fault">
      <dt>
        {chance === undefined
          ? 'blocks in its private branch and in the chain, since they forked'
          : 'given the current length of its private branch'}
      </dt>
      <dd>{chance === undefined ? `${own} to ${others}` : chanceText(chance)}</dd>
    </div>
  )
}

function RiskPlot({
  points,
  now,
  seen,
}: {
  readonly points: readonly Point[]
  readonly now: Point
  readonly seen: number | undefined
}) {
  const deepest = (points.at(-1) as Point).depth
  const shown = points.filter(({ chance }) => chance >= floor)
  return (
    <Plot
      label={`The chance at each depth: ${points.map(({ depth, text }) => `${depth}: ${text}`).join(', ')}`}
      x={{
        title: '',
        ticks: [...Array(deepest + 1).keys()].filter(
          (depth) => depth % 2 === 0 || depth === deepest,
        ),
      }}
      y={{ title: '', ticks: [floor, 0.001, 0.01, 0.1, 1], text: chanceText, isLogarithmic: true }}
      height={164}
    >
      {({ x, y, line }) => (
        <>
          <path
            class="curve"
            d={line(shown.filter((one) => !one.isUpperBound).map((one) => [one.depth, one.chance]))}
          />
          <path class="guide" d={`M${x(now.depth)} ${y(floor)}V${y(1)}`} />
          {shown
            .filter(({ isUpperBound }) => isUpperBound)
            .map(({ depth, chance }) => (
              <path key={depth} class="mark" d={`M${x(depth) - 4} ${y(chance)}h8l-4 7z`} />
            ))}
          {!now.isUpperBound && <circle class="mark" r="4" cx={x(now.depth)} cy={y(now.chance)} />}
          {seen !== undefined && (
            <rect class="mark attacker" x={x(now.depth) - 4} y={y(seen) - 4} width="8" height="8" />
          )}
        </>
      )}
    </Plot>
  )
}

function chanceText(chance: number): string {
  return percentText(chance, { significantDigits: chance < 0.1 ? 2 : 3 })
}
