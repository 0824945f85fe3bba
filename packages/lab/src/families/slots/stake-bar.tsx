import type { NodeId } from '@quorate/protocol-api'
import '../chain/chain.css'
import { percentText } from '@quorate/primitives/quantity'
import { type FamilyProps, isByzantineAt } from '../playback.ts'
import { blockNameOf, headTonesAt, positionsAt } from './slots-at.ts'

/** The nodes' stake, by the head that each follows. Stake that has leaked away leaves a gap. */
export default function StakeBar({ playback }: FamilyProps) {
  const [recording, micros] = [playback.recording.value, playback.cursorMicros.value]
  const positions = [...positionsAt(recording, micros)]
  const stakes = recording.family.picture?.stakes ?? positions.map(() => 1)
  const total = stakes.reduce((sum, stake) => sum + stake, 0)
  const shareOf = (node: NodeId) => (stakes[node] ?? 0) / total
  const correct = positions.filter(([node]) => !isByzantineAt(recording, node, micros))
  // A node that is down has an old position, so the latest one says what has leaked.
  const latest = correct.map(([, position]) => position).sort((a, b) => b.slot - a.slot)[0]
  const leftOf = (node: NodeId) => latest?.stakeLeft?.[node] ?? 1
  const groups = new Map<string, NodeId[]>()
  for (const [node, { head }] of positions) {
    const key = isByzantineAt(recording, node, micros) ? '' : head
    groups.set(key, [...(groups.get(key) ?? []), node])
  }
  const tones = headTonesAt(recording, micros)
  const hasLeaked = positions.some(([node]) => leftOf(node) < 1)
  return (
    <section class="power" aria-labelledby="stake-title">
      <div class="heading">
        <h2 id="stake-title">Stake</h2>
        <p class="key">
          {hasLeaked ? 'by head; a lower bar has lost stake' : 'by the head that each node follows'}
        </p>
      </div>
      <ul>
        {[...groups].map(([head, nodes]) => (
          <li
            key={head}
            class={head === '' ? 'hidden' : tones.get(head)}
            style={{ flexGrow: 100 * nodes.reduce((sum, node) => sum + shareOf(node), 0) }}
          >
            <span
              class="miners"
              style={{ alignItems: 'end', blockSize: '22px' }}
              aria-hidden="true"
            >
              {nodes.map((node) => (
                <i
                  key={node}
                  style={{
                    flexGrow: 100 * shareOf(node),
                    blockSize: `${22 * leftOf(node)}px`,
                    lineHeight: `${22 * leftOf(node)}px`,
                  }}
                >
                  {shareOf(node) >= 0.05 && leftOf(node) >= 0.5 ? node : ''}
                </i>
              ))}
            </span>
            <b>
              {percentText(
                nodes.reduce((sum, node) => sum + shareOf(node) * leftOf(node), 0),
                { decimals: 0 },
              )}
            </b>
            <small>{head === '' ? 'Byzantine' : `block ${blockNameOf(recording, head)}`}</small>
          </li>
        ))}
      </ul>
    </section>
  )
}
