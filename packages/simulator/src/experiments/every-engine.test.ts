import { explore, worldOptions } from '@quorate/model-checker'
import { DeepSearch } from '@quorate/model-checker/deep/deep-search'
import { membersOf, type Protocol, roleOf } from '@quorate/protocol-api'
import {
  type OfficeDeclaration,
  ticketOffice,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { expect, test } from 'vitest'
import { Experiment, planOf } from './index.ts'

/** The messages of the simulator, the model checker and the deep search. */
function violationsOf(declared: OfficeDeclaration): (string | undefined)[] {
  const protocol = ticketOffice({
    commands: [{ kind: 'take' }],
    ...declared,
  }) as unknown as Protocol
  const run = new Experiment(planOf({ protocol, nodes: 3, clients: 2, for: '1s' }))
  while (!run.advance(10_000));
  const clients = [{ requests: 1 }, { requests: 1 }]
  const options = worldOptions(protocol, { name: 'two clients', nodes: 3, clients })
  const deep = new DeepSearch(options, { seed: 1, steps: 2_000 })
  while (deep.advance(2_000));
  const simulated = run.report(0).properties.find(({ witness }) => witness)?.witness
  return [simulated, explore(options).violation, deep.result().violation].map((one) => one?.message)
}

test('a list that an initial state has twice becomes two lists', () => {
  const initial: number[][] = Array(2).fill([])
  const violations = violationsOf({
    model: {
      initial,
      step: (lists, _, client) => {
        lists[client].push(client)
        return [lists, lists.flat().length]
      },
    },
    monitors: [
      {
        property: 'each client has its own list',
        initial,
        replied(lists, { client }) {
          lists[client].push(client)
          return lists[1 - client].includes(client) ? 'the lists are shared' : undefined
        },
      },
    ],
  })
  expect(violations).toEqual([undefined, undefined, undefined])
})

test('an event tells the roles of the nodes', () => {
  const violations = violationsOf({
    roles: { office: { count: 1 }, store: { count: 2 } },
    monitors: [
      { property: 'roles', replied: (_, event) => `${roleOf(event)} ${membersOf(event, 'store')}` },
    ],
  })
  expect(violations).toEqual(Array(3).fill('office 1,2'))
})
