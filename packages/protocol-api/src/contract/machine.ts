import { checkDeclared, type JsonShape } from '@quorate/primitives/json-shape'
import type { Host } from './host.ts'
import type { LogPosition } from './identity.ts'
import {
  checkValuesToTry,
  type ParameterDeclarations,
  type ParameterValues,
  withoutUnknownNames,
} from './parameters.ts'
import type { ProtocolNode } from './protocol-node.ts'
import type { ImmutableFields } from './schema/fields.ts'
import {
  FieldOperations,
  type Fields,
  type FieldValues,
  type Infer,
  type Kinds,
  type UnionType,
} from './schema/index.ts'

/** The types of a protocol's data. Codecs, copies, hashes and views are all derived from this schema. */
export interface MachineSchema<
  S extends Fields = Fields,
  M extends Kinds = Kinds,
  R extends Kinds = Kinds,
  C extends Kinds = Kinds,
  T extends string = string,
  P extends ParameterDeclarations = ParameterDeclarations,
> {
  readonly state: S
  readonly message: UnionType<M>
  /** The records that a node writes to its write-ahead log. */
  readonly record: UnionType<R>
  /** The commands that clients send. */
  readonly command: UnionType<C>
  readonly timers: readonly T[]
  readonly parameters: P
}

/** The derived operations on the state of a node: what hosts copy, compare, hash and show. */
class StateOperations extends FieldOperations {
  readonly fields: Fields
  /** The same operations, restricted to the durable fields. */
  readonly durable: FieldOperations

  constructor(fields: Fields) {
    super(fields)
    this.fields = fields
    this.durable = new FieldOperations(
      Object.fromEntries(Object.entries(fields).filter(([, type]) => type.durable === true)),
    )
  }
}

/** The members that a protocol's class inherits besides the fields of its schema. */
interface Machine<M, R, T extends string, P> {
  readonly host: Host<M, R, T>
  readonly parameters: P
  /** Applies a record, then persists it: the only way to change a durable field. */
  record(record: R): LogPosition
  /** Sends to every peer. */
  broadcast(message: M): void
  // The parts of `ProtocolNode` that a protocol may leave out: it overrides those it needs.
  durable(position: LogPosition): void
  template(): Uint8Array
  mined(header: Uint8Array): void
}

/** A message or record as a node hands it to its host, which accepts read-only lists at any depth. */
type Outgoing<K extends Kinds> = {
  readonly [N in keyof K]: { readonly kind: N } & ImmutableFields<K[N]>
}[keyof K]

/** The return type of `machine`: a class with the schema's fields, to extend. */
export type MachineClass<
  S extends Fields,
  M extends Kinds,
  R extends Kinds,
  C extends Kinds,
  T extends string,
  P extends ParameterDeclarations,
> = {
  new (
    host: Host<Infer<UnionType<M>>, Infer<UnionType<R>>, T>,
    parameters: ParameterValues<P>,
  ): FieldValues<S> & Machine<Outgoing<M>, Outgoing<R>, T, ParameterValues<P>>
  readonly schema: MachineSchema<S, M, R, C, T, P>
  /** @internal */
  readonly state: StateOperations
}

/** Any protocol's node, as a host sees it. */
export type AnyNode = Machine<unknown, unknown, string, ParameterValues> &
  ProtocolNode<unknown, unknown, unknown, string>

/** Any protocol's class, as a host sees it. */
export interface AnyNodeClass<N extends AnyNode = AnyNode> {
  /** The parameters must be values of `schema.parameters`, which `parameterValues` makes sure of. */
  new (host: Host<unknown, unknown, string>, parameters: never): N
  readonly schema: {
    readonly message: UnionType<Kinds>
    readonly record: UnionType<Kinds>
    readonly command: UnionType<Kinds>
    readonly timers: readonly string[]
    readonly parameters: ParameterDeclarations
  }
  /** @internal */
  readonly state: StateOperations
}

/**
 * Creates the base class of a protocol from its schema. The declared fields are plain fields, so that the class reads
 * like the pseudocode in the protocol's paper. If you add an undeclared property to a node, the assignment throws.
 * @throws RangeError for a field that has the same name as a member of the base class, a timer that is declared
 * twice, or a value to try that its parameter cannot have
 */
export function machine<
  const S extends Fields,
  const M extends Kinds,
  const R extends Kinds,
  const C extends Kinds,
  const T extends string,
  const P extends ParameterDeclarations,
>(schema: MachineSchema<S, M, R, C, T, P>): MachineClass<S, M, R, C, T, P> {
  checkDeclared(schema, schemaShape, 'the schema')
  checkNames(schema)
  // A JavaScript file may leave the parameters out, and gets a better message for that later.
  checkValuesToTry(schema.parameters ?? {})
  const state = new StateOperations(schema.state)
  type Message = Infer<UnionType<M>>
  type Record = Infer<UnionType<R>>

  abstract class Base {
    static readonly schema = schema
    static readonly state = state
    readonly host: Host<Message, Record, T>
    readonly parameters: ParameterValues<P>

    constructor(host: Host<Message, Record, T>, parameters: ParameterValues<P>) {
      this.host = host
      this.parameters = withoutUnknownNames(parameters)
      // The class that is made may have more fields than this one: see `withFields`.
      ;(new.target as unknown as { readonly state: StateOperations }).state.define(this)
      Object.preventExtensions(this)
    }

    abstract apply(record: Record): void

    record(record: Record): LogPosition {
      this.apply(record)
      return this.host.persist(record)
    }

    broadcast(message: Message): void {
      const peers = this.host.peers
      for (let i = 0; i < peers.length; i += 1) this.host.send(peers[i] as number, message)
    }

    durable(_position: LogPosition): void {}

    template(): Uint8Array {
      throw new Error('this protocol does not mine')
    }

    mined(_header: Uint8Array): void {
      throw new Error('this protocol does not mine')
    }
  }
  return Base as unknown as MachineClass<S, M, R, C, T, P>
}

/**
 * Extends a class with more state fields, for an attack that must remember more than an honest node. Fields
 * that are durable must be written by records of the class itself.
 * @throws RangeError for a field that the class has already
 */
export function withFields<B extends AnyNodeConstructor, const S extends Fields>(
  base: B,
  fields: S,
): ExtendedClass<B, S> {
  const known = base.state.fields
  const twice = Object.keys(fields).find((name) => Object.hasOwn(known, name))
  if (twice !== undefined) throw new RangeError(`state.${twice}: the class has it already`)
  checkNames({ state: fields, timers: [] })
  const state = new StateOperations({ ...known, ...fields })
  abstract class Extended extends (base as unknown as AnyNodeClass) {
    static override readonly state = state
  }
  return Extended as unknown as ExtendedClass<B, S>
}

/** A protocol's class, with any type arguments. */
interface AnyNodeConstructor {
  // biome-ignore lint/suspicious/noExplicitAny: a class is contravariant in its host, so no other argument admits every one
  new (host: any, parameters: any): object
  /** @internal */
  readonly state: StateOperations
}

type ExtendedClass<B extends AnyNodeConstructor, S extends Fields> = Omit<B, 'prototype'> & {
  new (...parts: ConstructorParameters<B>): InstanceType<B> & FieldValues<S>
}

/** The members that every node has besides its fields. */
const members = new Set<string>([
  'host',
  'parameters',
  'record',
  'broadcast',
  'start',
  'receive',
  'timeout',
  'propose',
  'durable',
  'apply',
  'template',
  'mined',
] satisfies (keyof AnyNode)[])

const schemaShape: JsonShape = {
  properties: { state: {}, message: {}, record: {}, command: {}, timers: {}, parameters: {} },
  additionalProperties: false,
}

function checkNames({ state, timers }: Pick<MachineSchema, 'state' | 'timers'>): void {
  for (const name of Object.keys(state)) {
    if (members.has(name)) {
      throw new RangeError(`state.${name}: a node has a member of that name already`)
    }
  }
  const twice = timers.find((name, index) => timers.indexOf(name) !== index)
  if (twice !== undefined) throw new RangeError(`timers: ${twice} is declared twice`)
}
