import type { Period } from '@quorate/protocol-api'

const tones = ['t1', 't2', 't3', 't4', 't5'] as const

/** Two heads must not share a colour, so there are more for a chain that has many forks. */
export const headTones = [...tones, 't6', 't7', 't8', 't9', 't10', 't11', 't12'] as const

export type Tone = (typeof headTones)[number] | 'none'

/** The colour of a term, a view or a ballot. Five colours repeat in turn. A head has its own colour, or none. */
export function toneOf(period: number | Period | undefined): Tone {
  const number = typeof period === 'object' ? (period.hue ?? period.number) : period
  if (number === undefined || number < 1) return 'none'
  if (typeof period === 'object' && period.isHead) return headTones[number - 1] ?? 'none'
  return tones[(Math.ceil(number) - 1) % tones.length] as Tone
}
