import { longUnless } from '@quorate/primitives/testing/long-tier'
import { StateMachineSafety } from '@quorate/properties/state-machine-safety'
import { among } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import { pbftCheckers } from './checks/pbft.invariants.ts'
import { pbftMutants } from './checks/pbft.mutants.ts'
import type { PbftMessage } from './pbft.messages.ts'
import type { Pbft } from './pbft.ts'
import { ofKind, ScriptedReplicas } from './testing/scripted-replicas.ts'

/** Slow disks: each delivered message syncs one replica's disk, in turn. */
function lagging(node?: typeof Pbft): ScriptedReplicas {
  return new ScriptedReplicas({
    ...(node && { node }),
    autoSync: false,
    parameters: { checkpointInterval: 2, logWindow: 4, statePartBytes: 16, maxBatch: 1 },
    checkers: [
      ...pbftCheckers({ nodes: [0, 1, 2, 3], parameters: {}, byzantine: new Set() }),
      new StateMachineSafety(),
    ],
  })
}

/** Takes up to this many steps, and returns the kinds of message that arrived. */
function steps(replicas: ScriptedReplicas, count: number): PbftMessage['kind'][] {
  const arrived: PbftMessage['kind'][] = []
  for (let step = 0; step < count; step += 1) {
    replicas.sync(step % replicas.nodes.length)
    const sent = replicas.deliver()
    if (sent !== undefined) arrived.push(sent.message.kind)
  }
  return arrived
}

function settle(replicas: ScriptedReplicas, within = replicas.nodes): void {
  for (let before = -1; before !== replicas.outputs.length; ) {
    before = replicas.outputs.length
    for (const id of within) replicas.sync(id)
    replicas.deliverAll(among(within))
    for (const id of within) replicas.sync(id)
    replicas.deliverAll(among(within))
  }
}

const requests = (replicas: ScriptedReplicas, sequence: number) => {
  for (const client of [1, 2, 3]) replicas.askAll(`${client}.${sequence}`, client, sequence)
}

/** The scripts that the power cuts interrupt. */
const scripts: { readonly [what: string]: (replicas: ScriptedReplicas) => void } = {
  'the normal case': (replicas) => requests(replicas, 1),
  'a view change': (replicas) => {
    requests(replicas, 1)
    for (let round = 0; round < 2; round += 1) {
      for (const id of replicas.nodes) replicas.sync(id)
      replicas.deliverAll(ofKind('prePrepare', 'prepare'))
    }
    for (const id of replicas.nodes) replicas.sync(id)
    // Only replica 1 receives the commits and executes the batch.
    replicas.deliverAll(({ to, message }) => to === 1 && message.kind === 'commit')
    replicas.drop()
    for (const id of [1, 2, 3]) {
      if (replicas.host(id).timers.has('viewChange')) replicas.timeout(id, 'viewChange')
    }
  },
  'state transfer': (replicas) => {
    for (let sequence = 1; sequence <= 3; sequence += 1) {
      for (const id of [0, 1, 2]) replicas.ask(id, `1.${sequence}`, 1, sequence)
      settle(replicas, [0, 1, 2])
      replicas.drop()
    }
    replicas.fireStatus(3)
  },
}

/** Whether the restarted replicas leave their view at once, or the primary first gets more requests. */
type After = 'the view is left' | 'the view goes on'

/** All replicas crash and restart, and their first messages are lost. */
function kill(replicas: ScriptedReplicas, powerCut: number, after: After): void {
  for (const id of replicas.nodes) replicas.crash(id)
  replicas.drop()
  for (const id of replicas.nodes) replicas.restart(id)
  replicas.drop()
  if (after === 'the view goes on') {
    replicas.askAll(`4.${powerCut}`, 4, powerCut)
    return
  }
  for (const id of [1, 2, 3]) replicas.ask(id, `4.${powerCut}`, 4, powerCut)
  for (const id of [1, 2, 3]) {
    if (replicas.host(id).timers.has('viewChange')) replicas.timeout(id, 'viewChange')
  }
}

/** All replicas crash `before` steps into the script, and again some steps after their restart. */
function cut(replicas: ScriptedReplicas, what: string, before: number, after: After) {
  scripts[what]?.(replicas)
  const cutIn: (string | undefined)[] = []
  const executed: string[][] = []
  for (const powerCut of [1, 2]) {
    cutIn.push(steps(replicas, powerCut === 1 ? before : (before * 7) % 31).at(-1))
    for (const id of replicas.nodes) executed.push(replicas.ran(id))
    kill(replicas, powerCut, after)
  }
  replicas.letTimePass(3_000)
  replicas.askAll('last', 9, 1)
  replicas.letTimePass(60_000)
  return { cutIn, executed }
}

/** Enumerates every power cut, up to `longest` steps into the script. */
function* cuts(what: string, longest: number, node?: typeof Pbft) {
  for (const after of ['the view is left', 'the view goes on'] as const) {
    for (let before = 0; before <= longest; before += 1) {
      const replicas = lagging(node)
      yield { replicas, fall: () => cut(replicas, what, before, after) }
    }
  }
}

describe('a simultaneous crash of all replicas, at any step, loses nothing that was executed:', () => {
  test.each([
    ['the normal case', 80, ['prePrepare', 'prepare', 'commit', 'checkpoint']],
    ['a view change', 80, ['viewChange', 'newView', 'prepare', 'commit']],
    ['state transfer', 40, ['status', 'stable', 'fetchState', 'stateParts', 'statePart']],
  ] as const)('in %s', (what, longest, phases) => {
    const seen = new Set<string | undefined>()
    for (const { replicas, fall } of cuts(what, longest)) {
      const { cutIn, executed } = fall()
      for (const kind of cutIn) seen.add(kind)
      expect(replicas.violation).toBeUndefined()
      const final = replicas.ran(0)
      expect(final).toContain('last')
      for (const id of replicas.nodes) expect(replicas.ran(id)).toEqual(final)
      for (const earlier of executed) expect(final.slice(0, earlier.length)).toEqual(earlier)
    }
    for (const phase of phases) expect(seen).toContain(phase)
  })

  for (const [name, what] of [
    ['acceptance-not-persisted', 'the normal case'],
    ['prepared-not-persisted', 'a view change'],
  ] as const)
    test(
      `data loss is detected with ${name} in ${what}`,
      longUnless(name === 'prepared-not-persisted'),
      () => {
        const mutant = pbftMutants.find((known) => known.name === name)
        let broken = false
        for (const { replicas, fall } of cuts(what, 80, mutant?.node as unknown as typeof Pbft)) {
          fall()
          broken = replicas.violation !== undefined
          if (broken) break
        }
        expect(broken).toBe(true)
      },
    )
})
