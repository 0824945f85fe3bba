import { stripVTControlCharacters } from 'node:util'
import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import { type SummaryItem, type SummaryOf, shortItems, shortPhrases, shortText } from './summary.ts'
import { summaryText } from './summary-text.ts'

const linesOf = (summaryOf: SummaryOf, columns: number) =>
  stripVTControlCharacters(summaryText(summaryOf, columns)).trimEnd().split('\n')

function summaryWith(title: string, groups: SummaryItem[][], rows: string[][]): SummaryOf {
  return (maxItems) => ({
    verdict: 'held',
    headline: `${shortText(title, maxItems)} passed`,
    notes: [],
    groups: groups.map((items) => ({ heading: 'Proved', items: shortItems(items, maxItems) })),
    rows: rows.map((phrases) => ['Not tried', shortPhrases(phrases, maxItems)]),
    footer: ['Add --details.'],
  })
}

test('a summary of any size fits on one screen, and never has a tick without its limit', () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const random = new Random(seed)
    const some = <T>(max: number, one: (i: number) => T) =>
      Array.from({ length: 1 + random.below(max) }, (_, i) => one(i))
    const words = (max: number) => some(max, () => 'w'.repeat(1 + random.below(9))).join(' ')
    const item = (i: number): SummaryItem =>
      random.bernoulli(0.2)
        ? { status: 'held', text: `limited${i}`, limit: `but ${words(12)}` }
        : { status: 'held', text: words(8) }
    const summaryOf = summaryWith(
      words(30),
      some(3, () => some(30, item)),
      some(6, () => some(12, () => words(25))),
    )
    const columns = random.pick([50, 80, 80, 120])
    const lines = linesOf(summaryOf, columns)
    expect(lines.length, `seed ${seed}`).toBeLessThanOrEqual(16)
    expect(
      lines.filter(({ length }) => length > columns),
      `seed ${seed}`,
    ).toEqual([])
    const ticks = lines.join(' ').replace(/\s+/g, ' ').split('✓')
    expect(
      ticks.filter((tick) => tick.includes('limited') && !tick.includes(', but')),
      `seed ${seed}`,
    ).toEqual([])
  }
})

test('a summary wraps its prose, and keeps all that fits', () => {
  const items: SummaryItem[] = [
    { status: 'held', text: 'agreement' },
    { status: 'held', text: 'termination', limit: 'but not demanded while node 0 is down' },
    { status: 'held', text: 'validity' },
  ]
  const phrases = ['more nodes, requests or faults', 'duplicated messages', 'clocks that advance']
  expect(linesOf(summaryWith('p', [items], [phrases]), 80)).toEqual([
    '✓ held: p passed',
    '',
    '  Proved:',
    '    ✓ agreement   ✓ validity',
    '    ✓ termination, but not demanded while node 0 is down',
    '',
    '  Not tried:  more nodes, requests or faults; duplicated messages; clocks that',
    '              advance',
    '',
    '  Add --details.',
  ])
})

test('a summary that is a little too long loses its last row, and keeps its properties', () => {
  const rows = Array.from({ length: 13 }, (_, i) => [`row ${i}`])
  const text = linesOf(summaryWith('p', [[{ status: 'held', text: 'agreement' }]], rows), 80).join()
  expect(text).toMatch(/Only --details has room.*✓ agreement.*row 10/)
  expect(text).not.toContain('row 12')
})

test('a summary that must lose rows keeps its warning', () => {
  const phrases = Array<string[]>(12).fill(['word '.repeat(20)])
  const summaryOf: SummaryOf = (maxItems) => {
    const summary = summaryWith('it', [], [...phrases, ...phrases])(maxItems)
    return { ...summary, rows: [...summary.rows, ['Warning', 'an uncaught exception']] }
  }
  const lines = linesOf(summaryOf, 80)
  expect(lines.length).toBeLessThanOrEqual(16)
  expect(lines.join('\n')).toMatch(/Only --details.*Warning: +an uncaught exception/s)
})
