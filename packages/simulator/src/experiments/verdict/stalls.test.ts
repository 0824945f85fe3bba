import { Nakamoto } from '@quorate/protocols/nakamoto/nakamoto'
import { expect, test } from 'vitest'
import { Experiment, planOf, type Scenario } from '../index.ts'
import { outcomeOf } from './verdict.ts'

function outcome(property: string, scenario: Partial<Scenario>, node: typeof Nakamoto = Nakamoto) {
  const parameters = {
    targetSpacingSeconds: 10,
    confirmations: 1_000,
    blockBytes: 0,
    ...scenario.parameters,
  }
  const plan = planOf({ protocol: 'nakamoto', nodes: 3, network: 'lan', ...scenario, parameters })
  const reports = new Experiment({ ...plan, node: node as never }).complete().properties()
  return reports.filter(({ name }) => name === property).map(outcomeOf)[0]
}

test('a chain that has stopped for 60 block intervals is reported, if there are miners', () => {
  class Discarding extends Nakamoto {
    override mined(): void {}
  }
  expect(outcome('chain growth', { for: '590s' }, Discarding)?.status).toBe('inconclusive')
  expect(outcome('chain growth', { for: '700s' }, Discarding)?.status).toBe('violated')
  expect(outcome('chain growth', { parameters: { miners: 0 } })?.detail).toMatch(/^no node mines/)
  const onlyMinerDown = { parameters: { miners: 1 }, faults: ['crash:0@100s'] }
  expect(outcome('chain growth', onlyMinerDown)?.status).toBe('inconclusive')
})

test('a node that ends on another chain is reported, unless it has just restarted', () => {
  class Deaf extends Nakamoto {
    override receive(...given: Parameters<Nakamoto['receive']>): void {
      if (this.host.self !== 2) super.receive(...given)
    }
  }
  const hashPower = [5, 5, 1]
  expect(outcome('convergence', { hashPower }, Deaf)).toEqual({
    status: 'violated',
    detail: expect.stringMatching(/^nodes 0 and 2 did not agree on a block at height \d/),
  })
  expect(outcome('convergence', { hashPower, faults: ['crash:2@900s+1s'] }, Deaf)?.status).toBe(
    'inconclusive',
  )
})

test('a reorg of blocks that were not final is no violation', () => {
  expect(outcome('convergence', { faults: ['partition:0|1,2@100s+300s'] })?.status).toBe('held')
})
