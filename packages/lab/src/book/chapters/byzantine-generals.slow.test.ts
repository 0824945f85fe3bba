import { expect, test } from 'vitest'
import { endOf } from '../testing/moment.ts'
import { played } from '../testing/played.ts'
import { fourGenerals, signedOrders, threeGenerals } from './byzantine-generals.ts'

test('of three generals, lieutenant 1 cannot tell who lies', () => {
  const lieutenantLies = played(threeGenerals, 'switch1')
  const commanderLies = played(threeGenerals, 'be0 switch2')
  for (const { run } of [lieutenantLies.state, commanderLies.state])
    expect([run.countedBy(1), run.decisionOf(1)]).toEqual([['attack', 'retreat'], 'retreat'])
  expect(lieutenantLies.violations).toEqual(['A loyal commander is disobeyed'])
  expect(commanderLies.violations).toEqual([])
})

test('obeying the commander on a tie only moves the failure', () => {
  const violations = (moves: string) =>
    played(threeGenerals, moves, ['tie-to-own-value']).violations
  expect(violations('switch1')).toEqual([])
  expect(violations('be0 switch2')).toEqual(['Loyal lieutenants disagree'])
})

test('of four generals, no traitor can make the others go wrong', () => {
  const switches = (ids: string) => [...ids].map((id) => `switch${id}`).join(' ')
  const asLieutenant = ['1', '2', '12'].map(switches)
  const asCommander = ['1', '2', '3', '12', '13', '23', '123'].map((ids) => `be0 ${switches(ids)}`)
  for (const moves of [...asLieutenant, ...asCommander])
    expect(played(fourGenerals, moves).violations).toEqual([])
  expect(played(fourGenerals, 'be0 switch3').state.run.decisionOf(3)).toBe('attack')
})

test.for([
  [4, 9],
  [7, 156],
  [10, 3_609],
])('%i generals send %i messages', ([nodes, messages]) => {
  expect(endOf(`protocol=byzantine-generals&nodes=${nodes}`).sent('oral')).toHaveLength(
    messages as number,
  )
})

test('with signatures, three generals tolerate either traitor', () => {
  const forged = played(signedOrders, 'switch1').state.run
  expect([forged.defectOf(2, 1), forged.decisionOf(1)]).toEqual(['forged', 'attack'])
  const twoOrders = played(signedOrders, 'be0 switch2').state.run
  expect([1, 2].map((id) => twoOrders.decisionOf(id))).toEqual(['retreat', 'retreat'])
})

test('signatures do not help if the lieutenants’ messages are late', () => {
  const { violations } = played(signedOrders, 'be0 switch2', ['late'])
  expect(violations).toEqual(['Loyal lieutenants disagree'])
})
