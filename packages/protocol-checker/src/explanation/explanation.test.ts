import { type Counterexample, replayCounterexample, type Step } from '@quorate/model-checker'
import { describeReplayedStep } from '@quorate/model-checker/counterexample/replay'
import { diagramOfCounterexample } from '@quorate/model-checker/diagram/counterexample-diagram'
import { bool, type CheckWorld, machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { floodSet } from '@quorate/protocols/define-protocol/testing/flood-set'
import type { Explanation } from '@quorate/reports/explanation/explanation'
import { explanationHtml } from '@quorate/reports/explanation/explanation-html'
import { explanationLines } from '@quorate/reports/explanation/explanation-text'
import { withBlamed } from '@quorate/reports/explanation/invariant-states'
import { noFaultsText } from '@quorate/reports/explanation/sections'
import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { explainRun } from '@quorate/simulator/explanation/explain-run'
import { describe, expect, test } from 'vitest'
import { explainCounterexample } from './explain-counterexample.ts'

const schema = {
  state: { coin: bool, ticks: natural },
  message: union({ say: { value: bool } }),
  record: union({}),
  command: union({}),
  timers: ['tick'],
  parameters: {},
} as const

/** Tosses a coin. When its timer fires, it announces the coin and tells node 0. */
class Tosser extends machine(schema) {
  start(): void {
    this.coin = this.host.random() < 0.5
    this.host.setTimer('tick', 1_000 + Math.floor(1_000 * this.host.random()))
  }

  timeout(): void {
    if (this.host.self !== 0) this.host.send(0, { kind: 'say', value: this.coin })
    this.host.output({ kind: 'custom', name: 'coin', value: Number(this.coin) })
  }

  receive(): void {}
  propose(): void {}
  apply(): void {}
}

defineProtocol({
  name: 'tossers',
  family: 'crash',
  shape: 'none',
  node: Tosser,
  monitors: [
    {
      property: 'one announcement',
      initial: { count: 0 },
      output: (state, { node }) => (++state.count > 1 ? `node ${node} is second` : undefined),
    },
  ],
})

function replayed(steps: readonly Step[], settings: Partial<CheckWorld> = {}) {
  const world = {
    name: 'any',
    nodes: 4,
    bounds: { timeouts: 4, crashes: 1 },
    ignored: 'consumed',
    ...settings,
  }
  const found = { protocol: 'tossers', property: 'one announcement', world, steps }
  const counterexample = { ...found, message: '', nodes: [] } as unknown as Counterexample
  const replay = replayCounterexample(counterexample)
  return {
    replay,
    explanation: explainCounterexample(counterexample, replay),
    diagram: diagramOfCounterexample(counterexample, replay),
  }
}

const tick = (node: number): Step => ({ kind: 'timeout', node, timer: 'tick' })
const say: Step = { kind: 'deliver', from: 1, to: 0, message: { kind: 'say', value: true } }
const explained = (scenario: Scenario) =>
  explainRun(new Experiment(planOf(scenario)).complete()) as Explanation

test('the headline and the mark blame the node of the last step, although others could have failed alike', () => {
  const { summary, steps } = replayed([tick(1), tick(3)]).explanation
  expect(summary).toContain('node 3 is second')
  expect(steps.at(-1)?.marks).toContainEqual({ lane: 3, kind: 'violation' })
})

test('a boolean field of a message has its value', () => {
  const { steps } = replayed([tick(1), say, tick(2)]).explanation
  expect(steps[1]?.event).toBe('node 0 receives say from node 1: value true')
})

test('a message that reaches a node which is down is lost, and not received', () => {
  const crash: Step = { kind: 'crash', node: 0, survivors: 0 }
  const { explanation, diagram, replay } = replayed([tick(1), crash, say, tick(2)])
  expect(explanation.steps[2]).toMatchObject({
    event: 'say from node 1 to node 0 is lost because node 0 is down: value true',
    arrows: [{ fate: 'lost' }],
  })
  expect(diagram.arrows[0]).toMatchObject({ fate: 'lost', isReceiverDown: true })
  expect(replay.steps.map(describeReplayedStep)[2]).toMatch(/^node 0 is down, so a message is lost/)
})

describe('the fields that nodes draw as they start', () => {
  test('are shown for a counterexample, in text and in HTML', () => {
    const { explanation } = replayed([tick(1), tick(2)], { nodes: 3, startChoices: [0, 1, 0] })
    const drawn = ['node 0: coin true', 'node 1: coin false', 'node 2: coin true']
    expect(explanation.drawnStates).toEqual(drawn)
    expect(explanationLines(explanation, { columns: 80 })).toContain('  node 1: coin false')
    expect(explanationHtml(explanation)).toContain('node 1: coin false')
  })

  test('are shown for a simulation', () => {
    const scenario = { protocol: 'tossers', nodes: 5, for: '1s' }
    const { world: simulator } = new Experiment(planOf(scenario)).complete()
    const coins = [...simulator.correct()].map(
      ([id, node]) => `node ${id}: coin ${(node as unknown as Tosser).coin}`,
    )
    expect(explained(scenario).drawnStates).toEqual(coins)
  })
})

describe('in a stall', () => {
  /** Node 0 sends in its first `sends` timeouts, and has `timeouts` in all. */
  function stall(sends: number, timeouts: number): Explanation {
    class Sender extends machine(schema) {
      start(): void {
        if (this.host.self === 0) this.host.setTimer('tick', 1_000_000)
      }

      timeout(): void {
        this.ticks += 1
        if (this.ticks <= sends) this.host.send(1, { kind: 'say', value: true })
        if (this.ticks < timeouts) this.start()
      }

      receive(): void {}
      propose(): void {}
      apply(): void {}
    }
    const { name } = defineProtocol({
      name: `sender-${sends}-${timeouts}`,
      family: 'crash',
      shape: 'none',
      node: Sender,
      goals: [{ property: 'unreachable', eventually: () => false }],
    })
    return explained({ protocol: name, nodes: 2, for: '70s' })
  }

  test('a node that sends until the end keeps sending', () => {
    expect(stall(1_000, 1_000).waits).toContain('node 0 keeps sending say to node 1')
  })

  test.each([
    ['has no timer left', 10, 10],
    ['has a timer that no longer sends', 50, 1_000],
  ])('a node that %s does not keep sending', (_, sends, timeouts) => {
    expect(stall(sends, timeouts).waits.join()).not.toContain('node 0 keeps sending')
  })
})

test("the faults include a synchronous network's delays, and clocks that only a setting lets drift", () => {
  const protocol = floodSet('explained-timing', { maxFaulty: 0, bounds: 0.4 })
  const plan = planOf({ protocol, synchrony: 'sync:slow', inexactClocks: true })
  const { faults = [] } = explainRun(new Experiment(plan).complete()) ?? {}
  expect(faults.map(({ text }) => text)).toEqual([
    expect.stringMatching(/^every message takes Δ, which is \d/),
    expect.stringContaining('set inexactClocks: false'),
  ])
})

describe('the drawing of a counterexample', () => {
  const drawn = (ascii: boolean) => {
    const { explanation } = replayed([tick(0), { kind: 'crash', node: 3, survivors: 0 }, tick(1)])
    return { explanation, text: explanationLines(explanation, { columns: 400, ascii }).join('\n') }
  }
  const keyOf = (text: string) =>
    (/Key: (.*)/.exec(text)?.[1] ?? '').split('   ').map((entry) => entry.split(' ')[0])

  test('marks the violating step and the other step of the evidence', () => {
    const { explanation, text } = drawn(false)
    expect(text.match(/^ {2}[×» ] \d /gm)?.slice(-3)).toEqual(['  » 1 ', '    2 ', '  × 3 '])
    expect(explanationHtml(explanation)).toMatch(
      /violatingStep" data-step="3".*<li>× the property/s,
    )
  })

  test('has a key with exactly its symbols', () => {
    expect(keyOf(drawn(false).text)).toEqual(['×', '»', '●', '◇', '╳', '┊', '⊠', '⇒'])
    expect(keyOf(drawn(true).text)).toEqual(['x', '~', '*', 'T', 'X', ':', '!', '=>'])
  })

  test('says that a message has not arrived only if one is left', () => {
    const faultsOf = (steps: Step[]) => noFaultsText(replayed(steps).explanation)
    expect(faultsOf([tick(1), tick(0)])).toContain('or not before the run ends')
    expect(faultsOf([tick(1), say, tick(0)])).toBe('none')
  })
})

test('the final states include all nodes that restart together with the last step', () => {
  const explanation = explained({
    protocol: 'raft+vote-not-persisted',
    nodes: 3,
    workload: 'none',
    for: '2s',
    faults: ['crash:all@elected+100ms'],
  })
  expect(explanation.steps.at(-1)?.event).toMatch(/restart/)
  expect(explanation.finalStates.join('\n')).toMatch(/^(?!.*down).*votedFor/s)
})

test('a message gets the blamed node, unless it has that node’s number', () => {
  const states = { fields: new Map(), texts: [], blamed: [{ id: 1, name: 'node 1' }] }
  expect(withBlamed('it accepted ballot 17', states)).toBe('on node 1, it accepted ballot 17')
  expect(withBlamed('replica 1 accepted', states)).toBe('replica 1 accepted')
})
