import { symbolTexts } from '@quorate/reports/diagram/symbol-key'
import { asciiGlyphs, boxGlyphs } from '@quorate/reports/diagram/text-glyphs'
import { expect, test } from 'vitest'
import { textOf } from '../testing/page-shell.ts'

test('the manual’s table has every symbol of a counterexample, in both character sets', () => {
  const rows = textOf('docs/design/check.md').split('\n')
  const ascii = new Map(Object.entries(symbolTexts(asciiGlyphs)))
  const missing = Object.entries(symbolTexts(boxGlyphs)).filter(([kind, [glyph]]) => {
    const start = `| \`${glyph}\``
    return !rows.some(
      (row) => row.startsWith(start) && row.includes(`| \`${ascii.get(kind)?.[0]}\``),
    )
  })
  expect(missing).toEqual([])
})
