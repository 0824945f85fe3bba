import { styleText } from 'node:util'
import type { PropertyStatus } from '@quorate/protocol-api/contract/verdict'

/** The verdicts in words. The mark distinguishes them without colour. */
export const verdictWords = {
  held: '✓ held',
  violated: '× violated',
  inconclusive: '… inconclusive',
} as const

const colours = { held: 'green', violated: 'red', inconclusive: 'yellow' } as const

/**
 * A text in the style of this verdict. The two calls are nested, since Node.js 20 does not check whether
 * styles are wanted when it is given two at once.
 */
export function styledAs(verdict: keyof typeof colours, text: string): string {
  return styleText('bold', styleText(colours[verdict], text))
}

/** The mark of one property, without a style. A property that nothing exercised gets a dash. */
export function plainMark(status: PropertyStatus): string {
  return status === 'not exercised' ? '–' : verdictWords[status].slice(0, 1)
}

export function statusMark(status: PropertyStatus): string {
  return status === 'not exercised' ? plainMark(status) : styledAs(status, plainMark(status))
}
