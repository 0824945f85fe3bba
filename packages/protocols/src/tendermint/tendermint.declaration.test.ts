import { parameterValues } from '@quorate/protocol-api'
import { expect, test } from 'vitest'
import { tendermint } from './tendermint.declaration.ts'
import { tendermintParameters } from './tendermint.parameters.ts'
import { ScriptedValidators } from './testing/scripted-validators.ts'

test('an idle validator sends its status no more often than a stalled one', () => {
  const given = parameterValues(tendermintParameters, { statusMs: 500, idleStatusMs: 499 })
  expect(() => tendermint.checkParameters?.(given, 4, false)).toThrow(
    'idleStatusMs is 499: it must be at least statusMs, 500 ms',
  )
  const defaults = parameterValues(tendermintParameters)
  expect(() => tendermint.checkParameters?.(defaults, 4, false)).not.toThrow()
})

test('timeouts follow the network’s bound, and stay consistent with the user’s settings', () => {
  const times = (boundMs: number, given = {}) =>
    tendermint.defaultParameters?.(4, boundMs * 1_000, given)
  expect(times(1)).toMatchObject({ timeoutProposeMs: 42, timeoutDeltaMs: 42, statusMs: 83 })
  expect(times(600)).toMatchObject({ timeoutProposeMs: 641, timeoutPrevoteMs: 341, statusMs: 382 })
  expect(times(600, { idleStatusMs: 50 })?.statusMs).toBe(50)
})

test('a client accepts matching replies from more than a third of the validators', () => {
  expect([4, 5, 6, 7].map((nodes) => tendermint.clients?.matchingReplies(nodes))).toEqual([
    2, 2, 2, 3,
  ])
  expect(tendermint.clients).toMatchObject({ asks: 'all', signs: true })
})

test('the proposer of the current round has that role, the others are validators', () => {
  const world = new ScriptedValidators()
  const roles = () => world.nodes.map((id) => tendermint.roleOf(world.node(id)))
  expect(roles()).toEqual(['proposer', 'validator', 'validator', 'validator'])
  for (const id of world.nodes) world.startRound(id, 1)
  expect(roles()).toEqual(['validator', 'proposer', 'validator', 'validator'])
})

test('reads are ordered like writes', () => {
  const body = Uint8Array.of(1)
  const signature = Uint8Array.of(2)
  const { write, read } = tendermint.requests
  expect(read?.(body, true, signature)).toEqual(write?.(body, signature))
})
