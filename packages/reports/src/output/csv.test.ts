import { expect, test } from 'vitest'
import { csvText } from './csv.ts'

test('rows have the union of all columns, and commas, quotes and newlines are quoted', () => {
  const rows = [
    { name: 'a, b', share: 0.5 },
    { name: 'says "c"\nd', held: true, share: null },
  ]
  expect(csvText(rows)).toBe('name,share,held\n"a, b",0.5,\n"says ""c""\nd",,true\n')
})

test('text cannot become a formula, and negative numbers stay numbers', () => {
  expect(csvText([{ text: '=1+1', number: -1 }])).toBe("text,number\n'=1+1,-1\n")
})
