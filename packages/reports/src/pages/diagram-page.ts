import type { Verdict } from '@quorate/protocol-api/contract/verdict'
import { type MessageDiagram, momentWords } from '../diagram/message-diagram.ts'
import { svgDiagram } from '../diagram/svg-diagram.ts'
import type { Explanation } from '../explanation/explanation.ts'
import { explanationPage } from './explanation-page.ts'
import { page, type Section, table } from './page.ts'

/** A page has two drawings, of these widths in pixels: one for a phone, one for a wide window. */
const phoneWidth = 350
const wideWidth = 1000

/** The texts of a page with a diagram. */
export interface DiagramPage {
  readonly title: string
  /** A one-sentence summary. */
  readonly lead: string
  /** The unit in which moments are numbered. */
  readonly counts: 'step' | 'event'
  readonly foot: string
  /** If given, the page begins with it instead of the title and the summary. */
  readonly explanation?: Explanation | undefined
  /** The verdict above the explanation (default: `violated`). */
  readonly verdict?: Verdict
}

/** A page with a diagram, and every moment of it in words. */
export function diagramPage(
  diagram: MessageDiagram,
  { title, lead, counts, foot, explanation, verdict }: DiagramPage,
): string {
  if (explanation) return explanationPage(explanation, [diagramSection(diagram)], foot, verdict)
  const rows = diagram.moments.map((moment, index) => [
    String(moment.number),
    momentWords(diagram, index).join('; '),
  ])
  return page(
    title,
    lead,
    [
      diagramSection(diagram),
      {
        title: `Every ${counts} in words`,
        text: `As quorate replay counts them.`,
        content: table(`Every ${counts} in words`, [counts, 'what happens'], rows),
      },
    ],
    foot,
  )
}

export function diagramSection(diagram: MessageDiagram): Section {
  const drawings = `<style>.for-phone{display:none}.drawing{max-width:${wideWidth}px}.for-wide svg{min-width:${wideWidth * 0.8}px}
@media(max-width:640px){.for-wide{display:none}.for-phone{display:block}}</style>
<div class="drawing for-wide wide" tabindex="0" role="region" aria-label="Message diagram">${svgDiagram(diagram, { width: wideWidth, style: 'own' })}</div>
<div class="drawing for-phone wide" tabindex="0" role="region" aria-label="Message diagram">${svgDiagram(diagram, { width: phoneWidth, style: 'none' })}</div>`
  const omitted = diagram.omitted === undefined ? '' : ` ${diagram.omitted}`
  return {
    title: 'Message diagram',
    text: `Time runs downwards. An arrow leaves where a message is sent and ends where it is received; a dotted one has not arrived, and a crossed one is lost.${omitted}`,
    content: drawings,
  }
}
