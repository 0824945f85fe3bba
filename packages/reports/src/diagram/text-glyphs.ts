import { visibleText } from '@quorate/primitives/visible-text'
import type { Highlight } from './described-steps.ts'
import type { MarkKind } from './message-diagram.ts'

/** The characters of a text diagram. Each is one column wide. */
export interface Glyphs {
  readonly lane: string
  readonly downLane: string
  readonly line: string
  readonly copyLine: string
  readonly crossing: string
  readonly tailRight: string
  readonly tailLeft: string
  readonly headRight: string
  readonly headLeft: string
  readonly toItself: string
  readonly lost: string
  readonly omitted: string
  /** Converts text to this character set. */
  words(text: string): string
  readonly marks: { readonly [K in MarkKind]: string }
  /** In the margin. */
  readonly highlights: { readonly [K in Highlight]: string }
}

export const boxGlyphs: Glyphs = {
  lane: '│',
  downLane: '┊',
  line: '─',
  copyLine: '╌',
  crossing: '┼',
  tailRight: '├',
  tailLeft: '┤',
  headRight: '►',
  headLeft: '◄',
  toItself: '↺',
  lost: '×',
  omitted: '⋮',
  words: visibleText,
  marks: {
    start: '┬',
    timeout: '◇',
    command: '▼',
    reply: '▲',
    durable: '▪',
    mined: '■',
    lie: '≠',
    crash: '╳',
    restart: '○',
    output: '●',
    violation: '⊠',
  },
  highlights: { violatingStep: '×', evidenceStep: '»' },
}

export const asciiGlyphs: Glyphs = {
  lane: '|',
  downLane: ':',
  line: '-',
  copyLine: '=',
  crossing: '+',
  tailRight: '|',
  tailLeft: '|',
  headRight: '>',
  headLeft: '<',
  toItself: '@',
  lost: 'x',
  omitted: ':',
  words: (text) =>
    text
      .replaceAll('×', 'x')
      .replaceAll('…', '...')
      .replaceAll('→', '->')
      .replaceAll('⇒', '=>')
      .replace(/[‘’]/g, "'")
      .replace(/[^\x20-\x7e\u00a0]/gu, '?'),
  marks: {
    start: '+',
    timeout: 'T',
    command: 'C',
    reply: 'A',
    durable: 'd',
    mined: '#',
    lie: 'L',
    crash: 'X',
    restart: 'o',
    output: '*',
    violation: '!',
  },
  highlights: { violatingStep: 'x', evidenceStep: '~' },
}
