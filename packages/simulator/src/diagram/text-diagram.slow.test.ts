import { type MessageDiagram, momentWords } from '@quorate/reports/diagram/message-diagram'
import { textDiagram } from '@quorate/reports/diagram/text-diagram'
import { describe, expect, test } from 'vitest'
import { electionPath, sampleDiagrams } from './testing/sample-diagrams.ts'

const samples = Object.entries(sampleDiagrams())
const widths = [20, 40, 60, 80, 120, 200, Number.POSITIVE_INFINITY]

/** Extracts the letters of a text, ignoring its layout. */
const lettersIn = (text: string) => text.replace(/[^A-Za-z0-9]+/g, '')

describe('a diagram as text', () => {
  test('has one row per step, with its marks, arrow and description', () => {
    expect(textDiagram(electionPath(), { columns: 80 }).join('\n')).toBe(
      `
      0     1     2
 0    ┬     ┬     ┬     every node has started
 1    ◇     │     │     node 0 times out (stand)
      │     │     │     node 0 sends ask to nodes 1, 2
 2    │     │     │     ask from node 0 to node 2 is duplicated
 3    ├──×  │     │     ask from node 0 to node 2 is lost, sent in step 1
 4    │     ╳     │     node 1 crashes
 5    │     ○     │     node 1 restarts
 6    ├─────►     │     node 1 receives ask from node 0, sent in step 1
      │     │     │     node 1 sends grant to node 0
 7   ●◄─────┤     │     node 0 receives grant from node 1
      │     │     │     node 0 decides 00
 8    │     │     ◇     node 2 times out (stand)
      │     │     │     node 2 sends ask to nodes 0, 1
 9    ◄─────┼─────┤     node 0 receives ask from node 2
      │     │     │     node 0 sends grant to node 2
10   ⊠├─────┼─────►●⊠   node 2 receives grant from node 0
      │     │     │     node 2 decides 02
      │     │     │     × election safety: nodes 0 and 2 are both elected
Still on the way:
    ask from node 0 to node 2, sent in step 1
    ask from node 2 to node 1, sent in step 8`.slice(1),
    )
  })

  test('can be drawn with ASCII alone', () => {
    const lines = textDiagram(electionPath(), { columns: 60, ascii: true })
    expect(lines.join('\n')).toMatch(/^[\x20-\x7e\n]*$/)
    expect(lines).toContain('10    !-----+----->*!   node 2 receives grant from node 0')
    expect(lines).toContain('      |     |     |     x election safety: nodes 0 and 2 are')
  })

  test('shows a node that is down until it restarts', () => {
    const mark = (lane: number, kind: 'crash' | 'restart' | 'timeout') => ({
      lane,
      kind,
      text: kind,
    })
    const diagram: MessageDiagram = {
      title: '',
      lanes: [0, 1].map((node) => ({ name: `node ${node}`, label: `${node}`, role: 'node' })),
      moments: [
        { number: 1, marks: [mark(1, 'crash')], notes: [] },
        { number: 2, marks: [mark(0, 'timeout')], notes: [], omittedBefore: 7 },
        { number: 3, marks: [mark(1, 'restart')], notes: [] },
        { number: 4, marks: [mark(0, 'timeout')], notes: [] },
      ],
      arrows: [],
    }
    const lanes = textDiagram(diagram, { columns: 60 }).map((line) => line.slice(0, 17))
    expect(lanes).toEqual([
      '     0     1'.padEnd(lanes[0]?.length ?? 0),
      '1    │     ╳     ',
      '⋮ 7 left out',
      '2    ◇     ┊     ',
      '3    │     ○     ',
      '4    ◇     │     ',
    ])
  })

  for (const [name, diagram] of samples) {
    test(`of ${name} is never wider than the columns that it is given`, () => {
      for (const columns of widths) {
        for (const ascii of [false, true]) {
          const longest = Math.max(
            0,
            ...textDiagram(diagram, { columns, ascii }).map((line) => line.length),
          )
          expect(longest, `${columns} columns`).toBeLessThanOrEqual(columns)
        }
      }
    })

    test(`of ${name} loses no word, however narrow`, () => {
      const descriptions = diagram.moments.flatMap((_, index) => momentWords(diagram, index))
      for (const columns of widths) {
        const text = lettersIn(textDiagram(diagram, { columns }).join(''))
        // Event numbers may appear between the words of a line beside the lanes, and are ignored.
        const words = descriptions.flatMap((description) => description.split(/[ \u00a0]/))
        expect(words.filter((word) => !text.includes(lettersIn(word)))).toEqual([])
      }
    })

    test(`of ${name} draws each message from its sender's lane to its receiver's`, () => {
      const lines = textDiagram(diagram, { columns: Number.POSITIVE_INFINITY })
      const rows = lines.filter((line) => /^ *\d+ {2}/.test(line))
      expect(rows).toHaveLength(diagram.moments.length)
      const heads = diagram.arrows.filter(
        ({ fate, fromLane, toLane }) => fate === 'delivered' && fromLane !== toLane,
      )
      for (const { ended = 0, fromLane, toLane } of heads) {
        const head = toLane > fromLane ? '►' : '◄'
        expect(rows[ended]?.split(head), rows[ended]).toHaveLength(2)
      }
      const lost = diagram.arrows.filter(({ fate }) => fate === 'lost')
      for (const { ended = 0 } of lost) expect(rows[ended]).toContain('×')
    })
  }
})
