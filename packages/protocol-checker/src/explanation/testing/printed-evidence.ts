/**
 * Judges the evidence of a printed report, as a reader with pencil and paper would. It reads only the text, and shares no
 * code with the explanation or the checkers.
 */

/** A sequential model on the printed words: the next state and the result, or undefined if the request has to wait. */
export interface WordModel<State> {
  readonly initial: State
  step(state: State, request: string, client: number): readonly [State, unknown] | undefined
}

interface PrintedOperation {
  readonly client: number
  readonly request: string
  /** Undefined if the outcome is unknown. */
  readonly result: string | undefined
  readonly call: number
  readonly end: number
  readonly isMarked: boolean
}

/** The rows below a heading, each with its wrapped lines joined. */
function rowsUnder(heading: string, report: string): string[] {
  const section = new RegExp(`^${heading}\\n((?: .*\\n)+)`, 'm').exec(report)?.[1] ?? ''
  return section
    .replace(/\n(?! +(?:\d+ {2}|client \d+ +├)) +/g, ' ')
    .split('\n')
    .filter(Boolean)
}

/** The operations of a report. The bars give their order, and one that failed had no effect. */
export function printedOperations(report: string): PrintedOperation[] {
  return rowsUnder('Operations that contradict it', report).flatMap((row) => {
    const [, client, bar = '', mark, request = '', rest = ''] =
      /^ +client (\d+) +(├[─╌]*┤?) +(× )?(.*?) → (.*)$/.exec(row) ?? []
    if (client === undefined) throw new Error(`not an operation: ${row}`)
    if (rest.startsWith('failed (')) return []
    const call = row.indexOf(bar)
    const isOpen = !bar.endsWith('┤')
    const result = isOpen ? undefined : rest.replace(/, [\d.,]+ s to [\d.,]+ s$/, '')
    const end = isOpen ? Infinity : call + bar.length - 1
    return [{ client: Number(client), request, result, call, end, isMarked: mark !== undefined }]
  })
}

/** Tries every order of the operations. */
export function hasOrder<State>(
  operations: readonly PrintedOperation[],
  model: WordModel<State>,
  state = model.initial,
): boolean {
  if (operations.every(({ result }) => result === undefined)) return true
  return operations.some((next) => {
    if (operations.some(({ end }) => end < next.call)) return false
    const stepped = model.step(structuredClone(state), next.request, next.client)
    if (!stepped) return false
    const [after, result] = stepped
    const isRight = next.result === undefined || sameValue(result, next.result)
    const others = operations.filter((one) => one !== next)
    return isRight && hasOrder(others, model, after)
  })
}

function sameValue(value: unknown, words: string): boolean {
  const sorted = (one: unknown) =>
    JSON.stringify(one, (_, part) =>
      part?.constructor === Object
        ? Object.fromEntries(
            Object.entries(part).sort(([left], [right]) => (left < right ? -1 : 1)),
          )
        : part,
    )
  return value === words || sorted(value) === sorted(parsedValue(words))
}

/** `write(value: 2)` as `{ kind: 'write', value: 2 }`. Other words are returned as they are. */
export function parsedValue(words: string): unknown {
  const json = words
    .replace(/(\w+)\(/g, '{kind: "$1", ')
    .replaceAll(')', '}')
    .replaceAll("'", '"')
    .replace(/(?<=[{ ])(\w+): /g, '"$1": ')
    .replace(/^(?!true$|false$|null$)([a-z]\w*)$/i, '{"kind": "$1"}')
  try {
    return JSON.parse(json)
  } catch {
    return words
  }
}

/** The key-value store of simulated clients, and that of Maelstrom's `lin-kv`. */
export const storeModel: WordModel<Record<string, string>> = {
  initial: {},
  step(values, request) {
    const [verb, key = '', ...rest] = request.replace(' key ', ' ').split(' ')
    const value = values[key]
    if (verb === 'get' || verb === 'read') return [values, value ?? 'absent']
    if (verb === 'put' || verb === 'write') return [{ ...values, [key]: `${rest[1]}` }, 'done']
    if (verb === 'delete')
      return [{ ...values, [key]: undefined as never }, value ? 'deleted' : 'absent']
    if (verb === 'cas' && value === undefined) return [values, 'absent']
    const isExpected = (value ?? 'absent') === rest[1]
    return isExpected ? [{ ...values, [key]: `${rest[3]}` }, 'swapped'] : [values, 'not swapped']
  },
}

/** The state machine of the model checker's standard requests. */
export const listModel: WordModel<string[]> = {
  initial: [],
  step: (values, request) =>
    request === 'read'
      ? [values, `[${values.join(', ')}]`]
      : [[...values, request.slice('write '.length)], 'done'],
}

/** The part of a monitor that the printed events are fed to. */
type Methods = { readonly initial?: unknown } & {
  readonly [method in 'requested' | 'replied' | 'refused' | 'output' | 'crashed' | 'restarted']?: (
    state: never,
    event: never,
  ) => unknown
}

/**
 * Feeds a monitor with the printed events alone.
 * @param names the name of each node
 * @returns for each event, whether the monitor reported a violation
 */
export function monitorVerdicts(
  report: string,
  monitor: Methods,
  names: readonly string[],
  roles: readonly string[] | undefined,
): boolean[] {
  const state = structuredClone(monitor.initial ?? {})
  const sequences = new Map<string, number>()
  return rowsUnder('Events that contradict it', report).map((row) => {
    const [, seconds = '0', text = ''] = /^ +\d+ +(?:([\d.]+) s +)?(.*)$/.exec(row) ?? []
    const [number = ''] = / \(request \d+\)(?=: )/.exec(text) ?? []
    const [method, name, fields] = callOf(text.replace(number, ''))
    const id = JSON.stringify([fields.client, fields.command, number])
    if (method === 'requested' || !sequences.has(id)) sequences.set(id, sequences.size + 1)
    const common = { nodes: [...names.keys()], roles, byzantine: [], sequence: sequences.get(id) }
    const event = {
      ...common,
      ...fields,
      node: names.indexOf(name),
      nowMicros: 1e6 * Number(seconds),
    }
    return Boolean(monitor[method]?.(state as never, event as never))
  })
}

function callOf(
  text: string,
): [Exclude<keyof Methods, 'initial'>, string, Record<string, unknown>] {
  const request = (client = '', command = '') => ({
    client: Number(client),
    command: parsedValue(command),
  })
  const [, client, command, to] = /^client (\d+) sends (.*) to (.*)$/.exec(text) ?? []
  if (to) return ['requested', to, request(client, command)]
  const [, from, verb, whose, what, answer = ''] =
    /^(.*?) (replies to|refuses) client (\d+)'s (\w+(?:\(.*?\))?): (.*)$/.exec(text) ?? []
  if (from && verb === 'refuses')
    return ['refused', from, { ...request(whose, what), reason: answer }]
  if (from) return ['replied', from, { ...request(whose, what), result: parsedValue(answer) }]
  const [, node, name, value] = /^(.*?) outputs (.*?)(?: ([{[\d'].*))?$/.exec(text) ?? []
  if (node)
    return ['output', node, { output: { kind: 'custom', name, value: parsedValue(`${value}`) } }]
  const [, who, change] = /^(.*) (crashes|restarts)$/.exec(text) ?? []
  if (who) return [change === 'crashes' ? 'crashed' : 'restarted', who, {}]
  throw new Error(`not an event: ${text}`)
}
