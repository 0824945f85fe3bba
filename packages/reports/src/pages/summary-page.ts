import { element, escaped } from '../diagram/markup.ts'
import type { DetailSection } from '../output/details.ts'
import type { SummaryGroup, SummaryOf } from '../output/summary.ts'
import { plainMark, verdictWords } from '../output/verdict-style.ts'
import { page, type Section, table } from './page.ts'

/** A page that begins with a summary, none of whose lists is cut short. */
export function summaryPage(
  summaryOf: SummaryOf,
  sections: readonly Section[],
  foot: string,
): string {
  const { verdict, headline, notes, groups, rows, footer } = summaryOf(Number.POSITIVE_INFINITY)
  const labelled = rows.map(([label, text]) =>
    element('p', {}, (label && element('strong', {}, escaped(`${label}: `))) + escaped(text)),
  )
  const opening = element(
    'section',
    { class: 'summary' },
    [...groups.map(groupMarkup), ...labelled].join('\n'),
  )
  const lead = [...notes, ...footer].join(' ')
  return page(`${verdictWords[verdict]}: ${headline}`, lead, sections, foot, opening)
}

function groupMarkup({ heading, items }: SummaryGroup): string {
  const entries = items.map(({ status, text, limit }) =>
    element('li', {}, escaped(`${plainMark(status)} ${text}${limit ? `, ${limit}` : ''}`)),
  )
  return (
    (heading ? element('p', {}, escaped(`${heading}:`)) : '') + element('ul', {}, entries.join(''))
  )
}

/** The sections that have rows, as tables and lists. */
export function detailSections(sections: readonly DetailSection[]): Section[] {
  return sections
    .filter(({ rows }) => rows.length > 0)
    .map(({ title, note, rows }) => {
      const isList = rows.every(({ name }) => name === '')
      const cells = rows.map(({ status, name, lines }) => [
        status ? `${plainMark(status)} ${name}` : name,
        lines.join('; '),
      ])
      const entries = cells.map(([, text = '']) => element('li', {}, escaped(text)))
      const content = isList
        ? element('ul', {}, entries.join(''))
        : table(title, ['', 'details'], cells)
      return { title: note ? `${title} (${note})` : title, text: '', content }
    })
}
