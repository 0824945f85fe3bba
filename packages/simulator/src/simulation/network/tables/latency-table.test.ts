import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { latencyPairs } from './cloudping.ts'
import { latencyTable } from './latency-table.ts'

const two = {
  regions: ['Paris', 'Berlin'],
  roundTripMs: [
    [0, 20.5],
    [22, 0.25],
  ],
}

describe('a table of latencies', () => {
  test.each([
    ['with commas', 'To \\ From,Paris,Berlin\nParis,0,20.5\nBerlin,22,0.25\n'],
    ['with semicolons and decimal commas', ';Paris;Berlin\r\nParis;0;20,5\r\nBerlin;22;0,25\r\n'],
    ['with tabs and units', '\tParis\tBerlin\nParis\t0.00ms\t20.50 ms\nBerlin\t0.022 s\t250µs'],
    ['with quotes', '"","Paris","Berlin"\n"Paris","0","20,5"\n"Berlin","22","0,25"\n'],
    [
      'with rows in another order',
      ',Paris,Berlin\nBERLIN,22,.25\nparis,,20.5\n'.replace(',.', ',0.'),
    ],
    [
      'with a title, empty rows and empty columns',
      'Round trips,,,\n,,,\n,Paris,Berlin,\nParis,0,20.5,\n,,,\nBerlin,22,0.25,\n,,,\n',
    ],
    [
      'with a country and its unit in the title',
      'Milliseconds (US)\n,Paris,Berlin\nParis,0,20.5\nBerlin,22,0.25',
    ],
    [
      'with a unit after the quotes',
      'RTT (s),Paris,Berlin\nParis,,"20.5"ms\nBerlin,"0.022" s,250us',
    ],
    ['without a corner', 'Paris,Berlin\nParis,0,20.5\nBerlin,22,0.25\n'],
    ['that names its separator', 'sep=|\n|Paris|Berlin\nParis|0|20.5\nBerlin|22|0.25\n'],
  ])('%s parses as a network', (_, text) => {
    expect(latencyTable(text)).toEqual(two)
  })

  test('may have a latency one way only, and none within a region', () => {
    const text = ',a,b,c\na,N/A,5,7\nb,,,–\nc,-,9,-\n'
    expect(latencyTable(text).roundTripMs).toEqual([
      [0, 5, 7],
      [5, 0, 9],
      [7, 9, 0],
    ])
  })

  test('parses identically in any notation', () => {
    const name = fc.stringMatching(/^[a-z][a-z0-9 "'.-]{0,8}[a-z0-9]$/)
    const networks = fc
      .uniqueArray(name, {
        minLength: 1,
        maxLength: 5,
        selector: (text) => text.replace(/\s+/g, ' '),
      })
      .chain((regions) => {
        const row = fc.array(fc.integer({ min: 0, max: 99_999 }), {
          minLength: regions.length,
          maxLength: regions.length,
        })
        const table = fc.array(row, { minLength: regions.length, maxLength: regions.length })
        return table.map((hundredths) => ({ regions, hundredths }))
      })
    const styles = fc.record({
      separator: fc.constantFrom(',', ';', '\t'),
      sign: fc.constantFrom('.', ','),
      quoted: fc.boolean(),
      unit: fc.constantFrom('', 'ms', ' ms'),
      end: fc.constantFrom('\n', '\r\n', '\r'),
    })
    fc.assert(
      fc.property(
        networks,
        styles,
        ({ regions, hundredths }, { separator, sign, quoted, unit, end }) => {
          const inQuotes = quoted || separator === sign
          const cell = (text: string) =>
            inQuotes || text.includes('"') ? `"${text.replaceAll('"', '""')}"` : text
          const number = (value: number) => cell((value / 100).toFixed(2).replace('.', sign) + unit)
          const rows = hundredths.map((row, i) => [cell(regions[i] as string), ...row.map(number)])
          const text = [['', ...regions.map(cell)], ...rows]
            .map((cells) => cells.join(separator))
            .join(end)
          const read = latencyTable(text)
          expect(read.regions).toEqual(regions.map((region) => region.replace(/\s+/g, ' ')))
          const expected = hundredths.map((row, from) =>
            row.map((value, to) => {
              const either = value || (hundredths[to]?.[from] as number)
              return either === 0 && from !== to ? null : either / 100
            }),
          )
          expect(read.roundTripMs).toEqual(expected)
        },
      ),
    )
  })

  test('any text either parses or gets a one-line error', () => {
    const letter = fc.constantFrom(...'ab1.,;"\t\n\r -%', 'ms', '\n,a,b\na,')
    fc.assert(
      fc.property(fc.string({ unit: letter, maxLength: 60 }), (text) => {
        try {
          const { regions, roundTripMs } = latencyTable(text)
          for (const row of roundTripMs) expect(row).toHaveLength(regions.length)
        } catch (error) {
          expect(error).toBeInstanceOf(RangeError)
        }
      }),
      { numRuns: 2_000 },
    )
  })

  test.each([
    ['', /^a table of latencies names its regions in the first row/],
    [',a,b\na,0,x\nb,1,0', /^line 2: 'x' is not a latency: write milliseconds, such as 12.5$/],
    [',a,b\na,0,-5\nb,1,0', /^line 2: '-5' is not a latency/],
    [',a,b\na,0,1\n\nc,1,0', /^line 4: 'c' is not one of the regions in line 1$/],
    [',a,b\na,0,1\na,1,0', /^line 3: 'a' already has a row, in line 2$/],
    [',a,a\na,0,1', /^line 1: the region 'a' is named twice$/],
    [',a,b\na,0,1,2\nb,1,0', /^line 2 has 3 latencies for 2 regions$/],
    [';a;b\na;0;1,234\nb;1;0', /^line 2: '1,234' may have a decimal comma or thousands/],
    ['a,b\n0,2.1\n2.1,0', /^line 2 does not begin with the name of its region: add a first column/],
    [
      '0,5,7\n5,0,9\n7,9,0',
      /^line 1 has only numbers: the first row of a table names its regions$/,
    ],
    [';a;b\na;0;12.5\nb;1,5;0', /^line 2: '12.5' is not a number with a decimal comma/],
    [',a,b\na,0,1 2\nb,1,0', /^line 2: '1 2' is not a number with a decimal point/],
    [',a,b\na,0,"1"x\nb,1,0', /^line 2: '1x' is not a latency/],
    [',a,b\na,0,1constructor\nb,1,0', /^line 2: '1constructor' is not a latency/],
    ['RTT (µs),a,b\na,0,1\nb,1,0', /^line 1 says 'RTT \(µs\)', but a number without a unit/],
    ['In seconds\n,a,b\na,0,1\nb,1,0', /^line 1 says 'In seconds', but a number without a unit/],
    ['One-way delay\n,a,b\na,0,1\nb,1,0', /^line 1 says 'One-way delay', but a table holds round/],
  ])('%j is rejected with the line and the cause', (text, message) => {
    expect(() => latencyTable(text)).toThrow(message)
  })
})

test('a cloudping.co response parses as a network', () => {
  const data = { Paris: { Paris: 0, Berlin: 20.5 }, Berlin: { Paris: 22, Berlin: 0.25 } }
  expect(latencyPairs({ metadata: { unit: 'milliseconds' }, data })).toEqual(two)
  expect(latencyPairs({ regions: ['a'], roundTripMs: [[0]] })).toBeUndefined()
})

test('a 0 between different regions of cloudping.co is unmeasured', () => {
  const data = { a: { a: 0, b: 0, c: 0 }, b: { a: 5 } }
  expect(latencyPairs({ data })?.roundTripMs).toEqual([
    [0, 5, null],
    [5, 0, null],
    [null, null, 0],
  ])
})

test('no data is dropped from a list of pairwise latencies', () => {
  const data = { a: { b: 5 } }
  expect(latencyPairs({ data })?.regions).toEqual(['a', 'b'])
  expect(() => latencyPairs({ data, jitter: 0.5 })).toThrow("'jitter' has no effect beside 'data'")
  expect(() => latencyPairs({ data, metadata: { unit: 'seconds' } })).toThrow('is "seconds"')
  expect(() => latencyPairs({ data: { ...data, b: { a: '7' } } })).toThrow(
    `the latency from 'b' to 'a' is "7"`,
  )
})
