import { among } from '@quorate/simulator/simulation/scripted/scripted-nodes'
import { describe, expect, test } from 'vitest'
import { ScriptedCluster } from './testing/scripted-cluster.ts'

function cluster(): ScriptedCluster {
  const made = new ScriptedCluster({ nodes: 3 })
  made.elect(0)
  return made
}

function transfer(on: ScriptedCluster, to: number | undefined): void {
  on.propose(0, { kind: 'transfer', to }, { client: 5, sequence: 1 })
}

describe('leadership transfer (§3.10)', () => {
  test('the target takes over at once, despite leader stickiness', () => {
    const on = cluster()
    on.heartbeat(0)
    transfer(on, 2)
    on.deliverAll()
    expect(on.leader).toBe(2)
    expect(on.answer(5, 1)).toBe('')
  })

  test('the target first gets the whole log', () => {
    const on = cluster()
    on.write(0, 'a', 1, 1)
    on.drop()
    transfer(on, 2)
    expect(on.inFlight).toEqual([])
    on.heartbeat(0)
    expect(on.leader).toBe(2)
    on.heartbeat(2)
    expect(on.journal(0)).toBe('a')
  })

  test('without a target, the most up-to-date voter takes over', () => {
    const on = cluster()
    on.write(0, 'a', 1, 1)
    on.deliverAll(among([0, 2]))
    on.drop()
    transfer(on, undefined)
    on.deliverAll()
    expect(on.leader).toBe(2)
  })

  test('the leader accepts no requests during the transfer', () => {
    const on = cluster()
    transfer(on, 2)
    on.write(0, 'a', 1, 1)
    expect(on.answer(1, 1)).toBe('transferring leadership')
  })

  test('the transfer times out, and is refused if TimeoutNow was never sent', () => {
    const on = cluster()
    on.write(0, 'a', 1, 1)
    on.drop()
    transfer(on, 2)
    on.timeout(0, 'transfer')
    expect(on.answer(5, 1)).toBe('transfer aborted')
    on.write(0, 'b', 2, 1)
    on.heartbeat(0)
    expect(on.answer(2, 1)).toBe('2')
  })

  test('after TimeoutNow an abort sends no reply, because the transfer may still succeed', () => {
    const on = cluster()
    transfer(on, 2)
    const late = on.drop()
    on.timeout(0, 'transfer')
    expect(on.answer(5, 1)).toBeUndefined()
    for (const sent of late) on.hand(sent)
    on.deliverAll()
    expect(on.leader).toBe(2)
  })

  test('a non-voter cannot take over', () => {
    const on = new ScriptedCluster({ nodes: 3, parameters: { initialVoters: 2 } })
    on.elect(0, [0, 1])
    transfer(on, 2)
    expect(on.answer(5, 1)).toBe('not a voter')
  })
})
