import { bytes, list, natural, struct, type Type } from '@quorate/protocol-api'
import { partsOf, withPart } from '@quorate/protocol-api/lies/parts'
import { expect, test } from 'vitest'
import { lieText } from './lie-text.ts'

const type = struct({
  round: natural,
  votes: list(struct({ body: struct({ value: bytes }), proof: bytes })),
}) as Type<unknown>
const text = (value: string) => new TextEncoder().encode(value)
const signatureOf = (node: number) => new Uint8Array(12).fill(node)
const truth = {
  round: 1,
  votes: [1, 2].map((node) => ({ body: { value: text('a') }, proof: signatureOf(node) })),
}

function textOf(name: string, value: unknown, hasRejectedSignature = false): string {
  const parts = partsOf(type, truth).filter((part) => part.name === name)
  const message = parts.reduce<unknown>((lie, { path }) => withPart(type, lie, path, value), truth)
  const lie = { message, changes: [{ verb: 'replaces', parts, value }], hasRejectedSignature }
  return lieText(lie, type, (one) => (one.length === 12 ? one[0] : undefined))
}

test('a lie has the old and the new value, or the lengths of long lists', () => {
  expect(textOf('round', 2)).toBe('replaces round (1 → 2)')
  expect(textOf('votes', [])).toBe('replaces votes (length 2 → length 0)')
})

test('a signature is called invalid only if the receiver has found that', () => {
  const change = "replaces votes[].body.value and its copies ('a' → 'b')"
  expect(textOf('votes[].body.value', text('b'))).toBe(
    `${change}, but keeps the old signatures of node 1 and node 2`,
  )
  expect(textOf('votes[].body.value', text('b'), true)).toBe(
    `${change}, and the message has an invalid signature`,
  )
})

test('a long value is outlined, down to the part that differs', () => {
  const votes = truth.votes.toReversed()
  expect(textOf('votes', votes)).toMatch(
    /^replaces votes \(element 0: \(body \(value 'a'\), proof 0101.* → element 0: \(body \(value 'a'\), proof 0202/,
  )
})

test('a certificate with another number is said to keep the signatures in its list', () => {
  const wrapper = struct({ certificate: type }) as Type<unknown>
  const parts = partsOf(wrapper, { certificate: truth }).filter(({ value }) => value === 1)
  const lie = {
    message: { certificate: { ...truth, round: 2 } },
    changes: [{ verb: 'changes', parts, value: 2 }],
  }
  const signerOf = (one: Uint8Array) => (one.length === 12 ? one[0] : undefined)
  const change = 'changes certificate.round (1 → 2)'
  expect(lieText(lie, wrapper, signerOf)).toBe(
    `${change}, but keeps the old signatures of node 1 and node 2`,
  )
})

test('a copied message is named by its kind', () => {
  const lie = { message: { kind: 'prepare', ...truth }, changes: [] }
  expect(lieText(lie, type, () => undefined)).toBe("copies another node's prepare")
})
