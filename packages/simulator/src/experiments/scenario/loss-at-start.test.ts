import { machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol/define-protocol'
import { expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import { withDrawnSettings } from './drawn-settings.ts'

/** Node 0 greets the others once, when it starts. */
class Greeter extends machine({
  state: { greetings: natural },
  message: union({ hello: {} }),
  record: union({}),
  command: union({}),
  timers: [],
  parameters: {},
}) {
  start() {
    if (this.host.self === 0) this.broadcast({ kind: 'hello' })
  }
  receive() {
    this.greetings += 1
  }
  timeout() {}
  propose() {}
  apply() {}
}

test.for([
  ['lossy', true],
  ['reliable', false],
] as const)('on %s channels, chaos loses a message of start(): %s', ([channels, isLost]) => {
  const { name: protocol } = defineProtocol({
    name: `greeter-${channels}`,
    family: 'crash',
    shape: 'none',
    node: Greeter,
    channels,
    roles: { node: { count: 3, crashes: 'never' } },
    goals: [
      {
        property: 'all are greeted',
        eventually: ({ nodes }) => [...nodes].every(([id, node]) => id === 0 || node.greetings > 0),
      },
    ],
  })
  const verdicts = Array.from({ length: 20 }, (_, seed) => {
    const scenario = withDrawnSettings({ protocol, seed, chaos: true, network: 'lan' })
    return new Experiment(planOf(scenario)).complete().report(0).verdict
  })
  expect(verdicts.includes('violated')).toBe(isLost)
})
