import fc from 'fast-check'
import { expect, test } from 'vitest'
import { encodeLabel } from '../storage/file-label.ts'
import { encodeBatch, encodeBeginning } from '../storage/log-format.ts'
import { salvageSegment } from './salvaged-segment.ts'

const mark = 0x9e3779b9
const owner = { directory: 'id', node: 0, cluster: undefined }
const label = encodeLabel({ owner, number: 0, id: mark, entry: undefined })
const beginning = encodeBeginning({
  protocol: 'raft',
  node: 0,
  mark,
  position: 0,
  checkpoint: undefined,
})

function frameOf(records: readonly Uint8Array[], number: number, frameMark = mark): Uint8Array {
  const recordBytes = records.reduce((sum, { length }) => sum + length, 0)
  return encodeBatch(frameMark, number, records, recordBytes)
}

const asText = (records: readonly Uint8Array[]) =>
  records.map((record) => Buffer.from(record).toString('hex'))

test('a flipped bit anywhere in a segment costs at most its own batch, and leaves a gap in its place', () => {
  const batches = fc.array(
    fc.array(fc.uint8Array({ maxLength: 20 }), { minLength: 1, maxLength: 3 }),
    { minLength: 2, maxLength: 6 },
  )
  fc.assert(
    fc.property(batches, fc.boolean(), fc.nat(), (written, hasLabel, bit) => {
      const parts = [
        Buffer.concat(hasLabel ? [label, beginning] : [beginning]),
        ...written.map((records, index) => frameOf(records, index + 1)),
      ]
      const file = Buffer.concat(parts)
      const offset = (bit >> 3) % file.length
      file[offset] = (file[offset] as number) ^ (1 << (bit & 7))
      const hit =
        parts.findIndex((_, index) => Buffer.concat(parts.slice(0, index + 1)).length > offset) - 1
      const found = salvageSegment(file, {
        start: hasLabel ? undefined : 0,
        mark: hasLabel ? mark : undefined,
      })
      const runs = found.runs.map(asText)
      const isInMark = hit >= 0 && offset - Buffer.concat(parts.slice(0, hit + 1)).length < 4
      const [before, after] = [written.slice(0, hit), written.slice(hit + 1)].map((part) =>
        asText(part.flat()),
      )
      if (hit < 0 || isInMark) expect(runs).toEqual([asText(written.flat())])
      else expect(runs).toEqual(after?.length ? [before, after] : [before])
    }),
    { seed: 1, numRuns: 2_000 },
  )
})

test("a client's value that looks like a batch is not taken for one", () => {
  const forged = frameOf([Buffer.from('forged')], 2, 1234)
  const damaged = Buffer.from(frameOf([forged], 1)).fill(0xff, 8, 12)
  const file = Buffer.concat([label, beginning, damaged, frameOf([Buffer.from('real')], 2)])
  expect(salvageSegment(file, { start: label.length, mark }).runs.flat().map(String)).toEqual([
    'real',
  ])
})

test('any bytes can be read', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
      expect(
        salvageSegment(Buffer.from(bytes), { start: undefined, mark: undefined }).runs,
      ).toEqual([[]])
    }),
    { seed: 1 },
  )
})
