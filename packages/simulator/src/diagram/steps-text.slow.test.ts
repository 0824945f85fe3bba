import { type Counterexample, replayCounterexample, type Step } from '@quorate/model-checker'
import { diagramOfCounterexample } from '@quorate/model-checker/diagram/counterexample-diagram'
import { memoized } from '@quorate/primitives/testing/memoized'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { ChoosesAgain } from '@quorate/protocols/define-protocol/testing/first-come'
import { DiagramBuilder } from '@quorate/reports/diagram/diagram-builder'
import type { MessageDiagram } from '@quorate/reports/diagram/message-diagram'
import { textDiagram } from '@quorate/reports/diagram/text-diagram'
import { describe, expect, test } from 'vitest'
import { Experiment, planOf, type Scenario } from '../experiments/index.ts'
import { diagramOfRun } from './run-diagram.ts'

function diagramOf(scenario: Scenario): MessageDiagram {
  return diagramOfRun(new Experiment(planOf(scenario)).complete())
}

function abridged(diagram: MessageDiagram, maxLines = 80): string[] {
  return textDiagram(diagram, { columns: 120, maxLines })
}

/** The words of a diagram, without its lanes and line breaks. */
function prose(lines: readonly string[]): string {
  return lines.join(' ').replace(/[│┊]/g, '').replace(/ +/g, ' ')
}

const election = [
  'timeout:0:election@838ms',
  'deliver:0>1:requestPreVote@838ms+1ms',
  'deliver:1>0:requestPreVoteReply@839ms+1ms',
  'deliver:0>1:requestVote@840ms+1ms',
  'deliver:1>0:requestVoteReply@841ms+1ms',
]

describe('a run in which a node forgets its vote', () => {
  const diagram = diagramOf({
    protocol: 'raft+vote-not-persisted',
    nodes: 2,
    faults: ['crash:1@843ms+1ms'],
    for: '844ms',
    clients: 0,
    parameters: { electionTimeoutMs: 150 },
    disk: 'none',
    steps: election,
  })
  const text = prose(abridged(diagram))

  test('shows the fields that each step changes, and what the restart has lost', () => {
    expect(text).toContain(
      "transfer false ⇒ currentTerm 0 → 1, votedFor none → 0; writes 'vote' to disk",
    )
    expect(text).toContain('restarts ⇒ compared with before the crash: votedFor 0 → none')
  })

  test('folds a routine sync, and names the record of one that has an effect', () => {
    expect(text).toContain('node 0 syncs to disk: vote (term 1, votedFor 0)')
    expect(text).not.toContain('node 1 syncs')
    expect(prose(textDiagram(diagram, { columns: 120 }))).toContain('node 1 syncs to disk')
  })

  test('names a message that is sent but never delivered', () => {
    expect(text).toContain('sends appendEntries to node 1')
  })

  test('ends with the state of each node', () => {
    expect(text).toMatch(
      /At the end: nodes 0, 1: currentTerm 1, .* node 1: votedFor none, log \[\]/,
    )
  })

  test('escapes control characters in values', () => {
    const fields = { 'a\u001b': 'b\u001b' }
    const hostile: MessageDiagram = {
      ...diagram,
      moments: diagram.moments.map((one) => ({
        ...one,
        changes: [{ field: 'a', after: '\u001b' }],
      })),
      finalStates: [{ lane: 0, down: false, fields, unsynced: [] }],
    }
    expect(prose(abridged(hostile))).toContain('a\\u001b b\\u001b')
    expect(prose(abridged(hostile))).not.toContain('\u001b')
  })
})

test('an output stays at its sync, unless that sync completes the previous step', () => {
  const { name: protocol } = defineProtocol({
    name: 'decides-at-sync',
    family: 'crash',
    shape: 'decision',
    node: ChoosesAgain,
  })
  const textOf = (...steps: string[]) =>
    prose(
      abridged(
        diagramOf({
          protocol,
          nodes: 2,
          workload: 'proposals',
          clients: 2,
          disk: '20ms',
          for: '100ms',
          steps,
        }),
      ),
    )
  const first = 'ask:0.1>0:propose a@1ms+1ms'
  expect(textOf(first)).toContain("writes 'chosen' to disk; decides 'a'")
  const overlapping = textOf(first, 'ask:1.1>0:propose b@2ms+1ms')
  expect(overlapping).toContain("syncs to disk: chosen (value 'a') ⇒ decides 'b'")
  expect(overlapping).not.toContain("writes 'chosen' to disk; decides")
})

describe('records that are not on disk', () => {
  const path = (...more: Step[]): string => {
    const command = { kind: 'propose', value: '61' }
    const found: Counterexample = {
      schema: 'quorate.counterexample/2',
      quorate: '',
      protocol: 'paxos',
      world: {
        name: 'a crash',
        nodes: 3,
        disk: 'asynchronous',
        bounds: { crashes: 1 },
        commands: [{ propose: 'a', node: 0 }],
      },
      property: 'agreement',
      message: '',
      nodes: [],
      steps: [{ kind: 'propose', node: 0, place: 0, command }, ...more],
    }
    return prose(abridged(diagramOfCounterexample(found, replayCounterexample(found))))
  }

  test('are named by the crash that loses them in a path', () => {
    expect(path({ kind: 'crash', node: 0, survivors: 0 })).toMatch(
      /crashes, and loses what is not on disk: \[?promise.*ballot 3/,
    )
  })

  test('are named at the end of a path', () => {
    expect(path()).toMatch(/node 0: promised 3.*; not yet on disk: \[?promise/)
  })

  test('are named by the crash that loses them in a run', () => {
    const faults = ['disk-lies:all@0s', 'crash:all@3s']
    const experiment = new Experiment(
      planOf({ protocol: 'raft', for: '3001ms', thinkTime: '50ms', faults }),
    )
    const diagram = diagramOfRun(experiment.complete(), { maxEvents: 20 })
    expect(prose(abridged(diagram))).toMatch(/crashes, and loses what is not on disk: .*append/)
  })
})

test.for([
  ['crash', 'exits with code 1', 'exit with code 1'],
  ['crash', 'is ended by SIGKILL', 'are ended by SIGKILL'],
  ['restart', 'restarts from its append-only file', 'restart from their append-only file'],
] as const)('the %s of two nodes, %j, is one row in the plural', ([kind, words, plural]) => {
  const builder = new DiagramBuilder(
    ['0', '1'].map((label) => ({ name: `node ${label}`, label, role: 'node' })),
  )
  for (const lane of [0, 1]) {
    builder.begin(lane, 1_000)
    builder.mark(lane, kind, words)
  }
  expect(prose(abridged(builder.build('', '')))).toContain(`nodes 0, 1 ${plural}`)
})

describe('a long run', () => {
  test('that stalls shows the fault, the last round and the states in 80 lines', () => {
    const lines = abridged(
      diagramOf({
        protocol: 'raft+next-index-not-lowered',
        nodes: 2,
        seed: 10,
        network: 'wan',
        faults: ['cut:1>0@4792.095ms+2220.874ms'],
        for: '67012.969ms',
        clients: 2,
        disk: 'none',
      }),
    )
    expect(lines.length).toBeLessThanOrEqual(80)
    expect(lines.filter((line) => line.length > 120)).toEqual([])
    expect(prose(lines)).toMatch(
      /cut the link from node 1 to node 0.*receives appendEntriesRejected.*× progress.*At the end.*nextIndex.*timers: .*heartbeat/,
    )
    expect(lines.at(-1)).toMatch(/^Left out: [\d,]+ other steps/)
    const [, client, command] =
      /× progress: .*?; (client \d) .*?request \d+.*? \((\w+ \w+)/.exec(prose(lines)) ?? []
    expect(prose(lines)).toMatch(
      new RegExp(`node \\d receives \\w+ from ${client}[^:]*: body '${command}`),
    )
  })

  const staleReadText = memoized(() =>
    prose(abridged(diagramOf({ protocol: 'raft+read-without-quorum', chaos: true, seed: 7 }))),
  )

  test('with a stale read keeps that read and its reply, under the name that the violation uses', () => {
    const text = staleReadText()
    const [, client, key] =
      /× linearizability: .*?(client \d+) asked at \S+ to get (\w+)/.exec(text) ?? []
    expect(text).toMatch(
      new RegExp(`receives read from ${client}( \\(id \\d+\\))?: body 'get ${key}'`),
    )
    expect(text).toMatch(
      new RegExp(`${client}( \\(id \\d+\\))? gets the reply|replies to ${client}`),
    )
  })

  test('with a stale read names and draws the operation that it contradicts', () => {
    const text = staleReadText()
    const [, client, command] =
      /before that, (client \d+) asked at \S+ to (.*?) and node/.exec(text) ?? []
    expect(text).toMatch(
      new RegExp(`node \\d receives \\w+ from ${client}[^:]*: body '${command}'`),
    )
    expect(text).toMatch(
      new RegExp(`${client}( \\(id \\d+\\))? gets the reply|replies to ${client}`),
    )
  })
})

test('the votes that a node collects share a row', () => {
  const diagram = diagramOf({ protocol: 'paxos', nodes: 5, clients: 1 })
  expect(prose(abridged(diagram, 500))).toMatch(/receives promise from nodes \d, \d/)
})

test('the receipts of one broadcast share a row', () => {
  const diagram = diagramOf({ protocol: 'pbft', nodes: 4, clients: 1, until: 1 })
  const text = prose(abridged(diagram, 500))
  expect(text).toMatch(/nodes \d, \d receive status from node \d/)
  // All nodes start in one moment, but their messages are different broadcasts.
  expect(text).not.toMatch(/receive \w+ from nodes/)
})
