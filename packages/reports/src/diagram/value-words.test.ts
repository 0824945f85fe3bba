import { expect, test } from 'vitest'
import { messageWords, valueWords } from './value-words.ts'

const plain = (text: string) => text.replaceAll('\u00a0', ' ')

test('a nested message keeps its views, values and signers, and drops its signatures', () => {
  const by = (node: number) => ({ node, signature: 'ab'.repeat(12) })
  const prepared = { vote: { view: 1, value: '61' }, signatures: [by(0), by(2)] }
  const { label, detail } = messageWords({ kind: 'newView', proof: [{ prepared, by: by(3) }] })
  expect(label).toBe('newView')
  expect(plain(detail)).toBe(
    "proof [(prepared (vote (view 1, value 'a'), signatures [0, 2]), by 3)]",
  )
})

test('an empty signature stays visible', () => {
  expect(plain(messageWords({ kind: 'vote', signature: '' }).detail)).toBe('signature ""')
})

test('a long list keeps its first and last elements', () => {
  const log = Array.from({ length: 50 }, (_, term) => ({ term }))
  expect(plain(valueWords(log, 45))).toBe('[(term 0), … 47 more, (term 48), (term 49)]')
})
