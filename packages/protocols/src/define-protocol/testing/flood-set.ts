import { type Infer, machine, natural, union } from '@quorate/protocol-api'
import { defineProtocol, type ProtocolDeclaration } from '../define-protocol.ts'

const Message = union({ seen: { least: natural } })

/** FloodSet (Lynch, "Distributed Algorithms", 6.2). A node's input is its number, and its first round begins in `start()`. */
class FloodSet extends machine({
  state: { least: natural, round: natural },
  message: Message,
  record: union({}),
  command: union({}),
  timers: ['round'],
  parameters: {
    rounds: {
      what: 'number of rounds',
      unit: '',
      initial: 2,
      minimum: 1,
      maximum: 9,
      valuesToTry: [],
    },
    roundMicros: { what: 'length of a round', unit: 'µs', initial: 1, minimum: 1, maximum: 1e9 },
  },
}) {
  start(): void {
    this.least = this.host.self
    this.timeout()
  }

  timeout(): void {
    if (this.round++ === this.parameters.rounds) return
    this.broadcast({ kind: 'seen', least: this.least })
    this.host.setTimer('round', this.parameters.roundMicros)
  }

  receive(_from: number, { least }: Infer<typeof Message>): void {
    this.least = Math.min(this.least, least)
  }

  propose(): void {}

  apply(): void {}
}

interface Variant {
  readonly maxFaulty?: number
  readonly rounds?: number
  /** The length of a round, as a multiple of Δ. */
  readonly bounds?: number
}

/** Defines FloodSet for `maxFaulty` + 2 nodes, and returns its name. By default it is correct, and has no time to spare. */
export function floodSet(
  name: string,
  { maxFaulty = 1, rounds = maxFaulty + 1, bounds = 1 }: Variant = {},
  members: Partial<ProtocolDeclaration<FloodSet>> = {},
): string {
  return defineProtocol<FloodSet>({
    name,
    family: 'crash',
    shape: 'none',
    node: FloodSet,
    synchrony: 'synchronous',
    channels: 'reliable',
    roles: {
      process: { count: maxFaulty + 2, crashes: maxFaulty > 0 ? 'stop' : 'never', maxFaulty },
    },
    defaultParameters: (_, boundMicros) => ({
      rounds,
      roundMicros: Math.floor(bounds * boundMicros),
    }),
    invariants: [
      {
        property: 'agreement',
        broken(nodes) {
          const decided = [...nodes].filter(([, { round }]) => round > rounds)
          if (new Set(decided.map(([, { least }]) => least)).size < 2) return undefined
          return { nodes: decided.map(([id]) => id), message: 'they decided differently' }
        },
      },
    ],
    ...members,
  }).name
}
