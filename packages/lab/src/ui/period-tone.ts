import type { Period } from '@quorate/core/model'

const tones = ['t1', 't2', 't3', 't4', 't5'] as const

export type Tone = (typeof tones)[number] | 'none'

/** The colour of a term, a view or a ballot. Five colours repeat in turn. */
export function toneOf(period: number | Period | undefined): Tone {
  const number = typeof period === 'object' ? (period.hue ?? period.number) : period
  if (number === undefined || number < 1) return 'none'
  return tones[(Math.ceil(number) - 1) % tones.length] as Tone
}
