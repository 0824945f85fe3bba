import { expect, test } from 'vitest'
import { csvText } from './csv.ts'

test('rows have the columns of all, and what has commas, quotes or lines is quoted', () => {
  const rows = [
    { name: 'a, b', share: 0.5 },
    { name: 'says "c"\nd', held: true, share: null },
  ]
  expect(csvText(rows)).toBe('name,share,held\n"a, b",0.5,\n"says ""c""\nd",,true\n')
})

test('a text is no formula, and a negative number is one number', () => {
  expect(csvText([{ text: '=1+1', number: -1 }])).toBe("text,number\n'=1+1,-1\n")
})
