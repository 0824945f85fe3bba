import { types } from 'node:util'
import { EtcdStore, encodeAnswer, type StoreState } from '@quorate/core/machines/etcd'
import { bytes, decode, encode, natural, struct } from '@quorate/core/model'
import { DevalueError, parse, stringify } from 'devalue'
import { BadRequestError } from '../client/client-errors.ts'
import { CommandError, type Commands, type Machine } from './machine.ts'

/** The first byte of a command for the user's state machine. The store's commands use lower values. */
const userCall = 64
/**
 * The state is serialized after these numbers of commands, to detect unserializable state long before the first
 * snapshot.
 */
const trialCounts = new Set([1, 2, 4, 16, 64, 256])

const Settings = struct({ store: bytes, commandsRun: natural, state: bytes })

type CommandOutcome = { readonly result: unknown } | { readonly thrown: string }

/** @throws BadRequestError */
export function encodeUserCommand(name: string, operands: readonly unknown[]): Uint8Array {
  return Buffer.concat([Uint8Array.of(userCall), pack({ name, arguments: operands }, name)])
}

/** @throws CommandError */
export function resultOf(body: Uint8Array): unknown {
  const outcome = unpack(body) as CommandOutcome
  if ('thrown' in outcome) throw new CommandError(outcome.thrown)
  return outcome.result
}

/** Combines the MVCC store and a user's state machine into one, with one log and one snapshot. */
export class MachineStore<State extends object> extends EtcdStore {
  state: State
  commandsRun = 0
  readonly commands: ReadonlyMap<string, Commands<State>[string]>

  /** @throws BadRequestError */
  constructor({ state, commands }: Machine<State, Commands<State>>) {
    super()
    if (!(state && typeof state === 'object' && commands)) {
      throw new BadRequestError(
        'a machine is { state, commands }, and its state is an object such as { count: 0 }',
      )
    }
    for (const [name, command] of Object.entries(commands)) {
      if (typeof command !== 'function' || types.isAsyncFunction(command)) {
        throw new BadRequestError(`the command '${name}' must be a function that is not async`)
      }
    }
    this.state = unpack(pack(state, 'state')) as State
    this.commands = new Map(
      Object.entries(commands).map(([name, command]) => [name, command.bind(commands)]),
    )
  }

  /** An error here stops the replica. That is better than continuing with a diverged state. */
  override apply(command: Uint8Array): Uint8Array {
    if (command[0] !== userCall) return super.apply(command)
    const call = unpack(command.subarray(1)) as { name: string; arguments: unknown[] }
    const outcome = this.#run(call.name, call.arguments)
    this.commandsRun += 1
    if (trialCounts.has(this.commandsRun)) pack(this.state, 'state')
    return encodeAnswer(this.revision, outcome)
  }

  protected override settings(): Uint8Array {
    return encode(Settings, {
      store: super.settings(),
      commandsRun: this.commandsRun,
      state: pack(this.state, 'state'),
    })
  }

  protected override adopt(saved: StoreState): void {
    const { store, commandsRun, state } = decode(Settings, saved.settings)
    super.adopt({ ...saved, settings: store })
    this.commandsRun = commandsRun
    this.state = unpack(state) as State
  }

  #run(name: string, operands: unknown[]): Uint8Array {
    const command = this.commands.get(name)
    if (command === undefined) {
      throw new Error(`the log has the command '${name}', which this program's machine lacks`)
    }
    try {
      return pack({ result: Reflect.apply(command, undefined, [this.state, ...operands]) }, name)
    } catch (error) {
      return pack({ thrown: error instanceof Error ? error.message : String(error) }, name)
    }
  }
}

/**
 * Serializes a user's value. JSON would silently turn a Map into `{}`, and `node:v8` an instance of a
 * class into a plain object. A replica that starts from such a snapshot would then differ from the others.
 * @param what the value's name in the error
 * @throws BadRequestError if the value would not survive the round trip
 */
function pack(value: unknown, what: string): Uint8Array {
  try {
    return Buffer.from(stringify(value))
  } catch (cause) {
    if (!(cause instanceof DevalueError)) throw cause
    throw new BadRequestError(
      `${what}${cause.path} is not plain data: functions, symbols and instances of classes cannot be replicated`,
      { cause },
    )
  }
}

function unpack(bytes: Uint8Array): unknown {
  return parse(new TextDecoder().decode(bytes))
}
