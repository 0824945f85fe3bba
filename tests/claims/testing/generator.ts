// Draws a table from a seed.

import type { CheckWorld } from 'quorate'
import { type Fact, invariant, type Table, type Trigger } from './table.ts'

type Pick = <const T extends readonly [unknown, ...unknown[]]>(...choices: T) => T[number]

function picker(seed: number): Pick {
  let state = seed
  return (...choices) => {
    state = (state + 0x9e3779b9) | 0
    let mixed = Math.imul(state ^ (state >>> 16), 0x21f0aaad)
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97)
    return choices[((mixed ^ (mixed >>> 15)) >>> 0) % choices.length] ?? choices[0]
  }
}

type Behavior = Omit<Table, 'bug' | 'worlds'>

function drawBehavior(pick: Pick): Behavior {
  const reorder = pick(true, false)
  return {
    requests: pick('proposals', 'proposals', 'commands'),
    channels: { lose: pick(true, false), duplicate: pick(true, false, false), reorder },
    crashes: pick('recover', 'recover', 'stop'),
    messagesSurviveSender: pick(false, false, true),
    coordinator: pick(0, 0, 1),
    learners: pick([1], [1], [0, 1], [1, 2]),
    timers: pick([], ['tick'], ['tock'], ['tick', 'tock']),
    pings: pick(true, false, false),
    hints: pick(true, false, false),
    drawsOn: pick('nothing', 'nothing', 'nothing', 'nothing', 'start', 'request', 'tock'),
  }
}

/** Draws only triggers that the behavior can produce. */
function drawBug(pick: Pick, { requests, timers, pings, hints, drawsOn }: Behavior): Table['bug'] {
  const possible: Fact[] = [
    'second request',
    'a after b',
    'b after a',
    'recovered',
    'duplicate',
    ...timers,
  ]
  possible.push('large cluster', 'parameter set')
  if (timers.includes('tick')) possible.push(pings ? 'missed ping' : 'second tick')
  if (hints) possible.push('hint before decision')
  if (drawsOn !== 'nothing') possible.push('middle draw', 'high draw')
  const local = (): Trigger => {
    const fact = pick('request', 'request', ...possible)
    return pick({ fact }, { fact, node: pick(0, 1, -1, -1) })
  }
  const breaks =
    requests === 'commands'
      ? invariant
      : pick(invariant, invariant, 'agreement', 'validity', 'integrity')
  const other =
    breaks === invariant ? pick(local(), local(), 'crash', hints ? 'lost write' : 'crash') : local()
  return { breaks, triggers: pick([other], [local(), other], [local(), other]) }
}

function drawWorld(pick: Pick, { requests, timers, channels }: Behavior, name: string): CheckWorld {
  const nodes = pick(2, 3, 3, 4)
  const target = () => pick(0, 1, nodes - 1, 'any')
  const request = (value: string, node: number | 'any' | 'all') =>
    requests === 'proposals' ? { propose: value, node } : { command: { kind: 'put', value }, node }
  const first = request('a', pick(0, 1, nodes - 1))
  const two = [request('a', target()), request('b', target())]
  const [timer] = timers
  const timeout = timer ? [{ timeout: timer, node: 0 }] : []
  const clients = [pick({ requests: 2, node: 1 }, { requests: 1 }, { requests: 2 })]
  const load: Partial<CheckWorld> = pick(
    { commands: two },
    { commands: two },
    { commands: [request('a', nodes === 4 ? 'any' : 'all')] },
    requests === 'commands' ? { clients } : { commands: [first] },
    {
      commands: [first, request('b', target())],
      opening: pick(
        [{ put: 0 }],
        [{ put: 0 }, { settle: 'all' }],
        [...timeout, { lose: 'all' }],
        [{ crash: 1 }],
      ),
    },
  )
  const faults = pick(
    {},
    { crashes: 1 },
    { crashes: 1, restarts: 0 },
    { losses: channels.lose ? 1 : 0, duplications: channels.duplicate ? 1 : 0 },
  )
  const timeouts =
    'crashes' in faults
      ? pick(0, 0, 1)
      : pick(0, 1, 2, { tick: 2 }, { tock: 1 }, { tick: 1, tock: 1 })
  const extra: Partial<CheckWorld> = pick(
    {},
    {},
    { disk: 'asynchronous' },
    { disk: 'asynchronous' },
    { parameters: { mode: 1 } },
    { draws: [0.5] },
    { messagesSurviveSender: true },
    { atMost: { requests: 1 } },
    { only: [{ field: 'lastValue', is: ['', 'a'], nodes: [1] }] },
  )
  return { name, nodes, ...load, bounds: { ...faults, timeouts }, ...extra }
}

export function generateTable(seed: number): Table {
  const pick = picker(seed)
  const behavior = drawBehavior(pick)
  const bug = drawBug(pick, behavior)
  const names = pick([], ['first'], ['first', 'second'], ['first', 'second', 'third'])
  const worlds = names.map((name) => drawWorld(pick, behavior, name))
  return { ...behavior, bug, ...(worlds.length > 0 && { worlds }) }
}
