import type { CheckWorld, Protocol, RequestId } from '@quorate/protocol-api'
import {
  type OfficeDeclaration,
  TicketOffice,
  ticketOffice,
  ticketSessions,
} from '@quorate/protocols/define-protocol/testing/ticket-office'
import { expect, test } from 'vitest'
import { replayViolation } from '../counterexample/counterexample-replay.ts'
import { DeepSearch } from '../deep/deep-search.ts'
import { Exploration, worldOptions } from '../index.ts'
import { GoalCheck } from './goal-check.ts'

type Command = Parameters<TicketOffice['propose']>[0]

/** It has a single ticket, and refuses to hand it out again until it is back. */
class OneTicket extends TicketOffice {
  override propose(command: Command, request: RequestId) {
    if (command.kind === 'take' && this.issued > this.returned.length)
      this.host.reply(request, { kind: 'refused', reason: 'busy', leader: undefined })
    else super.propose(command, request)
  }
}

const keepsTicket: OfficeDeclaration = {
  node: OneTicket,
  commands: [{ kind: 'take' }],
  model: { initial: 0, step: (issued) => [issued + 1, issued + 1] },
}

/** The messages of the model checker, of the replay of its counterexample, and of the deep search. */
function stallsOf(declared: OfficeDeclaration, world: Partial<CheckWorld> = {}) {
  const protocol = ticketOffice(declared) as unknown as Protocol
  const clients = [{ requests: 1 }, { requests: 1 }]
  const options = worldOptions(protocol, { name: 'two clients', nodes: 3, clients, ...world })
  const exploration = new Exploration(options)
  while (exploration.advance(1_000));
  const check = new GoalCheck(exploration, protocol, 'progress')
  while (check.advance(1_000));
  const { violation, verdict } = check.result()
  expect(verdict).not.toBe('inconclusive')
  const replayed =
    violation && replayViolation(options, { property: 'progress', steps: violation.path }).broken
  const deep = new DeepSearch(options, { seed: 1, steps: 10_000, liveness: true })
  while (deep.advance(10_000));
  return [violation, replayed, deep.result().violation].map((one) => one?.message)
}

const none = [undefined, undefined, undefined]
const everywhere = (message: RegExp) => Array(3).fill(expect.stringMatching(message))

test('a client that retries and is refused for ever violates progress', () => {
  expect(stallsOf({ ...keepsTicket, retries: true })).toEqual(
    everywhere(/^client \d waits for the result of take, .* however often it retries$/),
  )
})

test('a client that gives up must get a result for a later command', () => {
  const world = { nodes: 2, clients: [{ requests: 2 }] }
  expect(stallsOf(keepsTicket, world)).toEqual(everywhere(/even for its later commands$/))
  const commands: OfficeDeclaration['commands'] = [
    { kind: 'take' },
    { kind: 'giveBack', ticket: 1 },
  ]
  expect(stallsOf({ node: OneTicket, commands, model: ticketSessions.model! }, world)).toEqual(none)
})

test('clients finish their sessions in a fair run', () => {
  expect(stallsOf({ ...ticketSessions, node: OneTicket, retries: true })).toEqual(none)
})

test('a client may wait if the model makes its command wait', () => {
  const model: OfficeDeclaration['model'] = {
    initial: 0,
    step: (issued) => (issued === 0 ? [1, 1] : undefined),
  }
  expect(stallsOf({ ...keepsTicket, model, retries: true })).toEqual(none)
})

test('a goal can replace progress', () => {
  const goals = [{ property: 'nothing', replaces: 'progress', eventually: () => true }]
  expect(stallsOf({ ...keepsTicket, goals, retries: true })).toEqual(none)
})

test('a fixed leader may stay down, unless the roles say that the protocol tolerates that', () => {
  const stops = { ...ticketSessions, crashes: 'stop', retries: true } as const
  const world = { bounds: { crashes: 1 } }
  expect(stallsOf(stops, world)).toEqual(none)
  const roles = { office: { count: 3, maxFaulty: 1 } }
  expect(stallsOf({ ...stops, roles }, world)).toEqual(everywhere(/waits for the result/))
})
