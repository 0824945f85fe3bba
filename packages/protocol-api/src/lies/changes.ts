import type { Random } from '@quorate/primitives/random'
import { equalBytes, type NodeId, type Type } from '../contract/index.ts'
import { type Part, partsOf, partsOfMessage, withPart } from './parts.ts'

/** A message that a Byzantine node makes up. */
export interface Lie {
  readonly message: unknown
  /** How it differs from the true message. Empty if the sender passes off another node's message as its own. */
  readonly changes: readonly PartChange[]
  /** Whether the receiver has reacted to it, although one of its signatures failed the receiver's check. */
  readonly hasRejectedSignature?: boolean
}

/** A new value for a part of a message, and for any copies of that part. */
export interface PartChange {
  /** Such as `replaces`. */
  readonly verb: string
  /** The parts with their old value. */
  readonly parts: readonly Part[]
  readonly value: unknown
}

/** What a Byzantine node can make its lies from. */
export interface Knowledge {
  readonly self: NodeId
  readonly nodes: number
  /** The parts of some commands. */
  readonly commands: readonly Part[]
  /** The parts of those, and of some messages that it has seen. Every signature in a lie is one of them. */
  readonly seen: readonly Part[]
}

type Change = readonly [value: unknown, verb: string]

/** Which parts a change prefers: the values of clients, or lists such as certificates. */
export type Target = 'any' | 'value' | 'list'

/** Changes one part of a message at random. The result has the message's type, but its signatures may be wrong. */
export function changeOnePart(
  type: Type<unknown>,
  message: unknown,
  target: Target,
  knowledge: Knowledge,
  random: Random,
): Lie | undefined {
  const parts = partsOfMessage(type, message)
  const targets = parts.filter((part) => isTarget(part, target, knowledge))
  const among = targets.length > 0 ? targets : parts
  // A long list must not crowd out the other fields.
  const name = random.pick([...new Set(among.map((part) => part.name))])
  const part = random.pick(parts.filter((one) => one.name === name))
  const changes = name === '' ? otherKinds(part) : changesOf(part, knowledge, random)
  const real = changes.filter(([value]) => !part.type.equal(value, part.value))
  if (real.length === 0) return undefined
  const [value, verb] = random.pick(real)
  // A value often stands in several places that the receiver compares.
  const copies = random.bernoulli(0.5) ? parts.filter((one) => isCopyOf(one, part)) : []
  const changed = copies.length > 1 ? copies : [part]
  return {
    message: changed.reduce((lie, { path }) => withPart(type, lie, path, value), message),
    changes: [{ verb, parts: changed, value }],
  }
}

/** The inside of a list is left alone, since that is mostly signed by others. */
function isTarget({ type, value, name }: Part, target: Target, { commands }: Knowledge): boolean {
  if (target === 'any' || name.includes('[]')) return false
  if (target === 'list') return type.element !== undefined
  const isSame = (one: Part) =>
    one.value instanceof Uint8Array && equalBytes(one.value, value as Uint8Array)
  return value instanceof Uint8Array && commands.some(isSame)
}

function isCopyOf(one: Part, original: Part): boolean {
  const isAlike = one.type === original.type && !isComposite(one.type)
  if (!isAlike || !one.type.equal(one.value, original.value)) return false
  return one.value instanceof Uint8Array || one.path.at(-1) === original.path.at(-1)
}

function isComposite({ present, element, fields, alternatives }: Type<unknown>): boolean {
  return (present ?? element ?? fields ?? alternatives) !== undefined
}

function changesOf(part: Part, knowledge: Knowledge, random: Random): Change[] {
  const { type, value } = part
  const reused = (wanted: Type<unknown>): Change[] => {
    const fitting = knowledge.seen.filter((one) => canReplace(one, wanted, value))
    return fitting.length === 0 ? [] : [[random.pick(fitting).value, 'replaces']]
  }
  const changed = (...values: readonly unknown[]) => values.map((one): Change => [one, 'changes'])
  if (type.present) return [[undefined, 'leaves out'], ...reused(type.present)]
  if (type.element)
    return [...listChanges(part, knowledge, random), ...reused(type), ...reused(type)]
  if (type.names) return changed(random.pick(type.names))
  if (type.name === 'nodeId') return changed(random.below(knowledge.nodes), knowledge.self)
  if (typeof value === 'boolean') return changed(!value)
  if (typeof value !== 'number') return [...otherKinds(part), ...reused(type)]
  // With rotating leaders, the view that is `nodes` later has the same leader.
  return [
    ...changed(0, Math.max(0, value - 1), value + 1, value + knowledge.nodes),
    ...reused(type),
  ]
}

/** Whether another part can stand in for this value. Lengths tell values, digests and signatures apart. */
export function canReplace(other: Part, type: Type<unknown>, value: unknown): boolean {
  if (other.type !== type || (value !== undefined && type.equal(other.value, value))) return false
  const isBytes = value instanceof Uint8Array && value.length > 0
  return !isBytes || (other.value as Uint8Array).length === value.length
}

function listChanges({ type, value }: Part, { self, seen }: Knowledge, random: Random): Change[] {
  const elements = value as readonly unknown[]
  const element = type.element as Type<unknown>
  const others = seen.filter((one) => one.type === element).map((one) => one.value)
  const added: Change[] =
    others.length === 0 ? [] : [[[...elements, random.pick(others)], 'adds an element to']]
  if (elements.length === 0) return added
  const at = random.below(elements.length)
  const isOwn = (one: unknown) =>
    partsOf(element, one).some((part) => part.type.name === 'nodeId' && part.value === self)
  const own = [...elements, ...others].find(isOwn) ?? elements[at]
  // The shortest report in a certificate tends to constrain the sender least.
  const shortest = [...elements, ...others].reduce((best, one) =>
    element.size(one) < element.size(best) ? one : best,
  )
  return [
    ...added,
    [[], 'empties'],
    [withOwnElement(element, elements, at, self), 'puts itself into'],
    [elements.filter((_, i) => i !== at), 'drops an element of'],
    [[own], 'keeps one element of'],
    [elements.map((one, i) => (i === at ? random.pick(elements) : one)), 'repeats an element of'],
    [elements.map(() => own), 'repeats an element of'],
    [elements.map(() => shortest), 'repeats an element of'],
  ]
}

/** Replaces a signer by the sender, whose signature is repaired later. Signers are often listed in order. */
function withOwnElement(
  type: Type<unknown>,
  elements: readonly unknown[],
  at: number,
  self: NodeId,
): unknown[] {
  const signerOf = (one: unknown) => partsOf(type, one).find((part) => part.type.name === 'nodeId')
  const signer = signerOf(elements[at])
  if (!signer) return [...elements]
  const idOf = (one: unknown) => Number(signerOf(one)?.value ?? 0)
  return elements
    .map((one, i) => (i === at ? withPart(type, one, signer.path, self) : one))
    .sort((left, right) => idOf(left) - idOf(right))
}

/** The same fields under another kind, such as a prepare that is passed off as a commit. */
function otherKinds({ type, value }: Part): Change[] {
  const { alternatives } = type
  if (!alternatives) return []
  const own = Object.entries(alternatives[(value as { readonly kind: string }).kind] ?? {})
  return Object.entries(alternatives)
    .filter(([, fields]) => Object.keys(fields).length === own.length)
    .filter(([, fields]) => own.every(([name, fieldType]) => fields[name] === fieldType))
    .map(([kind]) => [{ ...(value as object), kind }, 'changes'])
}
