import type { Highlight } from './described-steps.ts'
import type { MarkKind } from './message-diagram.ts'
import type { Glyphs } from './text-glyphs.ts'

/** What each symbol of a drawing means, in the order of its key. */
const symbolMeanings = {
  violatingStep: 'the property is violated in this step',
  evidenceStep: 'the evidence above comes from this step',
  arrival: 'a message arrives',
  loss: 'a message is lost',
  duplicate: 'a duplicate',
  toItself: 'a message to the node itself',
  start: 'start',
  command: 'request',
  reply: 'reply',
  output: 'output',
  timeout: 'timeout',
  durable: 'disk sync',
  mined: 'new block',
  lie: 'lie',
  crash: 'crash',
  down: 'the node is down',
  restart: 'restart',
  violation: 'a node in the violation',
  effects: 'effects of the step',
} as const satisfies Record<MarkKind | Highlight, string> & Record<string, string>

export type SymbolKind = keyof typeof symbolMeanings

/** The characters of each symbol. A loss includes its line, which tells it from the mark in the margin. */
export function symbolTexts(glyphs: Glyphs): { readonly [Kind in SymbolKind]: readonly string[] } {
  const marks = Object.entries({ ...glyphs.marks, ...glyphs.highlights })
  const { headRight, headLeft, line, lost } = glyphs
  return {
    ...(Object.fromEntries(marks.map(([kind, glyph]) => [kind, [glyph]])) as Record<
      MarkKind | Highlight,
      string[]
    >),
    arrival: [headRight, headLeft],
    loss: [line + lost, lost + line],
    duplicate: [glyphs.copyLine],
    toItself: [glyphs.toItself],
    down: [glyphs.downLane],
    effects: [glyphs.words('⇒')],
  }
}

/**
 * The entries of a key, such as `◇ timeout`.
 * @param drawn the forms in which the drawing has a symbol; none if it does not use the symbol
 */
export function keyEntries<Form>(
  drawn: (kind: SymbolKind) => readonly Form[],
): { readonly forms: readonly Form[]; readonly meaning: string }[] {
  return Object.entries(symbolMeanings)
    .map(([kind, meaning]) => ({ forms: drawn(kind as SymbolKind), meaning }))
    .filter(({ forms }) => forms.length > 0)
}
