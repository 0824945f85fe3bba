/** An operation of the Go library porcupine. */
export interface PorcupineOperation {
  readonly ClientId: number
  readonly Input: object
  readonly Call: number
  readonly Output: unknown
  readonly Return: number
}

/** A value as Go prints it with `%+v`. */
function printed(value: unknown): string {
  if (value === null) return '<nil>'
  if (typeof value === 'string') return value
  if (typeof value !== 'object') return JSON.stringify(value)
  const fields = Object.entries(value).map(([name, own]) => `${name}:${printed(own)}`)
  return `{${fields.join(' ')}}`
}

/** The calls and returns in the order of their times, which must all differ. */
function eventsOf(operations: readonly PorcupineOperation[]): object[] {
  return operations
    .flatMap(({ ClientId, Input, Call, Output, Return }, Id) => [
      { time: Call, event: { ClientId, Kind: false, Value: Input, Id } },
      { time: Return, event: { ClientId, Kind: true, Value: Output, Id } },
    ])
    .sort((a, b) => a.time - b.time)
    .map(({ event }) => event)
}

/** The same history in every form that a Go program is likely to write. */
export function porcupineTexts(operations: readonly PorcupineOperation[]): string[] {
  return [operations, eventsOf(operations)].flatMap((structs) => {
    const full = structs.map((struct) => printed({ ...struct, Metadata: null, _: {} }))
    return [
      structs.map((struct) => JSON.stringify(struct)).join('\n'),
      JSON.stringify(structs, null, 2),
      structs.map(printed).join('\n'),
      `[${full.join(' ')}]`,
    ]
  })
}

/** Builds sequential operations from their inputs and outputs. */
export function inSequence(...calls: (readonly [object, unknown])[]): PorcupineOperation[] {
  return calls.map(([Input, Output], index) => {
    return { ClientId: index % 3, Input, Call: 2 * index, Output, Return: 2 * index + 1 }
  })
}
