import { stores } from '@quorate/protocols/testing/stores'
import { svgDiagram } from '@quorate/reports/diagram/svg-diagram'
import { textDiagram } from '@quorate/reports/diagram/text-diagram'
import { diagramOfRun } from '@quorate/simulator/diagram/run-diagram'
import { Experiment, planOf } from '@quorate/simulator/experiments'
import { currentNames, namesFrom } from '@quorate/simulator/experiments/trace-file/event-names'
import { expect, test } from 'vitest'
import { Recorder } from './recorder.ts'

const scenario = {
  protocol: stores.name,
  faults: ['cut:0>1@150ms', 'crash:3@150ms'],
  for: '250ms',
}
const diagram = diagramOfRun(new Experiment(planOf(scenario)).complete())

test('a text diagram names nodes by their roles', () => {
  const text = textDiagram(diagram, { columns: 200 }).join('\n')
  expect(text).toContain('Lanes: clusterController (0), store (1, 2, 3)')
  expect(text).toContain('clusterController sends ping to stores 1, 2, 3')
  expect(text).toContain('store 2 receives ping from clusterController')
  expect(text).toContain('cut the link from clusterController to store 1')
  expect(text).toContain('store 3: down')
  expect(text).not.toMatch(/node \d/)
})

test('a long role does not widen a text diagram', () => {
  const lines = textDiagram(diagram, { columns: 60 })
  expect(lines.filter((line) => line.length > 60)).toEqual([])
})

test('an SVG diagram has the role above each lane', () => {
  expect(svgDiagram(diagram).match(/>store<\/text>/g)).toHaveLength(3)
})

test('a trace file keeps the roles', () => {
  expect(namesFrom(JSON.stringify(currentNames(scenario))).roles).toEqual([
    'clusterController',
    'store',
    'store',
    'store',
  ])
})

test('a recording names nodes by their roles, and lists the sizes', () => {
  const recorder = new Recorder(planOf(scenario))
  recorder.advance(1_000)
  const { protocol, steps, faults } = recorder.takeWindow()
  expect(protocol.sizes).toEqual([4, 6])
  expect(steps.map(({ title }) => title)).toContain('Store 3 crashes')
  expect(faults.map(({ text }) => text)).toEqual([
    'cut the link from clusterController to store 1',
    'crash store 3',
  ])
})
