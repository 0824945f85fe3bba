import { isMap, isSet } from '@quorate/primitives/realms'
import { text } from '@quorate/protocol-api'
import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { FieldObject, Type, View } from '@quorate/protocol-api/contract/schema/type'
import { RulesNode } from '@quorate/user-chains/rules-node'
import { type ChainSnapshot, chainChanges, chainSnapshotOf, chainSummary } from './chain-effects.ts'
import type { FieldChange, Lane, LaneState, Mark, MessageDiagram } from './message-diagram.ts'
import { elementsWords, messageWords } from './value-words.ts'
import { isSameView, viewChanges } from './view-changes.ts'

/** What a step does to the write-ahead log of its node. */
export interface StepRecords {
  /** The records that the step appends. */
  readonly written: readonly View[]
  /** The record that a sync makes durable, or those that a crash loses. */
  readonly affected: readonly View[]
  /** The records that are not yet durable after the step. */
  readonly unsynced: readonly View[]
}

/** Of a larger collection only the size is kept, because comparing it at every step would be too slow. */
const maxElements = 1_000
const maxRecordsLength = 160

/** A field of a node at one time. */
interface Field {
  readonly type: Type<unknown>
  /** A copy, with which the next value is compared; undefined if the view has only a size. */
  readonly kept?: { readonly value: unknown }
  readonly view: View
}

/** By name. Durable fields hold a node's promises, so they come first, and are the last to be cut from a line. */
type Fields = ReadonlyMap<string, Field>

type Shown = (view: View) => View

/** Collects what the steps of a run do to the correct nodes, and adds it to the run's diagram. */
export class NodeEffects {
  /** By node: its latest state. A crash leaves it, so that a restart shows what was lost. */
  readonly #latest = new Map<number, Fields>()
  /** Likewise, for the nodes that `defineChain` supplies. */
  readonly #chains = new Map<number, ChainSnapshot>()
  readonly #down = new Set<number>()
  readonly #unsynced = new Map<number, readonly View[]>()
  /** By node: the timers that are set at the end of a stall. */
  readonly timers = new Map<number, readonly string[]>()
  /** By the number of the step. */
  readonly #changes = new Map<number, FieldChange[]>()
  readonly #records = new Map<number, readonly View[]>()
  readonly #writes = new Map<number, string[]>()
  /** The steps after which their node has records that are not yet durable. */
  readonly #stepsWithUnsynced = new Set<number>()

  readonly #shown: Shown

  /** @param shown changes how a field or a record is shown */
  constructor(shown: Shown = (view) => view) {
    this.#shown = shown
  }

  /**
   * Notes the state of a node.
   * @param node undefined while it is down
   * @param step the step that led to this state, if it is drawn
   */
  observe(id: number, node: AnyNode | undefined, step?: number, records?: StepRecords): void {
    this.#unsynced.set(id, records?.unsynced.map(this.#shown) ?? [])
    if (step !== undefined && records?.unsynced.length) this.#stepsWithUnsynced.add(step)
    if (step !== undefined && records?.affected.length)
      this.#records.set(step, records.affected.map(this.#shown))
    if (step !== undefined && records?.written.length)
      this.#writes.set(step, [
        ...new Set(records.written.map((one) => `'${messageWords(one).label}'`)),
      ])
    if (!node) {
      this.#down.add(id)
      return
    }
    this.#down.delete(id)
    if (node instanceof RulesNode) return this.#observeChain(id, node, step)
    const before = this.#latest.get(id)
    const after = fieldsOf(node, before, this.#shown)
    this.#latest.set(id, after)
    if (before && step !== undefined) this.#changes.set(step, changesBetween(before, after))
  }

  #observeChain(id: number, node: RulesNode, step: number | undefined): void {
    const [before, after] = [this.#chains.get(id), chainSnapshotOf(node)]
    this.#chains.set(id, after)
    const parts = Object.entries(chainSummary(after))
    // A value with only a kind is written as that kind.
    this.#latest.set(
      id,
      new Map(parts.map(([name, kind]) => [name, { type: text, view: { kind } }])),
    )
    if (before && step !== undefined) this.#changes.set(step, chainChanges(before, after))
  }

  /** The diagram with each step's changes and records, and with the latest states as the final ones. */
  addedTo(diagram: MessageDiagram): MessageDiagram {
    const moments = diagram.moments.map((moment) => {
      const changes = this.#changes.get(moment.number)
      const records = this.#records.get(moment.number)
      const marks = moment.marks.map((mark) => (records ? withRecords(mark, records) : mark))
      const writes = this.#writes.get(moment.number)
      const partialSync =
        this.#stepsWithUnsynced.has(moment.number) && marks.some(({ kind }) => kind === 'durable')
      return {
        ...moment,
        marks,
        ...(changes && { changes }),
        ...(writes && { writes }),
        ...(partialSync && { partialSync }),
      }
    })
    const roles = new Set(diagram.lanes.map(({ nodeRole }) => nodeRole))
    const usedByRole = new Map(
      [...roles].map((role) => [
        role,
        this.#usedFields(diagram.lanes.filter(({ nodeRole }) => nodeRole === role)),
      ]),
    )
    const finalStates = diagram.lanes.flatMap(({ label, nodeRole }, lane): LaneState[] => {
      const id = Number(label)
      const state = this.#latest.get(id)
      if (!state) return []
      const used = usedByRole.get(nodeRole) as Set<string>
      const views = [...state].flatMap(([name, { view }]) => (used.has(name) ? [[name, view]] : []))
      const unsynced = this.#unsynced.get(id) ?? []
      const timers = this.timers.get(id)
      return [
        {
          lane,
          down: this.#down.has(id),
          fields: Object.fromEntries(views),
          unsynced,
          ...(timers && { timers }),
        },
      ]
    })
    return { ...diagram, moments, finalStates }
  }

  /** The fields that differ from their initial value on one of these lanes. */
  #usedFields(lanes: readonly Lane[]): Set<string> {
    const fields = lanes.flatMap(({ label }) => [...(this.#latest.get(Number(label)) ?? [])])
    const used = fields.filter(([, { type, view }]) => !isSameView(view, type.view(type.initial())))
    return new Set(used.map(([name]) => name))
  }
}

function fieldsOf(node: AnyNode, before: Fields | undefined, shown: Shown): Fields {
  const types = Object.entries((node.constructor as unknown as AnyNodeClass).state.fields)
  types.sort(([, left], [, right]) => Number(!left.durable) - Number(!right.durable))
  const values = node as unknown as FieldObject
  return new Map(
    types.map(([name, type]) => [name, fieldOf(type, values[name], before?.get(name), shown)]),
  )
}

function fieldOf(
  type: Type<unknown>,
  value: unknown,
  before: Field | undefined,
  shown: Shown,
): Field {
  const isKeyed = isMap(value) || isSet(value)
  const size = isKeyed ? value.size : Array.isArray(value) ? value.length : 0
  if (size > maxElements) return { type, view: { size } }
  try {
    if (before?.kept && type.equal(before.kept.value, value)) return before
    return { type, kept: { value: type.copy(value) }, view: shown(type.view(value)) }
  } catch {
    // A step that threw may have left a value that its type does not allow.
    return { type, view: 'invalid' }
  }
}

function changesBetween(before: Fields, after: Fields): FieldChange[] {
  return [...after].flatMap(([name, { type, view }]) =>
    viewChanges(name, before.get(name)?.view ?? null, view).map((change) =>
      type.durable ? { ...change, durable: type.durable } : change,
    ),
  )
}

function withRecords(mark: Mark, records: readonly View[]): Mark {
  const names = elementsWords(records, maxRecordsLength)
  if (mark.kind === 'durable') return { ...mark, text: `syncs to disk: ${names}` }
  if (mark.kind !== 'crash') return mark
  return { ...mark, text: `crashes, and loses what is not on disk: ${names}` }
}
