import fc from 'fast-check'
import { expect, test } from 'vitest'
import { latencyTable } from './latency-table.ts'

const runs = { seed: 1, numRuns: 50 }

test('repeated samples of a direction get their median, in any order', () => {
  const samples = fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 1, maxLength: 9 })
  fc.assert(
    fc.property(samples, (samplesMs) => {
      const rows = samplesMs.flatMap((sampleMs) => [`20:00,A,B,${sampleMs}`, '20:00,A,B,-'])
      const notices: string[] = []
      const text = ['time,from,to,rtt', '20:00,B,A,7', ...rows].join('\n')
      const { roundTripMs } = latencyTable(text, (sentence) => notices.push(sentence))
      const medianMs = roundTripMs[1]?.[0] as number
      const half = samplesMs.length / 2
      expect(samplesMs.filter((one) => one < medianMs).length).toBeLessThanOrEqual(half)
      expect(samplesMs.filter((one) => one > medianMs).length).toBeLessThanOrEqual(half)
      expect(roundTripMs[0]?.[1]).toBe(7)
      expect(notices).toHaveLength(new Set(samplesMs).size > 1 ? 1 : 0)
    }),
    runs,
  )
})

const codes = ['us-east-1', 'eu-west-1', 'ap-south-1']
const names = ['US East (N. Virginia)', 'Europe (Ireland)', 'Asia Pacific (Mumbai)'].map(
  (name, i) => `${name} ${codes[i]}`,
)
const roundTripMs = [
  [1, 70, 190],
  [71, 2, 120],
  [191, 121, 3],
]

test('a matrix may have codes on one side, and long names in any order on the other', () => {
  const order = fc.shuffledSubarray([0, 1, 2], { minLength: 3 })
  const notation = fc.constantFrom(
    (cells: unknown[]) => cells.join(','),
    (cells: unknown[]) => cells.join('\t'),
    (cells: unknown[]) => `| ${cells.join(' | ')} |`,
  )
  const corner = fc.constantFrom('', 'Region')
  fc.assert(
    fc.property(order, notation, corner, fc.boolean(), (rows, lineOf, first, hasCodesOnTop) => {
      const [top, side] = hasCodesOnTop ? [codes, names] : [names, codes]
      const lines = [[first, ...top], ...rows.map((i) => [side[i], ...(roundTripMs[i] ?? [])])]
      expect(latencyTable(lines.map(lineOf).join('\n'))).toEqual({ regions: names, roundTripMs })
    }),
    runs,
  )
})

test.each([
  ',Oslo (s),Lima (s)\nOslo,0,0.1\nLima,0.1,0',
  ',east,west\nUS east,1,70\nEU east west,70,1',
  ',us-east-1,eu-west-1\nVirginia us-east-1,1,70\nLondon eu-west-2,70,1',
])('a code that does not name exactly one row is refused: %j', (text) => {
  expect(() => latencyTable(text)).toThrow('is not one of the regions')
})
