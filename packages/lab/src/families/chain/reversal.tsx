import type { Playback } from '../playback.ts'
import type { ChainAt } from './chain-at.ts'

const chart = { width: 420, height: 130 }
/** The least probability on the axis: 0.01%. */
const floor = 1e-4

/** The probability that a block's payments are reversed, by the number of confirmations. */
export function Reversal({
  playback,
  at,
  paid,
}: {
  readonly playback: Playback
  readonly at: ChainAt
  readonly paid: number
}) {
  const risk = playback.recording.value.family.chain?.risk
  if (!risk || at.tip.height === 0) return null
  const { byDepth, isReal, share } = risk
  const depth = at.tip.height - paid + 1
  const deepest = byDepth.length - 1
  const theory = byDepth[Math.min(depth, deepest)] ?? 0
  const seen = isReal ? chanceSeen(at, share) : undefined
  const x = (blocks: number) => (Math.min(blocks, deepest) / deepest) * chart.width
  const y = (chance: number) => (Math.log(Math.max(chance, floor)) / Math.log(floor)) * chart.height
  const who = isReal ? `the attacker with ${percent(share)}` : `somebody with ${percent(share)}`
  return (
    <section class="reversal" aria-labelledby="reversal-title">
      <h3 id="reversal-title">Can a payment in block {paid} still be reversed?</h3>
      <dl>
        <div>
          <dt>
            by {who} of the hash power, at depth {depth}
          </dt>
          <dd>{percent(theory)}</dd>
        </div>
        {seen !== undefined && (
          <div class="fault">
            <dt>given the current length of its private branch</dt>
            <dd>{percent(seen)}</dd>
          </div>
        )}
      </dl>
      <svg
        viewBox={`-44 -8 ${chart.width + 56} ${chart.height + 34}`}
        role="img"
        aria-label={`The chance falls with every block: ${byDepth.map((chance, blocks) => `${blocks}: ${percent(chance)}`).join(', ')}`}
      >
        {[1, 0.1, 0.01, 0.001].map((chance) => (
          <g key={chance}>
            <path class="grid" d={`M0 ${y(chance)}H${chart.width}`} />
            <text x={-8} y={y(chance) + 4} text-anchor="end">
              {percent(chance)}
            </text>
          </g>
        ))}
        {byDepth.map((_, blocks) =>
          blocks % 2 === 0 ? (
            <text key={blocks} x={x(blocks)} y={chart.height + 18} text-anchor="middle">
              {blocks}
            </text>
          ) : null,
        )}
        <path
          class="curve"
          d={`M${byDepth
            .filter((chance) => chance >= floor)
            .map((chance, blocks) => `${x(blocks)} ${y(chance)}`)
            .join('L')}`}
        />
        <path class="now" d={`M${x(depth)} 0V${chart.height}`} />
        <circle r="4" cx={x(depth)} cy={y(theory)} />
        {seen !== undefined && (
          <rect class="seen" x={x(depth) - 4} y={y(seen) - 4} width="8" height="8" />
        )}
      </svg>
    </section>
  )
}

/** The probability that a private branch catches up. Each block that it is behind reduces this by the same factor. */
function chanceSeen({ blocks, tip }: ChainAt, share: number): number | undefined {
  const hidden = blocks.filter(({ state }) => state === 'hidden')
  if (hidden.length === 0) return undefined
  const behind = tip.height - Math.max(...hidden.map(({ height }) => height))
  const ratio = share / (1 - share)
  return behind < 0 || ratio >= 1 ? 1 : ratio ** (behind + 1)
}

function percent(chance: number): string {
  const value = 100 * chance
  if (value >= 99.95) return '100%'
  return `${Number(value.toPrecision(value >= 10 ? 3 : 2))}%`
}
