import { useComputed } from '@preact/signals'
import type { FamilyProps } from '../playback.ts'
import './chain.css'
import { percentText } from '@quorate/primitives/quantity'
import { chainAt, type Work } from './chain-at.ts'

/** The hash power of the miners, by the block that each builds on. */
export default function HashPower({ playback }: FamilyProps) {
  const chain = useComputed(() => chainAt(playback.recording.value, playback.cursorMicros.value, 1))
  const shares = playback.recording.value.family.chain?.hashShares ?? []
  const at = chain.value
  if (!at) return null
  return (
    <section class="power" aria-labelledby="power-title">
      <div class="heading">
        <h2 id="power-title">Hash power</h2>
        <p class="key">by the block each miner builds on</p>
      </div>
      <ul>
        {at.works.map((work) => (
          <li
            key={work.on.index}
            class={`${work.on.tone} ${work.on.state}`}
            style={{ flexGrow: 100 * work.share }}
          >
            <span class="miners" aria-hidden="true">
              {work.miners.map((node) => (
                <i key={node} style={{ flexGrow: 100 * (shares[node] ?? 0) }}>
                  {(shares[node] ?? 0) >= 0.05 ? node : ''}
                </i>
              ))}
            </span>
            <b>{percentText(work.share, { maxDecimals: 0 })}</b>
            <small title={nameOf(work)}>{nameOf(work)}</small>
          </li>
        ))}
      </ul>
    </section>
  )
}

function nameOf({ on, miners }: Work): string {
  return on.state === 'hidden' ? `hidden, ${miners.join(' ')}` : `block ${on.height}, ${on.name}`
}
