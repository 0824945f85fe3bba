import { percentText } from '@quorate/primitives/quantity'
import type { EpochAt } from './epochs-at.ts'

export const epochWidth = 66
const radius = 11
const baseline = 62

const centreOf = (column: number) => (column + 0.5) * epochWidth

function stateOf({ isFinal, isJustified }: EpochAt): string {
  return isFinal ? 'final' : isJustified ? 'justified' : ''
}

/** One checkpoint per epoch. The votes for each are a link from their source. */
export function EpochOverview({ epochs }: { readonly epochs: readonly EpochAt[] }) {
  const summary = epochs.map((one) =>
    [
      `epoch ${one.epoch}`,
      stateOf(one),
      hasLink(one) &&
        `${percentText(one.votes, { maxDecimals: 0 })} of the stake links to it from epoch ${one.sourceEpoch}`,
    ]
      .filter(Boolean)
      .join(', '),
  )
  return (
    <>
      <div class="heading">
        <h2>Checkpoints by epoch</h2>
      </div>
      <svg class="epochs" height={baseline + 46} role="img" aria-label={summary.join('; ')}>
        {epochs.map((one, column) => (
          <VoteLink key={one.epoch} epochs={epochs} target={one} column={column} />
        ))}
        {epochs.map((one, column) => (
          <g
            key={one.epoch}
            class={`is-${stateOf(one) || 'plain'}`}
            transform={`translate(${centreOf(column)} ${baseline})`}
          >
            {(epochs[column - 1]?.epoch ?? one.epoch) < one.epoch - 1 && (
              <text x={-epochWidth / 2} y={4}>
                ⋯
              </text>
            )}
            <circle r={radius} />
            <text class="number" y={4}>
              {one.epoch}
            </text>
            <text y={radius + 15}>
              {one.epoch > 0 ? percentText(one.votes, { maxDecimals: 0 }) : 'genesis'}
            </text>
            <text class="checkpoint" y={radius + 30}>
              {stateOf(one)}
            </text>
          </g>
        ))}
      </svg>
      <p class="key">
        An arrow is the votes in the chain that link a source to a target, and the number below is
        their share of the stake. It is solid from two thirds, which justifies the target when the
        epoch ends.
      </p>
    </>
  )
}

function hasLink({ epoch, votes }: EpochAt): boolean {
  return epoch > 0 && votes > 0
}

function VoteLink({
  epochs,
  target,
  column,
}: {
  readonly epochs: readonly EpochAt[]
  readonly target: EpochAt
  readonly column: number
}) {
  if (!hasLink(target)) return null
  // A source that is not shown lies beyond the left edge, or in a gap.
  const after = epochs.findIndex(({ epoch }) => epoch >= target.sourceEpoch)
  const from = centreOf(epochs[after]?.epoch === target.sourceEpoch ? after : after - 0.5) + 4
  const [to, y] = [centreOf(column) - 4, baseline - radius - 2]
  const top = y - Math.min(62, 22 + (to - from) / 8)
  return (
    <g class={`vote-link ${target.votes >= 0.666 ? 'is-supermajority' : ''}`}>
      <path d={`M${from} ${y}C${from} ${top} ${to} ${top} ${to} ${y - 5}`} />
      <path class="arrowhead" d={`M${to} ${y}l-4 -7h7z`} />
    </g>
  )
}
