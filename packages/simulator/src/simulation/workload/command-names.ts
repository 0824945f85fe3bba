import { Random } from '@quorate/primitives/random'
import { kindOfCommand, OwnCommands } from '@quorate/properties/specification/own-commands'
import type { ClientContext, Protocol, Type } from '@quorate/protocol-api'

/**
 * Names one of a protocol's own commands by its kind, and by the seed from which the client draws its fields.
 *
 * A scenario does not list the fields themselves, because they may depend on the client's earlier requests, as a lock's
 * token does. After the removal of those requests, listed fields would make a client that the protocol does not have.
 */
export interface CommandName {
  readonly kind: string
  readonly seed: number
}

/** Everything that a client's next command depends on. */
export interface Situation {
  readonly context: ClientContext
  /** The client's previous command. Its result is undefined if the client gave up. */
  readonly finished:
    | { readonly command: unknown; readonly result: Uint8Array | undefined }
    | undefined
  /** The command that the client has to repeat after a refusal, if there is one. */
  readonly refused: unknown
}

/** A kind that does not come up in this many draws counts as one that the client cannot send now. */
const maxDraws = 200
/** `nameOf` tries this many seeds. */
const maxSeeds = 200
/** After this many vain searches for a seed, a kind's fields have too many values for further searches. */
const maxVainSearches = 10

/** Converts between commands and their names. */
export class CommandNames {
  readonly #commands: OwnCommands
  readonly #type: Type<unknown>
  readonly #vainSearches = new Map<string, number>()
  #unusedSeed = maxSeeds

  constructor(protocol: Protocol) {
    this.#commands = new OwnCommands(protocol)
    this.#type = protocol.node.schema.command as Type<unknown>
  }

  /** Undefined if the protocol's clients do not send that kind in this situation. */
  commandOf({ kind, seed }: CommandName, { context, finished, refused }: Situation): unknown {
    if (refused !== undefined) return kindOfCommand(refused) === kind ? refused : undefined
    const seeded = { ...context, random: new Random(seed) }
    for (let draws = 0; draws < maxDraws; draws++) {
      const command =
        (finished && this.#commands.after(seeded, finished.command, finished.result)) ??
        this.#commands.draw(seeded)
      if (kindOfCommand(command) === kind) return command
    }
    return undefined
  }

  /** If no seed gives the same fields, the name gives other fields of the same kind. */
  nameOf(command: unknown, situation: Situation): CommandName {
    const kind = kindOfCommand(command)
    const vainSearches = this.#vainSearches.get(kind) ?? 0
    for (let seed = 0; seed < maxSeeds && vainSearches < maxVainSearches; seed++) {
      const drawn = this.commandOf({ kind, seed }, situation)
      if (drawn === undefined) break
      if (this.#type.equal(drawn, command)) return { kind, seed }
    }
    this.#vainSearches.set(kind, vainSearches + 1)
    return { kind, seed: this.#unusedSeed++ }
  }
}

/** `lock`, or `write#3` if the seed is not 0. */
export function formatCommandName({ kind, seed }: CommandName): string {
  return seed === 0 ? kind : `${kind}#${seed}`
}

/**
 * The inverse of `formatCommandName`.
 * @throws RangeError if the protocol has no command of that kind
 */
export function parseCommandName(text: string, { node }: Pick<Protocol, 'node'>): CommandName {
  const [, kind = text, seed = '0'] = /^(.+)#(\d{1,15})$/.exec(text) ?? []
  const { kinds } = node.schema.command
  if (kinds.includes(kind)) return { kind, seed: Number(seed) }
  throw new RangeError(`'${kind}' is not a kind of command: there are ${kinds.join(', ')}`)
}
