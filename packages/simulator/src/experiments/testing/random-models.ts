/** Random sequential models, as plain data that fast-check can shrink and print. */
import fc from 'fast-check'

export interface ModelCommand {
  readonly kind: 'run'
  /** The index of the model's procedure. */
  readonly procedure: number
  readonly key: number
  readonly value: number
  readonly data: Uint8Array
}

export interface ModelState {
  set: Set<number>
  map: Map<number, number>
  fields: { [name: string]: number | undefined }
  bytes: Uint8Array
  front: number[]
  back: number[]
}

/** Changes the state in place. It may add a number to the result, or make the command wait. */
type Instruction = (state: ModelState, command: ModelCommand) => number | 'wait' | undefined

const digits = (values: Iterable<number>) => [...values].reduce((all, one) => all * 4 + one + 1, 0)

function takeOldest({ set }: ModelState): number | 'wait' {
  const [oldest] = set
  if (oldest === undefined) return 'wait'
  set.delete(oldest)
  return oldest
}

/** A model takes its instructions from one group, so that they read what the others write. */
const groups: { readonly [group: string]: { readonly [name: string]: Instruction } } = {
  set: {
    add: ({ set }, { value }) => void set.add(value),
    takeOldest,
    list: ({ set }) => digits(set),
    sorted: ({ set }) => digits([...set].sort((left, right) => left - right)),
    second: ({ set }) => [...set][1],
  },
  map: {
    put: ({ map }, { value }) => void map.set(value, map.get(value) ?? 0),
    remove: ({ map }, { value }) => Number(map.delete(value)),
    keys: ({ map }) => digits(map.keys()),
    awaitKey: ({ map }, { value }) => map.get(value) ?? 'wait',
  },
  fields: {
    define: ({ fields }, { value }) => void Object.assign(fields, { [`f${value}`]: 1 }),
    clear: ({ fields }, { value }) => void Object.assign(fields, { [`f${value}`]: undefined }),
    names: ({ fields }) => digits(Object.keys(fields).map((name) => Number(name[1]))),
  },
  bytes: {
    write: ({ bytes }, { value }) => void bytes.fill(value),
    increment: ({ bytes }) => void bytes.fill((bytes[0] as number) + 1),
    adopt: (state, { data }) => void Object.assign(state, { bytes: data }),
    read: ({ bytes }) => bytes[0],
  },
  aliases: {
    share: (state) => void Object.assign(state, { back: state.front }),
    separate: (state) => void Object.assign(state, { back: [...state.front] }),
    push: ({ front }, { value }) => void front.push(value),
    readBack: ({ back }) => digits(back),
  },
  lock: {
    lock: ({ set }) => (set.has(0) ? 'wait' : void set.add(0)),
    unlock: ({ set }) => void set.delete(0),
    close: ({ set }) => void set.add(0),
  },
}

/** Equal keys whose fields are in different orders, and different keys that look alike in a message. */
const partitions = {
  none: undefined,
  number: ({ key }: ModelCommand) => key,
  object: ({ key, value }: ModelCommand) => (value === 0 ? { key, table: 0 } : { table: 0, key }),
  set: ({ key }: ModelCommand) => new Set([key]),
}

export interface ModelDescription {
  readonly group: string
  /** Each is a list of names of instructions. */
  readonly procedures: readonly (readonly string[])[]
  readonly startsShared: boolean
  readonly partition: keyof typeof partitions
}

const procedureCount = 3

export const modelDescriptions: fc.Arbitrary<ModelDescription> = fc
  .constantFrom(...Object.entries(groups))
  .chain(([group, instructions]) =>
    fc.record({
      group: fc.constant(group),
      procedures: fc.array(
        fc.array(fc.constantFrom(...Object.keys(instructions)), { minLength: 1, maxLength: 2 }),
        { minLength: procedureCount, maxLength: procedureCount },
      ),
      startsShared: fc.boolean(),
      partition: fc.constantFrom('none', 'none', 'none', 'number', 'object', 'set'),
    }),
  )

export const modelCommands: fc.Arbitrary<ModelCommand> = fc.record(
  {
    kind: fc.constant('run'),
    procedure: fc.nat(procedureCount - 1),
    key: fc.nat(1),
    value: fc.nat(2),
    data: fc.nat(1).map((byte) => Uint8Array.of(byte)),
  },
  { noNullPrototype: true },
)

export interface RandomModel {
  readonly initial: ModelState
  step(state: ModelState, command: ModelCommand): [ModelState, number] | undefined
  partition?(command: ModelCommand): unknown
}

export function modelOf(description: ModelDescription): RandomModel {
  const { group, procedures, startsShared } = description
  const front: number[] = []
  const partition = partitions[description.partition]
  return {
    initial: {
      set: new Set(),
      map: new Map(),
      fields: {},
      bytes: new Uint8Array(1),
      front,
      back: startsShared ? front : [],
    },
    step(state, command) {
      let result = 0
      for (const name of procedures[command.procedure] ?? []) {
        const answer = groups[group]?.[name]?.(state, command)
        if (answer === 'wait') return undefined
        result = result * 7 + (answer ?? 0)
      }
      return [state, result]
    },
    ...(partition && { partition }),
  }
}
