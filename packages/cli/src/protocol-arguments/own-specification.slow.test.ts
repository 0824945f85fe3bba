import type { CheckWorld, Protocol } from 'quorate'
import { check, run } from 'quorate/engines'
import { describe, expect, test } from 'vitest'
import {
  type CounterBug,
  type CounterSpecification,
  delayMicros,
  specifiedCounter,
} from './testing/specified-counter.ts'

/** One kind of property, and what makes it hold, fail and stay idle. */
interface Row {
  readonly kind: string
  readonly property: string
  readonly specification: CounterSpecification
  /** Default: the counter without a bug. */
  readonly correct?: CounterBug
  readonly broken: CounterBug
  /** Absent for a goal without `whenever`, which every state exercises. */
  readonly idle?: {
    readonly bug?: CounterBug
    readonly specification?: CounterSpecification
    readonly unexercised: string
  }
}

const model: NonNullable<CounterSpecification['model']> = {
  initial: 0,
  step: (count, { kind }) => (kind === 'read' ? [count, count] : [count + 1, count + 1]),
}

const incrementsCount = {
  property: 'an increment counts',
  replied: (_: unknown, { command, result }: { command: { kind: string }; result: number }) =>
    command.kind === 'increment' && result === 0 ? 'an increment returned 0' : undefined,
}

const rows: readonly Row[] = [
  {
    kind: 'commands from the schema',
    property: 'assertion',
    specification: { model },
    broken: 'reads throw',
    idle: {
      specification: { commands: [{ kind: 'increment' }] },
      unexercised: "the command 'read'",
    },
  },
  {
    kind: 'a command that follows a reply',
    property: 'assertion',
    specification: {
      model,
      commands: [{ kind: 'increment' }],
      nextCommand: ({ command, result }) =>
        command.kind === 'increment' && result !== undefined ? { kind: 'read' } : undefined,
    },
    broken: 'reads throw',
    idle: { specification: { nextCommand: () => undefined }, unexercised: "the command 'read'" },
  },
  {
    kind: 'a model',
    property: 'linearizability',
    specification: { model },
    broken: 'counts twice',
    idle: {
      bug: 'refuses all',
      // Otherwise the refusals would violate progress.
      specification: {
        goals: [{ property: 'none', replaces: 'progress', eventually: () => true }],
      },
      unexercised: 'the model',
    },
  },
  {
    kind: 'a monitor',
    property: 'announcements grow',
    specification: {
      monitors: [
        {
          property: 'announcements grow',
          initial: { last: 0 },
          output(state, { output }) {
            const count = output.kind === 'custom' ? Number(output.value) : 0
            if (count <= state.last) return `${count} is announced after ${state.last}`
            state.last = count
            return undefined
          },
        },
      ],
    },
    broken: 'announces zero',
    idle: { bug: 'never announces', unexercised: "the monitor 'announcements grow'" },
  },
  {
    kind: 'a monitor that uses the time',
    property: 'announcements wait',
    specification: {
      monitors: [
        {
          property: 'announcements wait',
          initial: { dueMicros: undefined },
          requested(state, { node, command, nowMicros }) {
            if (node === 0 && command.kind === 'increment')
              state.dueMicros ??= nowMicros + 0.8 * delayMicros
          },
          output(state, { nowMicros }) {
            const isEarly = nowMicros < state.dueMicros
            state.dueMicros = undefined
            return isEarly ? 'the announcement is early' : undefined
          },
        },
      ],
    },
    broken: 'announces early',
    idle: { bug: 'never announces', unexercised: "the monitor 'announcements wait'" },
  },
  {
    kind: 'a goal',
    property: 'all are greeted',
    specification: {
      goals: [
        {
          property: 'all are greeted',
          eventually: ({ nodes }) => [...nodes.values()].every((node) => node.isGreeted),
        },
      ],
    },
    broken: 'never greets',
  },
  {
    kind: 'a goal with whenever',
    property: 'a count spreads',
    specification: {
      goals: [
        {
          property: 'a count spreads',
          whenever: ({ nodes }) => [...nodes.values()].some(({ count }) => count > 0),
          eventually: ({ nodes }) => [...nodes.values()].every(({ count }) => count > 0),
        },
      ],
    },
    broken: 'never announces',
    idle: { bug: 'refuses all', unexercised: "the goal 'a count spreads'" },
  },
  {
    kind: 'a goal with a state',
    property: 'results spread',
    specification: {
      goals: [
        {
          property: 'results spread',
          initial: { highest: 0 },
          replied(state, { result }) {
            state.highest = Math.max(state.highest, result)
          },
          whenever: ({ state }) => state.highest > 0,
          eventually: ({ nodes, state }) =>
            [...nodes.values()].every(({ count }) => count >= state.highest),
        },
      ],
    },
    broken: 'never announces',
    idle: { bug: 'returns zero', unexercised: "the goal 'results spread'" },
  },
  {
    kind: 'a monitor that replaces a standard property',
    property: incrementsCount.property,
    specification: { model, monitors: [{ ...incrementsCount, replaces: 'linearizability' }] },
    // This variant holds only because linearizability is not checked.
    correct: 'counts twice',
    broken: 'returns zero',
    idle: { bug: 'refuses all', unexercised: "the monitor 'an increment counts'" },
  },
]

const world: CheckWorld = {
  name: 'small',
  nodes: 2,
  clients: [{ requests: 2, node: 0 }],
  clock: 'global',
  bounds: { timeouts: 2 },
}

const search = (protocol: Protocol, more: Parameters<typeof check>[1]) =>
  check(protocol, { world, threads: 1, liveness: protocol.goals !== undefined, ...more })

const engines = [
  {
    engine: 'the simulator',
    verdictIfCorrect: 'held',
    reportOf: (protocol: Protocol) =>
      run({ protocol, nodes: 2, network: 'lan', for: '3s', thinkTime: '100ms' }, { shrink: false }),
  },
  {
    engine: 'the model checker',
    verdictIfCorrect: 'held',
    reportOf: (protocol: Protocol) => search(protocol, { steps: 0 }),
  },
  {
    engine: 'the deep search',
    // It proves nothing.
    verdictIfCorrect: 'inconclusive',
    reportOf: (protocol: Protocol) => search(protocol, { search: 'deep', steps: 5_000 }),
  },
]

describe.for(engines)('$engine', ({ reportOf, verdictIfCorrect }) => {
  describe.for(rows)('with $kind', ({ property, specification, correct, broken, idle }) => {
    test('exercises everything in a correct variant, and finds nothing', async () => {
      const report = await reportOf(specifiedCounter(specification, correct ?? 'none'))
      expect(report.verdict, report.because).toBe(verdictIfCorrect)
      expect(report.unexercised).toBeUndefined()
      const name = property === 'assertion' ? 'linearizability' : property
      expect(report.properties.find((one) => one.name === name)?.examined?.count).toBeGreaterThan(0)
    })

    test('names the property that a broken variant violates', async () => {
      expect(await reportOf(specifiedCounter(specification, broken))).toMatchObject({
        verdict: 'violated',
        because: expect.stringContaining(`${property}: `),
      })
    })

    if (!idle) return
    test('says what an idle variant did not exercise', async () => {
      const changed = { ...specification, ...idle.specification }
      const report = await reportOf(specifiedCounter(changed, idle.bug ?? 'none'))
      expect(report.verdict, report.because).not.toBe('violated')
      expect(report.unexercised).toContain(idle.unexercised)
    })
  })
})
