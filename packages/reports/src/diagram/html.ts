import { escaped } from './markup.ts'

/** Markup that is safe to put in a page as it is. */
export interface Html {
  readonly markup: string
}

export type Content = Html | string | number | false | undefined | readonly Content[]

/** A template tag that escapes every interpolated string. `false` and `undefined` write nothing. */
export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Html {
  return { markup: parts.map((part, i) => part + markupOf(values[i])).join('') }
}

function markupOf(content: Content): string {
  if (content === undefined || content === false) return ''
  if (typeof content !== 'object') return escaped(String(content))
  return 'markup' in content ? content.markup : content.map(markupOf).join('')
}
