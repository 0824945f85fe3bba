import type { Row } from './diagram-rows.ts'
import type { MarkKind } from './message-diagram.ts'
import type { Wording } from './row-words.ts'
import type { Glyphs } from './text-glyphs.ts'

const markWords: { readonly [K in MarkKind]: string } = {
  start: 'start',
  timeout: 'timeout',
  command: 'request',
  reply: 'reply',
  durable: 'sync',
  mined: 'block',
  crash: 'crash',
  restart: 'restart',
  output: 'output',
  violation: 'violation',
}

/** Explains the symbols that these rows use. Plain arrows need no explanation. */
export function legendOf(rows: readonly Row[], glyphs: Glyphs, { isDense }: Wording): string {
  const kinds = new Set(rows.flatMap(({ marks }) => marks.map(({ kind }) => kind)))
  const arrows = rows.flatMap(({ ended }) => ended)
  const entries = [
    ...(Object.keys(markWords) as MarkKind[]).map(
      (kind) => kinds.has(kind) && `${glyphs.marks[kind]} ${markWords[kind]}`,
    ),
    kinds.has('crash') && `${glyphs.downLane} down`,
    arrows.some((one) => one.fromLane === one.toLane) && `${glyphs.toItself} message to itself`,
    arrows.some(({ fate }) => fate === 'lost') && `${glyphs.line}${glyphs.lost} lost`,
    arrows.some(({ copy }) => copy) && `${glyphs.copyLine} duplicate`,
    '⇒ effects',
    isDense && rows.some(({ request }) => request) && '» step of a request in the violation',
  ]
  // No entry is split across two lines.
  return `Legend: ${entries.flatMap((one) => (one ? one.replaceAll(' ', '\u00a0') : [])).join(', ')}`
}
