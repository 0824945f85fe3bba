import type { RecordedNodeState } from '@quorate/lab-recorder'
import { toneOf } from '../../ui/period-tone.ts'

/**
 * A node's symbol. A leader is filled, a follower is outlined, a candidate is dashed, a crashed node is
 * crossed out, and a Byzantine node is split in two.
 */
export function NodeMark({
  name,
  at,
  radius,
}: {
  readonly name: string
  readonly at: RecordedNodeState | undefined
  readonly radius: number
}) {
  const tone = toneOf(at?.summary?.period)
  const status = at?.condition === 'down' ? 'down' : (at?.summary?.status ?? 'follower')
  const arm = radius * 0.42
  return (
    <g class={`mark ${status} ${tone}${at?.byzantineStrategy ? ' byzantine' : ''}`}>
      <circle class="body" r={radius} />
      {status === 'down' ? (
        <path class="cross" d={`M${-arm} ${-arm}L${arm} ${arm}M${arm} ${-arm}L${-arm} ${arm}`} />
      ) : (
        <>
          {at?.byzantineStrategy && (
            <path
              class="second-half"
              d={`M0 ${-radius}a${radius} ${radius} 0 0 1 0 ${2 * radius}`}
            />
          )}
          {at?.condition === 'paused' && (
            <path class="bars" d={`M-3.5 ${radius - 9}v6M3.5 ${radius - 9}v6`} />
          )}
          {radius >= 9 && <text dy="0.36em">{name}</text>}
        </>
      )}
    </g>
  )
}
