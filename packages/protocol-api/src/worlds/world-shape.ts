import { checkShape, type JsonShape } from '@quorate/primitives/json-shape'
import type { CheckWorld } from '../contract/check-world.ts'
import { minNonce } from '../contract/transaction-nonce.ts'

const count = { type: 'integer', minimum: 0 } as const
const text = { type: 'string' } as const
const nodeNumber = { type: 'integer', minimum: 0, maximum: 63 } as const
const nodeNumbers = { type: 'array', items: nodeNumber } as const
/** A number, `any`, or an object of numbers. `checkBound` checks the values: a schema here cannot list alternatives. */
const bound = { type: ['integer', 'string', 'object'] } as const

/** All fields that events of an opening may have. `checkOpening` checks that they belong together. */
const openingEvent: JsonShape = {
  type: 'object',
  additionalProperties: false,
  properties: {
    timeout: text,
    put: count,
    crash: nodeNumber,
    restart: nodeNumber,
    mine: nodeNumber,
    deliver: nodeNumbers,
    lose: { enum: ['all'] },
    settle: { type: ['string', 'array'], items: nodeNumber },
    others: { enum: ['lost', 'late'] },
    node: nodeNumber,
    copy: { enum: ['first', 'second'] },
  },
}

/** The kinds of events in an opening, and the further fields that each may have. */
const openingEvents: { readonly [kind: string]: readonly string[] } = {
  timeout: ['node', 'copy'],
  put: ['node'],
  crash: [],
  restart: [],
  mine: [],
  deliver: [],
  lose: [],
  settle: ['others'],
}

/** The JSON Schema of a small world. */
export const worldShape: JsonShape = {
  type: 'object',
  required: ['nodes'],
  additionalProperties: false,
  properties: {
    name: text,
    nodes: { type: 'integer', minimum: 1, maximum: 64 },
    parameters: { type: 'object', additionalProperties: { type: 'number' } },
    commands: {
      type: 'array',
      items: {
        type: 'object',
        additionalProperties: false,
        properties: {
          write: text,
          propose: text,
          read: { type: ['boolean', 'string'] },
          submit: text,
          nonce: { type: 'integer', minimum: minNonce },
          awaits: { enum: ['included', 'final'] },
          command: { type: 'object' },
          node: { type: ['integer', 'string'], minimum: 0, maximum: 63 },
          copy: { enum: ['first', 'second'] },
          client: count,
          sequence: { ...count, minimum: 1 },
        },
      },
    },
    nonceInText: { type: 'boolean' },
    clients: {
      type: 'array',
      items: {
        type: 'object',
        required: ['requests'],
        additionalProperties: false,
        properties: { requests: count, node: nodeNumber },
      },
    },
    bounds: {
      type: 'object',
      additionalProperties: false,
      properties: {
        timeouts: { ...bound, additionalProperties: bound },
        crashes: bound,
        restarts: bound,
        losses: bound,
        duplications: count,
        blocks: count,
        lies: count,
        membershipChanges: count,
        repeats: count,
        depth: count,
        states: count,
      },
    },
    atMost: { type: 'object', additionalProperties: { type: 'number' } },
    only: {
      type: 'array',
      items: {
        type: 'object',
        required: ['field', 'is'],
        additionalProperties: false,
        properties: {
          field: text,
          is: { type: 'array', items: { type: ['string', 'number', 'boolean'] } },
          nodes: nodeNumbers,
        },
      },
    },
    twins: {
      type: 'array',
      items: {
        type: 'object',
        required: ['node'],
        additionalProperties: false,
        properties: {
          node: nodeNumber,
          second: nodeNumbers,
          hears: { enum: ['at once', 'in time'] },
        },
      },
    },
    attackers: {
      type: 'array',
      items: {
        type: 'object',
        required: ['node', 'attack'],
        additionalProperties: false,
        properties: { node: nodeNumber, attack: text, hears: { enum: ['at once', 'in time'] } },
      },
    },
    timing: { enum: ['free', 'lockstep'] },
    network: { enum: ['multiset', 'set'] },
    opening: { type: ['string', 'array'], items: openingEvent },
    ignored: { enum: ['kept', 'consumed'] },
    messagesSurviveSender: { type: 'boolean' },
    disk: { enum: ['instant', 'asynchronous'] },
    positions: { enum: ['renewed', 'counted'] },
    clock: { enum: ['still', 'deadlines', 'global'] },
    jumpMicros: { type: 'array', items: { type: 'integer' } },
    jumpAfterMicros: { type: 'integer', minimum: 0 },
    driftPpm: { type: 'array', items: { type: 'integer', minimum: -500_000, maximum: 500_000 } },
    mining: { enum: ['instant', 'timed'] },
    finality: { enum: ['checked', 'assumed'] },
    stakes: { type: 'array', items: { type: 'integer', minimum: 0 } },
    winners: { type: 'array', items: { type: 'array', items: { type: 'integer', minimum: 0 } } },
    draws: { type: 'array', items: { type: 'number', minimum: 0, maximum: 1 } },
    startChoices: { type: 'array', items: count },
    properties: { type: 'array', items: text },
    liveness: { type: 'boolean' },
    answered: { type: 'boolean' },
    large: { type: 'boolean' },
    capped: { type: 'boolean' },
  },
}

/**
 * Validates the shape of a world from untrusted input. `worldOptions` and `searchSetupOf` later check the names
 * in it against the protocol.
 * @throws RangeError with the location and what was expected
 */
export function worldFrom(data: unknown): CheckWorld {
  checkShape(data, worldShape, 'the world')
  const world = data as CheckWorld
  checkWorldValues(world)
  return { ...world, name: world.name ?? 'a world of its own' }
}

/** Checks what `worldShape` cannot express. */
export function checkWorldValues(world: CheckWorld): void {
  const { timeouts, crashes, restarts, losses } = world.bounds ?? {}
  if (typeof timeouts === 'object') {
    for (const [timer, most] of Object.entries(timeouts)) checkBound(`timeouts.${timer}`, most)
  } else checkBound('timeouts', timeouts)
  checkBound('crashes', crashes)
  checkBound('restarts', restarts)
  checkBound('losses', losses)
  for (const [i, { node = 'any', read = true }] of (world.commands ?? []).entries()) {
    if (read !== true && read !== 'lease') {
      throw new RangeError(`commands[${i}].read must be true or lease, not ${JSON.stringify(read)}`)
    }
    if (typeof node === 'string' && node !== 'any' && node !== 'all') {
      throw new RangeError(
        `commands[${i}].node must be a number, any or all, not ${JSON.stringify(node)}`,
      )
    }
  }
  checkOpening(world.opening)
}

function checkOpening(opening: CheckWorld['opening'] = 'started'): void {
  if (typeof opening === 'string') {
    if (opening === 'started' || opening === 'settled') return
    throw new RangeError(`opening must be started, settled or a list, not '${opening as string}'`)
  }
  for (const [i, event] of opening.entries()) {
    const names = Object.keys(event)
    const kinds = names.filter((name) => Object.hasOwn(openingEvents, name))
    const [kind = ''] = kinds
    const others = names.filter((name) => name !== kind && !openingEvents[kind]?.includes(name))
    const needsNode = kind === 'timeout' && !('node' in event)
    const { settle } = event as { readonly settle?: unknown }
    const { deliver } = event as { readonly deliver?: readonly unknown[] }
    const wrongNodes =
      (typeof settle === 'string' && settle !== 'all') || (deliver && deliver.length !== 2)
    if (kinds.length !== 1 || others.length > 0 || needsNode || wrongNodes) {
      throw new RangeError(
        `opening[${i}] must be such as {timeout: 'election', node: 0}, {put: 0}, {crash: 0}, {restart: 0}, {mine: 0} or {settle: 'all'}, not ${JSON.stringify(event)}`,
      )
    }
  }
}

function checkBound(name: string, most: unknown): void {
  if (most === undefined || most === 'any' || most === Number.POSITIVE_INFINITY) return
  if (Number.isSafeInteger(most) && (most as number) >= 0) return
  throw new RangeError(
    `bounds.${name} must be a natural number or any, not ${JSON.stringify(most)}`,
  )
}
