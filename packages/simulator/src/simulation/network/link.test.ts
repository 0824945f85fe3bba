import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Links } from './link.ts'
import { Mesh } from './mesh.ts'
import { PeerLinks } from './peer-links.ts'

describe('links', () => {
  test('keep the order of each link, between neighbours and others', () => {
    const arrivals = fc.array(fc.tuple(fc.nat(2), fc.nat(2), fc.nat(1_000)), { maxLength: 50 })
    fc.assert(
      fc.property(arrivals, (messages) => {
        const mesh = new Links(3, new Mesh(3))
        const line = new Links(3, new PeerLinks([[1], [0, 2], [1]]))
        const nodeAndClients = new Links(3, new PeerLinks([[]]))
        const latest = new Map<string, number>()
        for (const [from, to, arrival] of messages) {
          const link = `${from} ${to}`
          const inOrder = Math.max(arrival, latest.get(link) ?? 0)
          latest.set(link, inOrder)
          expect(mesh.inOrder(from, to, arrival)).toBe(inOrder)
          expect(line.inOrder(from, to, arrival)).toBe(inOrder)
          expect(nodeAndClients.inOrder(from, to, arrival)).toBe(inOrder)
        }
      }),
    )
  })

  test('take memory when they are used, not for every pair of nodes', () => {
    const links = new Links(100_000, new Mesh(100_000))
    expect([links.inOrder(99_999, 99_998, 7), links.inOrder(99_999, 99_998, 3)]).toEqual([7, 7])
    links.cut((from) => from === 99_999)
    expect(links.isCut(99_999, 0)).toBe(true)
  })

  test('stay cut while any cut applies to them', () => {
    const links = new Links(3, new Mesh(3))
    const first = links.cut((from) => from === 0)
    const second = links.cut((_, to) => to === 1)
    expect([links.isCut(0, 1), links.isCut(0, 2), links.isCut(2, 1), links.isCut(1, 0)]).toEqual([
      true,
      true,
      true,
      false,
    ])
    links.heal(first)
    expect([links.isCut(0, 1), links.isCut(0, 2)]).toEqual([true, false])
    links.heal(second)
    expect(links.isCut(0, 1)).toBe(false)
  })

  test('never cut an endpoint off from itself', () => {
    const links = new Links(2, new Mesh(2))
    links.cut(() => true)
    expect([links.isCut(0, 1), links.isCut(0, 0)]).toEqual([true, false])
  })
})
