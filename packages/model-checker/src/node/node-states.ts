import type { AnyNode, AnyNodeClass } from '@quorate/protocol-api/contract/machine'
import type { FieldObject } from '@quorate/protocol-api/contract/schema/type'
import { contentHash } from './content-hash.ts'
import { type ApplicationState, applicationIdentity } from './explored-application.ts'
import { mixInsertionOrder } from './insertion-order.ts'
import type { LocalEvent } from './local-event.ts'
import { type LocalState, localIdentity, none, ownEventsOf } from './local-state.ts'
import { ValueTable } from './value-table.ts'

/** A local state, with its ids resolved to values. */
export interface LocalParts<N extends AnyNode> {
  readonly state: LocalState
  /** Undefined while the node is down. */
  readonly fields: N | undefined
  readonly disk: N
  readonly application: ApplicationState
}

/**
 * Interns the local states of one node, and the fields and state machines that they refer to. A hash finds
 * candidates, and the schema's equality decides.
 */
export class NodeStates<N extends AnyNode> {
  readonly #nodeClass: AnyNodeClass<N>
  readonly #make: () => N
  readonly #isTrusted: boolean
  #blank: N | undefined = undefined
  readonly #fields: ValueTable<N>
  readonly #applications = new ValueTable<ApplicationState>(applicationIdentity)
  readonly #locals = new ValueTable<LocalState>(localIdentity)
  /** Indexed by id. */
  readonly #fieldsOf: number[] = []
  /** Computed on demand, since a deep search asks for few of them. */
  readonly #ownEvents: (readonly LocalEvent[] | undefined)[] = []

  /** @param make creates a read-only node */
  constructor(nodeClass: AnyNodeClass<N>, make: () => N, isTrusted = false) {
    const { state } = nodeClass
    this.#nodeClass = nodeClass
    this.#make = make
    this.#isTrusted = isTrusted
    const unordered = Object.entries(state.fields).filter(([, type]) => type.unordered)
    const orderOf = (node: FieldObject) =>
      unordered.reduce((hash, [name, type]) => mixInsertionOrder(hash, type, node[name]), 0)
    const seal = (node: N) => contentHash((writer) => state.write(writer, asFields(node)))
    this.#fields = new ValueTable<N>({
      // Many protocols depend on the insertion order of their sets and maps. If states that differ only in
      // that order were merged, a long run would not replay.
      hash: (node) => state.hash(isTrusted ? orderOf(asFields(node)) : 0, asFields(node)),
      equal: (left, right) => state.equal(asFields(left), asFields(right)),
      ...(!isTrusted && { seal }),
    })
  }

  get count(): number {
    return this.#locals.count
  }

  intern(state: LocalState): number {
    const id = this.#locals.intern(state)
    if (id === this.#fieldsOf.length) {
      this.#fieldsOf.push(state.fields)
      this.#ownEvents.push(undefined)
    }
    return id
  }

  at(id: number): LocalState {
    return this.#locals.at(id)
  }

  parts(id: number): LocalParts<N> {
    const state = this.at(id)
    return {
      state,
      fields: this.node(id),
      disk: this.fields(state.disk),
      application: this.application(state.application),
    }
  }

  /** The id of the protocol's fields in a state; `none` while the node is down. */
  fieldsOf(id: number): number {
    return this.#fieldsOf[id] as number
  }

  node(id: number): N | undefined {
    const fields = this.fieldsOf(id)
    return fields === none ? undefined : this.fields(fields)
  }

  ownEvents(id: number): readonly LocalEvent[] {
    this.#ownEvents[id] ??= ownEventsOf(this.at(id))
    return this.#ownEvents[id]
  }

  /** Interns the node's fields. The node's next step must begin by loading all of them again. */
  internFields(node: N): number {
    return this.#fields.intern(node, this.#keep)
  }

  readonly #keep = (original: N): N => {
    const { state } = this.#nodeClass
    if (!this.#isTrusted) {
      const kept = this.#make()
      state.copyInto(asFields(original), asFields(kept))
      return kept
    }
    // The constructor and a deep copy would take a fifth of the step.
    this.#blank ??= this.#make()
    const kept = Object.create(this.#nodeClass.prototype)
    kept.host = this.#blank.host
    kept.parameters = this.#blank.parameters
    state.assign(asFields(original), kept)
    return kept
  }

  fields(id: number): N {
    return this.#fields.at(id)
  }

  /**
   * Whether no step has mutated the fields with these ids. Byte arrays cannot be frozen, so this must be
   * checked.
   */
  areUnchanged(...ids: readonly number[]): boolean {
    return ids.every((id) => id === none || this.#fields.isUnchanged(id))
  }

  internApplication(application: ApplicationState): number {
    return this.#applications.intern(application)
  }

  application(id: number): ApplicationState {
    return this.#applications.at(id)
  }
}

/** A node's declared fields are plain properties of it. */
export function asFields(node: AnyNode): FieldObject {
  return node as unknown as FieldObject
}
