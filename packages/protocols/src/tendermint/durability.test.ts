import { describe, expect, test } from 'vitest'
import { HeightAgreement } from './checks/height-agreement.ts'
import { ScriptedValidators } from './testing/scripted-validators.ts'

// Validator 3 runs the protocol, and its disk syncs only when the script tells it to. The script plays the
// others.

const real = 3

/** Validator 3 has seen a proposal, and the votes of two others for it: with its own they are 2f+1. */
function aboutToDecide() {
  const agreement = new HeightAgreement()
  const world = new ScriptedValidators({ disks: 'slow', checkers: [agreement] })
  world.sync(real)
  const block = world.block('v', real)
  world.receive(real, 0, world.proposal(block, 0))
  world.votes(real, 'prevote', [0, 1], 0, block)
  return { agreement, world, block }
}

describe('a validator’s own vote', () => {
  test('locks nothing before it is on disk', () => {
    const { world } = aboutToDecide()
    expect(world.node(real).lockedRound).toBe(-1)
    world.sync(real)
    expect(world.node(real).lockedRound).toBe(0)
  })

  test('decides nothing before it is on disk, and no client gets a reply', () => {
    const { world, block } = aboutToDecide()
    world.sync(real)
    world.votes(real, 'precommit', [0, 1], 0, block)
    expect([world.node(real).height, world.outputs, world.replies]).toEqual([0, [], []])
    world.sync(real)
    expect(world.node(real).height).toBe(1)
    expect(world.outputs.length).toBe(1)
    expect(world.replies.length).toBe(1)
  })

  test('is harmless if lost in a crash: another block may be decided', () => {
    const { agreement, world, block } = aboutToDecide()
    world.sync(real)
    world.votes(real, 'precommit', [0, 1], 0, block)
    // Its lock and its precommit are lost. Validator 0 is Byzantine, and only 1 is locked: 0, 2 and 3 decide w.
    world.crash(real, 1)
    world.start(real)
    const other = world.block('w', real, 2)
    world.startRound(real, 1)
    world.receive(real, 1, world.proposal(other, 1))
    world.votes(real, 'prevote', [0, 2], 1, other)
    world.sync(real)
    world.votes(real, 'precommit', [0, 2], 1, other)
    world.sync(real)
    expect(world.journal(real)).toBe('w')
    expect(agreement.violation).toBeUndefined()
  })

  test('counts once it is on disk, even after its round, but not at a later height', () => {
    const { world, block } = aboutToDecide()
    world.votes(real, 'precommit', [0, 1, 2], 1)
    expect(world.node(real).round).toBe(1)
    world.sync(real)
    expect(world.node(real).roundAt(0).prevotes.power).toBe(3)
    world.votes(real, 'precommit', [0, 1, 2], 0, block)
    expect(world.node(real).height).toBe(1)
    world.sync(real)
    expect(world.node(real).rounds.size).toBe(0)
  })
})
