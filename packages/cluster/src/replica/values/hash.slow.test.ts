import { crc32 } from 'node:zlib'
import { withoutPauses } from '@quorate/state-machines/pieces'
import fc from 'fast-check'
import { describe, expect, test, vi } from 'vitest'
import { decodeValue } from './decode.ts'
import { encodeValue } from './encode.ts'
import { parseFlat } from './flat-json.ts'
import { summarizing } from './hash.ts'

const summaryOf = (state: unknown) => withoutPauses(summarizing(state as object))
const hashOf = (state: unknown) => summaryOf(state).hash
const restored = (state: unknown) => decodeValue(encodeValue(state, 'state'))
const listOf = <T>(length: number, itemOf: (i: number) => T) =>
  Array.from({ length }, (_, i) => itemOf(i))

function team(): object {
  const members: object[] = []
  const state = { members, name: 'a' }
  members.push({ team: state, peers: members }, { team: state, id: 2 })
  return { first: members[0], state }
}

test.each<[string, unknown, hash: number]>([
  [
    'simple values',
    {
      text: 'é',
      list: [1.5, -1n, null, Number.NaN],
      map: new Map([[true, new Date(5)]]),
      bytes: Buffer.from('a'),
    },
    2451621483,
  ],
  ['cycles', team(), 3806191726],
  [
    'other kinds',
    [
      new URL('https://a/b'),
      /a/g,
      new Set([Object(1)]),
      Object.assign(new Array(3), { a: 1 }),
      new Float32Array(Int32Array.of(-2).buffer),
    ],
    4150090905,
  ],
  [
    'large values',
    [
      'é😀'.repeat(70_000),
      new Uint8Array(300_000).fill(7),
      new Map(listOf(3_000, (i) => [i, undefined])),
      { ...listOf(3_000, String) },
    ],
    2555868650,
  ],
])('the hashes of %s are the same in every release', (_, state, hash) => {
  expect(summaryOf(state)).toMatchObject({ hash })
})

/** Objects that refer to each other by their index. The first is the root. */
type Graph = readonly { readonly color: number; readonly edges: Readonly<Record<string, number>> }[]

const graphs: fc.Arbitrary<Graph> = fc.integer({ min: 1, max: 9 }).chain((size) =>
  fc.array(
    fc.record({
      color: fc.constantFrom(0, 0, 0, 1),
      edges: fc.dictionary(fc.constantFrom('a', 'b', 'c'), fc.nat(size - 1), { minKeys: 1 }),
    }),
    { minLength: size, maxLength: size },
  ),
)

/** Makes `copies` equal objects for each vertex. `choose` picks among them, and `order` arranges the properties. */
function stateOf(
  graph: Graph,
  { copies = 1, choose = () => 0 as number, order = (keys: string[]) => keys } = {},
): object {
  const objects = graph.map(() => listOf(copies, () => ({}) as Record<string, unknown>))
  for (const [vertex, { color, edges }] of graph.entries())
    for (const object of objects[vertex] ?? [])
      for (const key of order(['color', ...Object.keys(edges).sort()]))
        object[key] = key === 'color' ? color : objects[edges[key] as number]?.[choose() % copies]
  return objects[0]?.[0] as object
}

/** Whether no path leads to a difference. */
function areEqual(one: Graph, other: Graph): boolean {
  const pairs = new Set(['0 0'])
  for (const pair of pairs) {
    const [i, j] = pair.split(' ').map(Number) as [number, number]
    const [left, right] = [one[i], other[j]] as [Graph[0], Graph[0]]
    const keys = Object.keys(left.edges).sort()
    if (left.color !== right.color || `${keys}` !== `${Object.keys(right.edges).sort()}`)
      return false
    for (const key of keys) pairs.add(`${left.edges[key]} ${right.edges[key]}`)
  }
  return true
}

describe('in a state with cycles', () => {
  const choices = fc.infiniteStream(fc.noBias(fc.nat()))

  test('the order of properties changes only keyOrder', () => {
    fc.assert(
      fc.property(graphs, (graph) => {
        const one = summaryOf(stateOf(graph))
        const other = summaryOf(stateOf(graph, { order: (keys) => keys.toReversed() }))
        expect(other.hash).toBe(one.hash)
        expect(other.keyOrder).not.toBe(one.keyOrder)
      }),
    )
  })

  test('it does not matter whether equal objects are one', () => {
    fc.assert(
      fc.property(graphs, choices, (graph, stream) => {
        const { hash, keyOrder } = summaryOf(stateOf(graph))
        const unshared = stateOf(graph, { copies: 3, choose: () => stream.next().value })
        expect(summaryOf(unshared)).toMatchObject({ hash, keyOrder })
        expect(summaryOf(restored(unshared))).toEqual(summaryOf(unshared))
      }),
      { numRuns: 200 },
    )
  })

  test('a changed reference or value changes the hash, unless the state stays equal', () => {
    fc.assert(
      fc.property(graphs, fc.nat(), fc.option(fc.nat(), { freq: 3 }), (graph, where, target) => {
        const { color, edges } = graph[where % graph.length] as Graph[0]
        const changed = graph.with(
          where % graph.length,
          target === null
            ? { color: 1 - color, edges }
            : { color, edges: { ...edges, a: target % graph.length } },
        )
        expect(hashOf(stateOf(changed)) === hashOf(stateOf(graph))).toBe(areEqual(changed, graph))
      }),
      { numRuns: 500 },
    )
  })

  const ring = (size: number) =>
    stateOf(
      listOf(size, (i) => ({
        color: Number(i === 0),
        edges: { next: (i + 1) % size, previous: (i + size - 1) % size },
      })),
    )

  test('long rings of equal links are told apart, in about linear time', () => {
    expect(hashOf(ring(2_000))).not.toBe(hashOf(ring(2_001)))
    const steps = (size: number) => [...summarizing(ring(size))].length
    expect(steps(8_000)).toBeLessThan(6 * steps(2_000))
  })
})

describe('the hash', () => {
  test('ignores what equal states may differ in', () => {
    const job = { id: 1, bytes: Buffer.from('a') }
    const twin = () => ({ bytes: Uint8Array.of(97), id: 1 })
    expect(hashOf({ a: job, b: job })).toBe(hashOf({ b: twin(), a: Object.freeze(twin()) }))
  })

  test('ignores the order of properties at any depth, and keyOrder does not', () => {
    const reversed = (_: string, value: unknown) =>
      value?.constructor === Object ? Object.fromEntries(Object.entries(value).reverse()) : value
    fc.assert(
      fc.property(fc.json(), (text) => {
        const [one, other] = [JSON.parse(text), JSON.parse(text, reversed)]
        expect(hashOf(other)).toBe(hashOf(one))
        expect(summaryOf(other).keyOrder === summaryOf(one).keyOrder).toBe(
          JSON.stringify(other) === JSON.stringify(one),
        )
      }),
    )
  })

  test.each(['Float16Array', 'Float32Array', 'Float64Array'].filter((name) => name in globalThis))(
    'ignores the bits of a NaN in a %s',
    (name) => {
      const floats = new (Reflect.get(globalThis, name))(100_000).fill(Number.NaN, -1)
      const before = hashOf(floats)
      new Uint8Array(floats.buffer).fill(0xff, -floats.BYTES_PER_ELEMENT)
      expect(hashOf(floats)).toBe(before)
      expect(hashOf(floats.fill(1, -1))).not.toBe(before)
    },
  )

  test('tells other values apart', () => {
    const values = [
      0,
      -0,
      '0',
      0n,
      '',
      null,
      undefined,
      'null',
      [],
      {},
      [[]],
      [0, 1],
      [1, 0],
      { a: 0, b: 1 },
      { a: 1, b: 0 },
      new Set([0, 1]),
      new Set([1, 0]),
      new Map([[0, 1]]),
      new Date(0),
      Uint8Array.of(0),
      Int8Array.of(0),
      new Array(1),
      [undefined],
      new Date(Number.NaN),
      new URL('https://a/?^'),
      new URL('https://a/?%5E'),
    ]
    expect(new Set(values.map(hashOf)).size).toBe(values.length)
  })
})

describe('a URL from another version of Node.js', () => {
  /** Such a URL may have a text that this version never produces. */
  function written(href: string): URL {
    const prototype = URL.prototype as unknown as Record<string, () => string>
    const text = vi.spyOn(prototype, 'toString').mockReturnValue(href)
    const bytes = encodeValue(new URL('x:'), 'state')
    text.mockRestore()
    return decodeValue(bytes) as URL
  }

  test.each([
    ['https://a/b^c', 'https://a/b%5Ec', 954501058],
    ['x:a ?b', 'x:a%20?b', 1599989931],
  ])('has the same hash as %s and as %s', (old, recent, hash) => {
    expect([hashOf(new URL(old)), hashOf(new URL(recent))]).toEqual([hash, hash])
  })

  test('is read although this version refuses its host', () => {
    const href = 'https://user@a.1:8/b?c'
    expect(URL.canParse(href)).toBe(false)
    for (const url of [written(href), parseFlat(JSON.stringify([['URL', href]])) as URL]) {
      expect([url.href, url.host, url.pathname, JSON.stringify(url)]).toEqual([
        href,
        'a.1:8',
        '/b',
        `"${href}"`,
      ])
      expect(String(restored(url))).toBe(href)
      expect(hashOf(url)).not.toBe(hashOf(written('https://user@b.1:8/b?c')))
    }
  })
})

test.runIf('Temporal' in globalThis)(
  'a time keeps its instant if the rules of its zone have changed',
  () => {
    const time = Reflect.get(globalThis, 'Temporal').ZonedDateTime.from(
      '2030-01-01T12:00[Asia/Tokyo]',
    )
    const bytes = Buffer.from(encodeValue(time, 'state'))
    bytes.write('11:00:00+08', bytes.indexOf('12:00:00+09'))
    expect(hashOf(decodeValue(bytes))).toBe(hashOf(time))
  },
)

describe('a state that is not plain data', () => {
  test('is hashed with a placeholder, and its first such value is named', () => {
    const summary = summaryOf({ a: [new Error()], b: () => 1, count: 1 })
    expect(summary.notPlain).toMatch(/^state.a\[0\] is not plain data: an instance of Error/)
    expect(hashOf({ a: [Symbol()], b: new WeakMap(), count: 1 })).toBe(summary.hash)
    expect(hashOf({ a: [Symbol()], b: new WeakMap(), count: 2 })).not.toBe(summary.hash)
    expect(hashOf({ a: [{}], b: {}, count: 1 })).not.toBe(summary.hash)
  })

  test('has the properties of an object with a replaced prototype in its hash', () => {
    const users = (ann: number) => Object.setPrototypeOf({ ann }, { name: 'eve' })
    expect(hashOf(users(1))).toBe(hashOf(users(1)))
    expect(new Set([users(1), users(2), { ann: 1 }].map(hashOf)).size).toBe(3)
  })
})

describe('sizeBytes', () => {
  const errorOf = (state: unknown) =>
    Math.abs(summaryOf(state).sizeBytes / encodeValue(state, 'state').length - 1)

  test('is close to the size of the encoding', () => {
    const values = fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withTypedArray: true,
    })
    fc.assert(
      fc.property(values, (value) => {
        expect(errorOf({ value, again: value, text: '語'.repeat(20) })).toBeLessThan(0.1)
      }),
    )
  })

  test('counts a record once although two indexes have it', () => {
    const records = listOf(25_000, (id) => ({ id, name: `the customer ${id}` }))
    const defaults = { note: 'a'.repeat(100) }
    expect(errorOf([records, new Set(records), records.map(() => defaults)])).toBeLessThan(0.1)
  })
})

test('a large state with shared, equal and cyclic objects has the bytes and the hashes of earlier releases', () => {
  const records = listOf(14_000, (i) => ({
    id: i % 13_000,
    [`key ${i % 40}`]: `é${i % 13_000}`,
    odd: [-0, null, 1.5, 2n][i % 4],
  }))
  const owners = listOf(3_000, (i) => ({
    name: `owner ${i % 2_000}`,
    record: records[4 * i + 1],
    peer: {},
  }))
  for (const [i, owner] of owners.entries())
    owner.peer = i % 3 === 0 ? owner : (owners[i - 1] as object)
  const late = [Object.freeze({ a: 1 }), {}, { a: Number.NaN }, { text: 'x'.repeat(300) }]
  const state = {
    records,
    owners,
    again: [...records.toReversed(), ...owners],
    late: [...late, ...late],
  }
  const bytes = encodeValue(state, 'state')
  expect(crc32(bytes)).toBe(612283116)
  expect(summaryOf(state)).toMatchObject({
    hash: 2614472978,
    keyOrder: 2326540030,
    notANumber: new Map([['late', 'state.late[2].a']]),
  })
})
