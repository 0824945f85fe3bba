import { visibleLines } from '@quorate/primitives/visible-text'

/** Escapes text for HTML and XML. XML allows no control characters, U+FFFE or U+FFFF, so those become visible escapes. */
export function escaped(text: string): string {
  return visibleLines(text)
    .replaceAll('\ufffe', '\\ufffe')
    .replaceAll('\uffff', '\\uffff')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
}

/** Formats an element. `content` must already be markup. */
export function element(
  name: string,
  attributes: { readonly [name: string]: string | number | undefined },
  content = '',
): string {
  const written = Object.entries(attributes)
    .filter(([, value]) => value !== undefined)
    .map(
      ([attribute, value]) => ` ${attribute}="${escaped(attributeText(value as string | number))}"`,
    )
    .join('')
  return `<${name}${written}>${content}</${name}>`
}

/** Coordinates to a hundredth of a pixel. */
function attributeText(value: string | number): string {
  return typeof value === 'number' ? String(Math.round(value * 100) / 100) : value
}
