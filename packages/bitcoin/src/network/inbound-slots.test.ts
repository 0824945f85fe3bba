import { expect, test } from 'vitest'
import { type InboundPeer, peerToEvict } from './inbound-slots.ts'

const at = (host: string, peerCount?: number): InboundPeer => ({ host, info: { peerCount } })
const many = (count: number, make: (i: number) => InboundPeer) =>
  Array.from({ length: count }, (_, i) => make(i))

test('a host with more than its share loses its newest connection, but only to another host', () => {
  const peers = [...many(33, () => at('10.0.0.1')), ...many(67, (i) => at(`10.0.1.${i}`))]
  expect(peerToEvict(peers, at('10.0.0.2', 5))).toBe(peers[32])
  expect(peerToEvict(peers, at('10.0.0.1', 0))).toBeUndefined()
  expect(peerToEvict(peers.slice(1), at('10.0.0.2', 5))).toBeUndefined()
})

test('the nodes of this machine have no share to exceed', () => {
  expect(
    peerToEvict(
      many(100, () => at('127.0.0.1')),
      at('10.0.0.2', 5),
    ),
  ).toBeUndefined()
})

test('a newcomer without peers replaces the newest peer that has others, unless that is one of the oldest', () => {
  const peers = many(100, (i) => at(`10.0.1.${i}`, i < 20 ? 3 : 1))
  expect(peerToEvict(peers, at('10.0.0.2', 0))).toBe(peers[19])
  expect(peerToEvict(peers, at('10.0.0.2', 1))).toBeUndefined()
  expect(peerToEvict(peers, at('10.0.0.2'))).toBeUndefined()
  expect(peerToEvict(peers.slice(4), at('10.0.0.2', 0))).toBeUndefined()
})

test('a host that has its share cannot evict others by claiming to have no peers', () => {
  const peers = [...many(32, () => at('10.0.0.1', 1)), ...many(68, (i) => at(`10.0.1.${i}`, 9))]
  expect(peerToEvict(peers, at('10.0.0.1', 0))).toBeUndefined()
})
