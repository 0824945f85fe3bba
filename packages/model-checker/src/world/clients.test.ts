import type { CheckWorld, GoalView, RequestId } from '@quorate/protocol-api'
import {
  type OfficeDeclaration,
  TicketOffice,
  ticketOffice,
  ticketSessions,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { expect, test } from 'vitest'
import { decodeCounterexample, encodeCounterexample } from '../counterexample/counterexample.ts'
import { replayCounterexample } from '../counterexample/counterexample-replay.ts'
import { Exploration, explore, worldOptions } from '../index.ts'
import { GoalCheck } from '../liveness/goal-check.ts'
import { DepthFirst } from '../search/depth-first.ts'

const twoClients = { name: 'two clients', nodes: 2, clients: [{ requests: 3 }, { requests: 2 }] }

const optionsOf = (declared: OfficeDeclaration, world: Partial<CheckWorld> = {}) =>
  worldOptions(ticketOffice(declared), { ...twoClients, ...world })

test('a client goes on with the ticket that it got, whichever that was', () => {
  const returned = new Set<number>()
  const monitors: OfficeDeclaration['monitors'] = [
    {
      property: 'observer',
      requested(_, { command }) {
        if (command.kind === 'giveBack') returned.add(command.ticket)
      },
    },
  ]
  expect(explore(optionsOf({ ...ticketSessions, monitors })).verdict).toBe('held')
  expect([...returned].sort((a, b) => a - b)).toEqual([1, 2, 3])
})

test('the depth-first search, which goes by contents, counts the same states', () => {
  const search = new DepthFirst(optionsOf(ticketSessions))
  while (search.advance(1_000));
  expect(search.result().uniqueStates).toBe(explore(optionsOf(ticketSessions)).uniqueStates)
})

test('a counterexample with chosen requests replays from its file', () => {
  const world = { ...twoClients, bounds: { crashes: 1 } }
  const { violation } = explore(optionsOf(ticketSessions, world))
  if (!violation) throw new Error('an office without a disk issues a ticket twice')
  const { property, message, nodes, path: steps } = violation
  expect(message).toMatch(/sent take and got 1, .* take → 1, the model gives 2$/)
  const file = encodeCounterexample({
    quorate: '0',
    protocol: 'office',
    world,
    property,
    message,
    nodes,
    steps,
  })
  expect(replayCounterexample(decodeCounterexample(file)).broken?.message).toBe(message)
})

test('a monitor that reads the time judges nothing in a world without a clock', () => {
  const monitors: OfficeDeclaration['monitors'] = [
    {
      property: 'late',
      replied: (_, { nowMicros }) => (nowMicros === 0 ? 'too early' : undefined),
    },
  ]
  const clients = [{ requests: 2 }, { requests: 1 }]
  const still = explore(optionsOf({ monitors }, { clients }))
  expect([still.violation, still.examined?.late?.count]).toEqual([undefined, 0])
  expect(explore(optionsOf({ monitors }, { clients, clock: 'global' })).violation?.message).toBe(
    'too early',
  )
})

test('a fair run ends although a client is refused for ever', () => {
  class AlwaysBusy extends TicketOffice {
    override propose(_: unknown, request: RequestId) {
      this.host.reply(request, { kind: 'refused', reason: 'busy', leader: undefined })
    }
  }
  const goal = {
    property: 'a refused client gets a ticket',
    initial: { isRefused: false },
    refused(state: { isRefused: boolean }) {
      state.isRefused = true
    },
    whenever: ({ state }: GoalView) => state.isRefused,
    eventually: () => false,
  }
  const protocol = ticketOffice({ node: AlwaysBusy, goals: [goal] })
  const exploration = new Exploration(
    worldOptions(protocol, { ...twoClients, clients: [{ requests: 1 }] }),
  )
  while (exploration.advance(1_000));
  const check = new GoalCheck(exploration, protocol, goal)
  while (check.advance(1_000));
  expect(check.result().violation?.path).toHaveLength(1)
})

test('the reductions are refused', () => {
  for (const reduction of [{ symmetry: 'nodes' }, { reduction: 'partial-order' }] as const)
    expect(() => explore({ ...optionsOf(ticketSessions), ...reduction })).toThrow(
      /do not work with clients/,
    )
})
