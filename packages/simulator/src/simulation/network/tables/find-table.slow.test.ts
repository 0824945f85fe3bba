import { scaled } from '@quorate/primitives/testing/scaled'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { latencyTable } from './latency-table.ts'

const three = {
  regions: ['Oslo', 'Lima', 'Pune'],
  roundTripMs: [
    [0, 92.5, 160],
    [92.5, 0, 215],
    [160, 215, 0],
  ],
}
const pairs = 'Oslo,Lima,92.5\nOslo,Pune,160\nLima,Pune,215\n'
const eachPair = (row: string) => pairs.replace(/^(.*),(.*),(.*)$/gm, row)
const markdown = `| from | to | rtt |\n|---|---|---|\n${eachPair('| $1 | $2 | $3 |')}`

describe('rows of pairs', () => {
  test.each([
    ['without a header', pairs],
    ...[
      'from,to,rtt',
      'Source,Destination,RTT (ms)',
      'src_region,dst_region,latency_ms',
      'Region A,Region B,Round-trip time',
      'sourceRegion,targetRegion,avgRttMs',
      'sending_region,receiving_region,avgrtt',
      'from,to,meanlatency',
      'region,peer,ping',
      'von,nach,Latenz',
      'a,b,time',
      '# from,to,rtt',
    ].map((header) => [`under ${header}`, `${header}\n${pairs}`]),
    ['with columns in another order', `rtt,to,from\n${eachPair('$3,$2,$1')}`],
    ['with that order in a comment', `# rtt,to,from\n${eachPair('$3,$2,$1')}`],
    ['with extra columns', `,from,to,loss,rtt,rtt_stddev,note\n${eachPair('7,$1,$2,0,$3,1,ok')}`],
    ['with ping’s statistics', `from,to,min,avg,max,mdev\n${eachPair('$1,$2,1,$3,999,2')}`],
    [
      'with joined words',
      `from,to,minrtt,avgrtt,rttmax,rttstddev\n${eachPair('$1,$2,1,$3,999,2')}`,
    ],
    ['with a 0 beside a measurement', `${pairs}Oslo,Lima,0\nPune,Lima,0\n`],
    ['with a column of units', `from,to,rtt,unit\n${eachPair('$1,$2,$3e-3,s')}`],
    ['with units in the cells', `from to rtt\n${eachPair('$1 $2 $3 ms')}`],
    ['with decimal commas', eachPair('$1;$2;$3').replace('.', ',')],
    ['with runs of tabs', `from\t\tto\t\trtt\n${eachPair('$1\t$2\t\t\t$3')}`],
    ['with empty columns before them', `,,from,to,rtt\n${eachPair(',,$1,$2,$3')}`],
    ['with comments', `# Every 10 seconds, "p50\n${pairs}// Oslo,Lima,3\n# end"`],
    ['with a row repeated', `${pairs}OSLO,lima,92.50\nLima,Oslo,N/A\n`],
    ['in Markdown', markdown],
    ['in Markdown without a header', eachPair('| $1 | $2 | $3 |')],
    ['in a quotation', markdown.replace(/^\|/gm, '> |')],
    ['with markup', `**From** | *To* | \`rtt\`\n:--|:-:|--:\n${eachPair('**$1** | `$2` | $3')}`],
    [
      'in a document',
      `# RTT\n\nFrom Oslo to Pune, on May 5, 2026 | not one-way.\n\n~~~\n${markdown}~~~\n\nOslo is near.\n`,
    ],
    [
      'as psql prints them',
      ` src | dst | rtt\n-----+-----+----\n${eachPair(' $1 | $2 | $3')}(3 rows)`,
    ],
  ])('%s parse as a network', (_, text) => {
    expect(latencyTable(text as string)).toEqual(three)
  })

  test('may name their regions by IP addresses', () => {
    expect(latencyTable('10.0.0.1 10.0.0.2 12ms\n10.0.0.1 10.0.0.3 50ms')).toEqual({
      regions: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
      roundTripMs: [
        [0, 12, 50],
        [12, 0, null],
        [50, null, 0],
      ],
    })
  })

  test('keep both directions, and the latency within a region', () => {
    expect(latencyTable('eu,na,5\nna,eu,7\nna,na,1').roundTripMs).toEqual([
      [0, 5],
      [7, 1],
    ])
  })
})

test.each([
  [
    'in Markdown',
    '| | Oslo | Lima | Pune |\n|-|-|-|-|\n| **Oslo** | — | 92.5 | 160 |\n| Lima | | | 215 |',
  ],
  ['without outer pipes', ' | Oslo | Lima | Pune\n--|--|--|--\nLima | 92.5\nPune | 160 | 215'],
  ['with units in its header', ',Oslo (ms),Lima (ms),Pune (ms)\nOslo,0,92.5,160\nLima,,0,215'],
  ['with comments', '# May 5, 2026\n,Oslo,Lima,Pune\n# a, b\nOslo,0,92.5,160\nLima,,0,215'],
  ['as an upper triangle', '     Oslo Lima Pune\nOslo 0 92.5 160\nLima 0 215\nPune 0'],
  ['as a lower triangle', '     Oslo Lima Pune\nLima 92.5\nPune 160 215'],
  ['with a blank diagonal', 'Oslo Lima Pune\nOslo 92.5 160\nLima 92.5 215\nPune 160 215'],
  ['with crosses', '| | Oslo | Lima | Pune |\n| Oslo | x | 92.5 | 160 |\n| Lima | | X | 215 |'],
  ['without its first column', ',Lima,Pune\nOslo,92.5,160\nLima,,215'],
  ['without its last column', '      Oslo  Lima\nLima  92.5\nPune  160   215'],
  ['with a row that has no column', ',Oslo,Lima\nOslo,,92.5\nLima,92.5,\nPune,160,215'],
  ['with such a row first', '     Oslo Lima\nPune 160 215\nOslo 0 92.5\nLima 92.5 0'],
  ['below prose', 'RTT from Oslo to\n\nms Oslo Lima Pune\nOslo - 92.5 160\nLima - - 215'],
])('a matrix %s parses as a network', (_, text) => {
  expect(latencyTable(text)).toEqual(three)
})

test('names in a spreadsheet’s matrix keep what would be markup elsewhere', () => {
  expect(latencyTable(',#1,*a|b*\n#1,0,5\n*a|b*,5,0').regions).toEqual(['#1', '*a|b*'])
})

test.each([
  ['from,to,min,max\na,b,1,2', /^line 1: both 'min' and 'max' could be the latency/],
  ['from,to,min,avg,p50\na,b,1,2,3', /^line 1: both 'avg' and 'p50' could be the latency/],
  [',a,b\na,0,1\nb,1,0\nAverage,1,1', /^line 4: 'Average' is not one of the regions/],
  [',a,b\na,0,1\nb,1,0\nMeasured in May, 2026', /^line 4: 'Measured in May' is not one of/],
  [',a,b\na,0,1\nb,1,0\nc,1,1\nc,2,2', /^line 5: 'c' already has a row/],
  [',a,b\na,0,1\nb,1,0\nc,1,1,1', /^line 4 has 3 latencies for 2 regions/],
  ['from,to,p50,p99\na,b,1,2', /^line 1: both 'p50' and 'p99' could be the latency/],
  ['a,b,92,5', /^line 1: both '92' and '5' could be the latency: add a header/],
  ['from,to,rtt\na,b,92,5', /^line 2 has 4 cells, but the header has 3: put quotes/],
  ['from to loss rtt\na b 0 5\na c 7', /^line 3 has 3 cells, but the header has 4/],
  ['from,to,km\na,b,1', /^line 1 names no column of latencies/],
  ['from,to,rtt', /^the table has only a header/],
  [`from,to,rtt_us\n${pairs}`, /^line 1 says 'rtt_us', but a number without a unit/],
  [`from,to,avgrttus\n${pairs}`, /^line 1 says 'avgrttus', but a number without a unit/],
  [`from,to,one_way_ms\n${pairs}`, /^line 1 says 'one_way_ms', but a table holds round trips/],
  [`${markdown}\nAll in seconds.`, /^line 7 says 'All in seconds.', but a number without a unit/],
  [`# RTT in us\n${pairs}`, /^line 1 says '# RTT in us', but a number without a unit/],
  ['RTT in us,,\n,a,b\na,0,1\nb,1,0', /^line 1 says 'RTT in us,,', but a number without a unit/],
  [`${pairs}\nRome,Bern,timeout`, /^line 5: 'timeout' is not a latency/],
  [`# One-way\n${pairs}`, /^line 1 says '# One-way', but a table holds round trips/],
  ['| rtt_s | a | b |\n| a | 0 | 1 |', /^line 1 says 'rtt_s'/],
  [`${markdown}\n${markdown}`, /^line 7 begins a second table, after the one in line 1/],
  [`from,to,rtt\n${pairs}from,to,rtt\n${pairs}`, /^line 5 begins a second table/],
  [`${markdown}\n${pairs}`, /^line 7 begins a second table/],
  [`x,y,5\nfrom,to,rtt\n${pairs}`, /^line 2 begins a second table/],
  [`${pairs}\nPune,Oslo,timeout`, /^line 5: 'timeout' is not a latency/],
  [`Pune,Oslo,timeout\n${pairs}`, /^line 1: 'timeout' is not a latency/],
  [`${pairs}Rome,Bern,-4`, /^line 4: '-4' is not a latency/],
  ['  a b c\na 0 5\nb 5 0 9\nc 7 9 0', /^line 2 has fewer latencies than the 3 regions: write -/],
])('%j is rejected with the cause', (text, message) => {
  expect(() => latencyTable(text)).toThrow(message)
})

describe('in any form and notation', () => {
  const names = [
    'Oslo',
    'New York',
    'us-east-1',
    'São Paulo',
    'eu_west_2',
    '東京',
    'az 3',
    '<b>',
    '10.0.0.1',
    '192.168.100.200',
  ]
  const networks = fc.record({
    regions: fc.shuffledSubarray(names, { minLength: 3, maxLength: 6 }),
    hundredths: fc.array(fc.integer({ min: 1, max: 99_999 }), { minLength: 36, maxLength: 36 }),
  })
  const notations: ((cells: string[]) => string)[] = [
    (cells) => cells.map((cell) => (cell.includes(',') ? `"${cell}"` : cell)).join(','),
    (cells) => cells.join('; '),
    (cells) => cells.join('\t'),
    (cells) => cells.map((cell) => cell.padEnd(18)).join(''),
    (cells) => `| ${cells.join(' | ')} |`,
    (cells) => cells.join(' | '),
  ]
  const styles = fc.record({
    form: fc.constantFrom('matrix', 'pairs', 'bare pairs', 'reversed columns'),
    line: fc.constantFrom(...notations),
    sign: fc.constantFrom('.', ','),
    unit: fc.constantFrom('', 'ms', ' ms'),
    before: fc.constantFrom('', '# Measured twice, by hand\n', 'Our regions, in 2026:\n\n```\n'),
    after: fc.constantFrom('', '\n', '\n\nEach is the median of 100 pings, or more.'),
    end: fc.constantFrom('\n', '\r\n'),
  })
  type Drawn<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never

  /** @param isOmitted whether the table lacks the latency from one region to another */
  function written(
    { regions, hundredths }: Drawn<typeof networks>,
    { form, line, sign, unit, before, after, end }: Drawn<typeof styles>,
    isOmitted: (from: number, to: number) => boolean = () => false,
    gap = 'N/A',
  ): string {
    const cell = (from: number, to: number) =>
      isOmitted(from, to)
        ? gap
        : ((hundredths[from * 6 + to] as number) / 100).toFixed(2).replace('.', sign) + unit
    const rows = regions.flatMap((a, from) => regions.map((b, to) => [a, b, cell(from, to)]))
    const headed = [['Source', 'Destination', 'RTT (ms)'], ...rows]
    const table = {
      matrix: [
        ['', ...regions],
        ...regions.map((a, i) => [a, ...regions.map((_, j) => cell(i, j))]),
      ],
      pairs: headed,
      'bare pairs': rows,
      'reversed columns': headed.map((row) => row.toReversed()),
    }[form]
    return (before + table.map(line).join('\n') + after).replaceAll('\n', end)
  }

  test('a table gives the same network', () => {
    fc.assert(
      fc.property(networks, styles, (network, style) => {
        const { regions, hundredths } = network
        const roundTripMs = regions.map((_, from) =>
          regions.map((_, to) => (hundredths[from * 6 + to] as number) / 100),
        )
        expect(latencyTable(written(network, style))).toEqual({ regions, roundTripMs })
      }),
      { numRuns: scaled(250) },
    )
  })

  test('a gap or a 0 takes the other direction, or else is unmeasured', () => {
    const gaps = fc.array(fc.integer({ min: 6, max: 35 }), { maxLength: 12 })
    fc.assert(
      fc.property(
        networks,
        styles,
        gaps,
        fc.constantFrom('N/A', '0'),
        (network, style, at, gap) => {
          const { regions, hundredths } = network
          const isOmitted = (from: number, to: number) => from !== to && at.includes(from * 6 + to)
          const given = (from: number, to: number) =>
            isOmitted(from, to) ? null : (hundredths[from * 6 + to] as number) / 100
          const roundTripMs = regions.map((_, from) =>
            regions.map((_, to) => given(from, to) ?? given(to, from)),
          )
          expect(latencyTable(written(network, style, isOmitted, gap))).toEqual({
            regions,
            roundTripMs,
          })
        },
      ),
      { numRuns: scaled(100) },
    )
  })
})

test('any text either parses or gets a one-line error', () => {
  const piece = fc.constantFrom(
    ...'ab1.,;|"#*\t\n -',
    '  ',
    'from,to,rtt\n',
    '\na,b,',
    '|-|\n',
    'a b 1\n',
  )
  fc.assert(
    fc.property(fc.string({ unit: piece, maxLength: 30 }), (text) => {
      try {
        const { regions, roundTripMs } = latencyTable(text)
        const cells = roundTripMs.flat().filter((cell) => cell === null || Number.isFinite(cell))
        expect(cells).toHaveLength(regions.length ** 2)
      } catch (error) {
        expect(String(error)).toMatch(/^RangeError: .*$/)
      }
    }),
    { numRuns: scaled(1_000) },
  )
})

test('a text of too many lines is rejected', () => {
  expect(() => latencyTable('a\n'.repeat(2_000_000))).toThrow('a table may have 1100000 lines')
})

test('too many regions are rejected before their matrix is made', () => {
  const text = Array.from({ length: 20_000 }, (_, i) => `a${i},b${i},1`).join('\n')
  expect(() => latencyTable(text)).toThrow('the table has 40000 regions: at most 1000 are possible')
})
