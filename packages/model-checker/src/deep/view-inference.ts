import type { AnyNode, FieldObject, Protocol, Type } from '@quorate/protocol-api'
import { type Part, partsOf } from '@quorate/protocol-api/lies/parts'
import { decides } from '../node/step-outcome.ts'
import type { SearchSetup } from '../setup/search-setup.ts'
import type { Run } from './run.ts'

/** Where a protocol keeps its views. */
export interface ViewFields<N> {
  ofNode(node: N): number
  /** Undefined for a message that belongs to no view. */
  ofMessage(message: Message): number | undefined
}

type Message = { readonly kind: string }

/** A message, and the state of its sender after sending it. */
interface Sample<N> {
  readonly node: N
  readonly message: Message
}

/** A number competes for being the view if nodes send it this often, relative to the most frequent number. */
const minFrequency = 0.7

/**
 * Finds the numbers that rise together in the states and the messages of these runs. Undefined if there are none, and
 * the protocol does not declare `viewOf` either.
 */
export function inferViewFields<N extends AnyNode>(
  setup: SearchSetup<N>,
  protocol: Protocol<N> | undefined,
  runs: readonly Run[],
): ViewFields<N> | undefined {
  const { samples, falling } = observed(setup, runs)
  const ofNode = protocol?.viewOf?.bind(protocol) ?? risingNumber(setup, samples, falling)
  if (!ofNode) return undefined
  const paths = new Map<string, Part['path'] | undefined>()
  for (const kind of setup.nodeClass.schema.message.kinds) {
    const ofKind = samples.filter(({ message }) => message.kind === kind)
    const [best] = byFrequency(
      ofKind.flatMap(({ node, message }) =>
        messageNumbers(setup, message).filter(({ value }) => value === ofNode(node)),
      ),
    )
    if (ofKind.length > 0)
      paths.set(kind, best && 2 * best.count > ofKind.length ? best.path : undefined)
  }
  const names = new Set([...paths.values()].map((path) => path?.at(-1)))
  const ofMessage = (message: Message) => {
    // A kind that the runs have not shown is assumed to name its view as the other kinds do.
    if (!paths.has(message.kind)) {
      const alike = messageNumbers(setup, message).filter(({ path }) => names.has(path.at(-1)))
      paths.set(message.kind, alike.sort((a, b) => a.path.length - b.path.length)[0]?.path)
    }
    const path = paths.get(message.kind)
    return path && numberAt(message, path)
  }
  return { ofNode, ofMessage }
}

/**
 * The messages of these runs, and the names of the numbers that fall at some node. Only the moves before the first
 * decision count, because a log's index rises after that, and its view may start again from 0.
 */
function observed<N extends AnyNode>(setup: SearchSetup<N>, runs: readonly Run[]) {
  const samples: Sample<N>[] = []
  const falling = new Set<string>()
  for (const run of runs) {
    const before = new Map<number, readonly Part[]>()
    for (const { slot, outcome } of run.moves()) {
      if (decides(outcome) || outcome.thrown !== undefined) break
      const node = setup.nodes[slot]?.node(outcome.next)
      if (!node) before.delete(slot)
      if (!node || outcome.sent.length === 0) continue
      for (const { name, path, value } of before.get(slot) ?? [])
        if ((numberAt(node, path) ?? 0) < (value as number)) falling.add(name)
      before.set(slot, stateNumbers(setup, node))
      const messages = new Set(outcome.sent.map((one) => setup.world.envelopes.message(one)))
      for (const message of messages) samples.push({ node, message: message as Message })
    }
  }
  return { samples, falling }
}

/** Reads the number that rises, never falls, and that a node puts into most of its messages. */
function risingNumber<N extends AnyNode>(
  setup: SearchSetup<N>,
  samples: readonly Sample<N>[],
  falling: ReadonlySet<string>,
): ((node: N) => number) | undefined {
  const matches = samples.flatMap(({ node, message }) => {
    const sent = messageNumbers(setup, message).map(({ value }) => value)
    return stateNumbers(setup, node).filter(
      ({ name, value }) => !falling.has(name) && sent.includes(value),
    )
  })
  const someValues = new Map(matches.map(({ name, value }) => [name, value]))
  const rising = new Set(
    matches.filter(({ name, value }) => value !== someValues.get(name)).map(({ name }) => name),
  )
  const ranked = byFrequency(matches.filter(({ name }) => rising.has(name)))
  // The view in which a node has last voted is sent about as often as its current view, but lags behind it.
  const totalOf = (path: Part['path']) =>
    samples.reduce((sum, { node }) => sum + (numberAt(node, path) ?? 0), 0)
  const [best] = ranked
    .filter(({ count }) => count >= minFrequency * (ranked[0]?.count as number))
    .sort((left, right) => totalOf(right.path) - totalOf(left.path))
  return best && ((node) => numberAt(node, best.path) ?? 0)
}

function stateNumbers<N extends AnyNode>({ nodeClass }: SearchSetup<N>, node: N): Part[] {
  return numbersIn({ fields: nodeClass.state.fields } as Type<unknown>, node)
}

function messageNumbers<N extends AnyNode>({ nodeClass }: SearchSetup<N>, message: Message) {
  return numbersIn(nodeClass.schema.message as Type<unknown>, message)
}

function numbersIn(type: Type<unknown>, value: unknown): Part[] {
  const numbers = partsOf(type, value).filter(isSingleNumber)
  return numbers.map((part) => ({ ...part, value: Number(part.value) }))
}

/** Whether a part is a number outside any list, and not a node id. */
export function isSingleNumber({ type, value, name }: Part): boolean {
  return (
    (typeof value === 'number' || typeof value === 'bigint') &&
    !type.present &&
    type.name !== 'nodeId' &&
    !name.includes('[]')
  )
}

function numberAt(value: unknown, path: Part['path']): number | undefined {
  const found = path.reduce((inner, key) => (inner as FieldObject | undefined)?.[key], value)
  return found === undefined ? undefined : Number(found)
}

/** The paths of these parts, with the most frequent first. */
function byFrequency(parts: readonly Part[]): { path: Part['path']; count: number }[] {
  const byName = new Map<string, { path: Part['path']; count: number }>()
  for (const { name, path } of parts)
    byName.set(name, { path, count: 1 + (byName.get(name)?.count ?? 0) })
  return [...byName.values()].sort((left, right) => right.count - left.count)
}
