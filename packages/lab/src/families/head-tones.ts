import type { Recording } from '@quorate/lab-recorder'
import type { Micros } from '@quorate/protocol-api'
import { headTones, type Tone, toneOf } from '../ui/period-tone.ts'
import { indexAt } from '../ui/recording-at.ts'

interface Head {
  readonly height: number
  readonly name: string
}

/**
 * The colours of these heads, which all differ. A head has the colour of the nodes that show it in the ring. The other
 * heads, such as the public tip of a miner that mines in secret, get the colours that are left.
 */
export function tonesOfHeads(recording: Recording, micros: Micros, heads: readonly Head[]): Tone[] {
  const ofNodes = new Map<string, Tone>()
  for (const states of recording.nodeStates) {
    // A node that is down has no summary, but keeps its head.
    let index = indexAt(states, micros)
    while (index > 0 && !states[index]?.summary) index -= 1
    const { period, value } = states[index]?.summary ?? {}
    if (period?.isHead) ofNodes.set(`${period.number} ${value}`, toneOf(period))
  }
  const taken = new Set(ofNodes.values())
  const left = headTones.filter((tone) => !taken.has(tone))
  return heads.map(({ height, name }) => ofNodes.get(`${height} ${name}`) ?? left.shift() ?? 'none')
}
