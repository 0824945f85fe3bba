import { Experiment, planOf, type Scenario } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { type RecordedMessage, Recorder, type Recording, SeekableRecording } from './index.ts'

/** Two leaders, one majority: the leader of term 1 is cut off, and the others elect another. */
const cutOff: Scenario = {
  protocol: 'raft',
  nodes: 5,
  network: 'wan',
  seed: 39,
  clients: 2,
  reads: 0,
  thinkTime: '250ms',
  for: '7s',
  faults: ['partition:0,1|2,3,4@2.2s+3s'],
}

function recordingOf(scenario: Scenario): Recording {
  const recorder = new Recorder(planOf(scenario))
  while (!recorder.advance(100));
  return recorder.takeWindow()
}

const recording = recordingOf(cutOff)
const stepAt = (index: number | undefined) => recording.steps[index ?? -1]

test.each([
  cutOff,
  { ...cutOff, faults: [], chaos: true, membershipChanges: true, seed: 3 },
  { protocol: 'pbft', byzantine: ['0=twins'], network: 'wan', for: '2s' },
  { protocol: 'nakamoto', nodes: 10, until: 3 },
  { protocol: 'ben-or', seed: 3 },
] satisfies Scenario[])('recording does not change a run: $protocol', (scenario) => {
  const { world: simulator } = new Experiment(planOf(scenario)).complete()
  expect(recordingOf(scenario).traceHash).toBe(simulator.trace.hash)
})

test('the causes of an election are its votes', () => {
  const elected = recording.marks.find(({ text }) => text === 'Node 4 leads term 2')
  const step = stepAt(elected?.step)
  expect(step?.changes).toContainEqual({ field: 'votes', before: '3 4', after: '2 3 4' })
  expect(step?.causes.map((index) => stepAt(index)?.title)).toEqual([
    'Node 2 receives from node 4: asks for a vote in term 2',
    'Node 4 receives from node 3: votes for it in term 2',
    'Node 4 syncs its writes to disk',
  ])
})

test('a message is recorded with its delivery, or with the reason why it was lost', () => {
  for (const { received, node, atMicros } of recording.steps) {
    if (received === undefined) continue
    expect(recording.messages[received]).toMatchObject({ to: node, arrivesMicros: atMicros })
  }
  const crossing = recording.messages.filter(
    ({ from, to, sentMicros }) =>
      from < 2 !== to < 2 && sentMicros > 2_200_000 && sentMicros < 5.2e6,
  )
  expect(new Set(crossing.map(({ lost }) => lost))).toEqual(new Set(['cut']))
})

test('a node that is down receives nothing, and has no summary', () => {
  const { messages, nodeStates } = recordingOf({
    ...cutOff,
    for: '3s',
    faults: ['crash:1@2s'],
  })
  expect(nodeStates[1]?.at(-1)).toMatchObject({
    atMicros: 2_000_000,
    condition: 'down',
    summary: undefined,
  })
  const later = messages.filter(({ to, arrivesMicros }) => to === 1 && arrivesMicros > 2_000_000)
  expect(later.length).toBeGreaterThan(0)
  expect(later.every(({ lost }) => lost === 'down')).toBe(true)
})

test('a message that is dropped, delivered, delayed or duplicated is recorded accordingly', () => {
  const crossing = ({ from, to, sentMicros }: RecordedMessage) =>
    from === 1 && to === 4 && sentMicros < 2_000_000
  const [first, second, third, fourth] = recording.messages.filter(crossing)
  const at = (message: RecordedMessage | undefined) =>
    `${message?.name}@${(message?.sentMicros ?? 0) + 100}us`
  const { messages } = recordingOf({
    ...cutOff,
    for: '3s',
    interventions: [
      `drop:${at(first)}`,
      `deliver:${at(second)}`,
      `hold:${at(third)}+1s`,
      `repeat:${at(fourth)}+50ms`,
    ],
  })
  const named = (message: RecordedMessage | undefined) =>
    messages.filter(({ name }) => name === message?.name)
  expect(named(first)).toMatchObject([{ lost: 'loss' }])
  expect(named(second)).toMatchObject([{ arrivesMicros: (second?.sentMicros ?? 0) + 100 }])
  expect(named(third)).toMatchObject([{ arrivesMicros: (third?.arrivesMicros ?? 0) + 1_000_000 }])
  expect(named(fourth)).toHaveLength(2)
})

test('a node that turns Byzantine is recorded as such from then on, with its twin', () => {
  const { nodeStates, captions } = recordingOf({
    ...cutOff,
    faults: [],
    for: '3s',
    byzantine: ['3=twins@2s'],
    allowExcessFaults: true,
  })
  const first = nodeStates[3]?.find(({ byzantineStrategy }) => byzantineStrategy !== undefined)
  expect(first).toMatchObject({
    atMicros: 2_000_000,
    byzantineStrategy: 'twins:500ms',
    twin: { period: { number: 1 } },
  })
  expect(captions.find(({ reason }) => reason.includes('does not follow'))?.atMicros).toBe(
    2_000_000,
  )
})

test('replaying the recorded log changes reproduces the logs', () => {
  const recorder = new Recorder(planOf(cutOff))
  while (!recorder.advance(100));
  const { presentation } = recorder.experiment.plan.protocol
  const nodes = recorder.experiment.world.alive()
  recorder.takeWindow().logs.forEach((changes, id) => {
    const texts: string[] = []
    for (const { keep, added } of changes)
      texts.splice(keep, texts.length, ...added.map(({ text }) => text))
    const log = presentation?.log?.(nodes.get(id) as never)
    const expected = Array.from({ length: log?.lastIndex ?? 0 }, (_, i) => log?.cell(i + 1).text)
    expect(texts).toEqual(expected)
    expect(changes.at(-1)?.committedIndex).toBe(log?.committedIndex)
  })
})

test('a long run is recorded in consecutive windows', () => {
  const scenario: Scenario = { ...cutOff, for: '20s', faults: [] }
  const recorder = new Recorder(planOf(scenario), { eventsInWindow: 600 })
  const recordings: Recording[] = []
  do {
    while (!recorder.advance(500));
    recordings.push(recorder.takeWindow())
  } while (!recordings.at(-1)?.isOver)
  expect(recordings.length).toBeGreaterThan(2)
  recordings.slice(1).forEach((recording, i) => {
    expect(recording.fromMicros).toBe(recordings[i]?.toMicros)
    expect(recording.nodeStates[1]?.[0]).toMatchObject({
      atMicros: recording.fromMicros,
      condition: 'up',
    })
  })
  const events = recordings.flatMap(({ steps }) => steps.map(({ event }) => event))
  expect(events).toEqual([...new Set(events)].toSorted((a, b) => a - b))
  expect(recordings.at(-1)?.traceHash).toBe(
    new Experiment(planOf(scenario)).complete().world.trace.hash,
  )
})

test('any window of a long run can be requested, in any order', () => {
  const run = new SeekableRecording(planOf({ ...cutOff, for: '20s', faults: [] }), {
    eventsInWindow: 500,
  })
  const windowAt = (seconds: number) => {
    let recording: Recording | undefined
    while (!recording) recording = run.advance(seconds * 1_000_000, 300)
    return recording
  }
  const first = windowAt(0)
  const third = windowAt(12)
  expect(third.fromMicros).toBeGreaterThan(first.toMicros)
  expect(third.fromMicros).toBeLessThanOrEqual(12_000_000)
  expect(third.toMicros).toBeGreaterThan(12_000_000)
  expect(windowAt(1)).toEqual(first)
  expect(windowAt(99).isOver).toBe(true)
  expect(windowAt(99).isOver).toBe(true)
  expect(windowAt(12)).toEqual(third)
})

test('a window is the same whether the recorder skipped to it or recorded everything before it', () => {
  const plan = planOf({ ...cutOff, for: '20s', faults: ['crash:1@3s+2s', 'isolate:0@4s'] })
  const options = { eventsInWindow: 300 }
  const run = new SeekableRecording(plan, options)
  let skipped: Recording | undefined
  while (!skipped) skipped = run.advance(18_000_000, 50)
  const recorder = new Recorder(plan, options)
  let recorded: Recording
  do {
    recorder.advance(Number.POSITIVE_INFINITY)
    recorded = recorder.takeWindow()
  } while (recorded.toMicros <= 18_000_000)
  expect(skipped).toEqual(recorded)
})

test('with many nodes, the caption is up to date at a mark', () => {
  const recorder = new Recorder(planOf({ protocol: 'snowball', nodes: 40, network: 'wan' }))
  recorder.advance(50)
  const { marks, captions } = recorder.takeWindow()
  expect(marks.at(-1)?.kind).toBe('client')
  expect(captions.at(-1)?.title).not.toBe('No node has a colour yet.')
})
