import type { RecordedBlock } from '@quorate/lab-recorder'
import { percentText } from '@quorate/primitives/quantity'
import type { FunctionComponent } from 'preact'
import { useRef } from 'preact/hooks'
import { type BlockAt, chainAt } from '../../../families/chain/chain-at.ts'
import type { FamilyProps } from '../../../families/playback.ts'
import { useSize } from '../../../ui/use-size.ts'
import './branches.css'

interface BranchesOptions {
  /** The heights of the first and the last column. */
  readonly heights: readonly [first: number, last: number]
  /** Its blocks are drawn in the lower row. */
  readonly attacker?: number
}

const rowMiddles = [70, 150]
const stateWords = { chain: 'in the chain', fork: 'on a branch', hidden: 'hidden', stale: 'stale' }

/** A picture of two branches. Unlike in the lab's block tree, no block ever moves. */
export function branches({
  heights: [first, last],
  attacker,
}: BranchesOptions): FunctionComponent<FamilyProps> {
  return function Branches({ playback }) {
    const element = useRef<HTMLDivElement>(null)
    const { width } = useSize(element)
    const recording = playback.recording.value
    const all = recording.family.chain?.blocks ?? []
    const at = chainAt(recording, playback.cursorMicros.value, last + 1)
    const blocks = at?.blocks.filter(({ height }) => first <= height && height <= last) ?? []
    const column = width / (last - first + 1)
    const side = Math.max(0, Math.min(46, column - 12))
    const rowOf = (index: number): number => {
      const { height, miner, parent = 0 } = all[index] as RecordedBlock
      if (height <= first) return 0
      if (miner === attacker) return 1
      const isSecondChild =
        attacker === undefined && all.findIndex((other) => other.parent === parent) !== index
      return isSecondChild ? 1 : rowOf(parent)
    }
    const middleOf = (index: number) => ({
      x: column * ((all[index]?.height ?? 0) - first + 0.5),
      y: rowMiddles[rowOf(index)] ?? 0,
    })
    const shareOn = (block: BlockAt) => at?.works.find(({ on }) => on === block)?.share
    const label = blocks
      .map(({ height, state }) => `block ${height} ${stateWords[state]}`)
      .join(', ')
    return (
      <div ref={element} class="branches">
        <svg role="img" aria-label={label} width={width} height={220}>
          {/* The chain's links come last, so that they cover the others. */}
          {blocks
            .toSorted(
              (one, other) => Number(one.state === 'chain') - Number(other.state === 'chain'),
            )
            .map(({ index, parent = index, state }) => {
              const [from, to] = [middleOf(parent), middleOf(index)]
              const turn = (from.x + to.x) / 2
              return (
                <path
                  key={index}
                  class={`is-${state}`}
                  d={`M${Math.max(0, from.x + side / 2)} ${from.y}H${parent === index ? from.x : turn}V${to.y}H${to.x - side / 2}`}
                />
              )
            })}
          {blocks.map((block) => {
            const { x, y } = middleOf(block.index)
            const row = rowOf(block.index)
            const share = shareOn(block)
            const outward = row === 0 ? -1 : 1
            return (
              <g
                key={block.index}
                class={`is-${block.state} ${block.miner === attacker && row === 1 ? 'is-attackers' : ''}`}
                transform={`translate(${x} ${y})`}
              >
                <rect x={-side / 2} y={-23} width={side} height={46} rx={3} />
                <text class="block-height" y={block.miner === undefined ? 5 : -2}>
                  {block.height}
                </text>
                {block.miner !== undefined && <text y={15}>by {block.miner}</text>}
                {share !== undefined && (
                  <text class="block-share" y={4 + outward * 34}>
                    {percentText(share, { maxDecimals: 0 })}
                  </text>
                )}
              </g>
            )
          })}
        </svg>
        <p class="branches-key" aria-hidden="true">
          <span>
            <i class="is-chain" /> chain
          </span>
          <span>
            <i class={attacker === undefined ? 'is-fork' : 'is-hidden'} />{' '}
            {attacker === undefined ? 'other branch' : 'hidden'}
          </span>
          <span>
            <i class="is-stale" /> stale
          </span>
          <span>
            <b>%</b> hash power mining on it
          </span>
        </p>
      </div>
    )
  }
}
