import { Experiment } from '@quorate/simulator/experiments/experiment'
import { planOf } from '@quorate/simulator/experiments/plan/plan-of'
import { expect, test } from 'vitest'
import type { NewViewContent } from '../new-view-content.ts'
import type { PreparedCertificate } from '../pbft.messages.ts'
import { Pbft } from '../pbft.ts'

class OmitsExecuted extends Pbft {
  override preparedCertificates(): PreparedCertificate[] {
    return super
      .preparedCertificates()
      .filter(({ prePrepare }) => prePrepare.sequence > this.executed)
  }
}

class OrdersNothingAgain extends Pbft {
  override prePreparesOf(content: NewViewContent) {
    return super.prePreparesOf({ ...content, digests: [] })
  }
}

function messageOf(node: typeof Pbft): string | undefined {
  const scenario = {
    protocol: 'pbft',
    for: '6s',
    clients: 1,
    thinkTime: '100ms',
    faults: ['crash:0@1s'],
  }
  const { properties } = new Experiment({ ...planOf(scenario), node }).complete().report(0)
  return properties.find(({ name }) => name === 'view changes are complete')?.witness?.message
}

test('a correct view change is complete', () => {
  expect(messageOf(Pbft)).toBeUndefined()
})

test('a view change that omits a prepared batch is detected', () => {
  expect(messageOf(OmitsExecuted)).toContain('leaves out sequence number 1')
})

test('a new view that drops a reported batch is detected', () => {
  expect(messageOf(OrdersNothingAgain)).toContain('does not keep the batch')
})
