import type { Random } from '@quorate/primitives/random'
import type { AnyNode, FieldObject, NodeId, Type } from '@quorate/protocol-api'
import type { SearchSetup } from '../setup/search-setup.ts'
import { FieldsCache } from './fields-cache.ts'
import type { Run } from './run.ts'
import type { ViewFields } from './view-inference.ts'

/** A kind of message within a view, such as a proposal, or a vote to commit. */
export interface Phase {
  readonly id: number
  /** By view: the first node that was seen to send such a message. */
  readonly senders: Map<number, NodeId>
  /** Whether one node alone has sent it in each view so far, as a leader does. */
  isOfLeader: boolean
}

/** The view of each node, and the view and phase of each message. Protocols also call a view a round or a term. */
export class Views<N extends AnyNode> {
  readonly #setup: SearchSetup<N>
  readonly #fields: ViewFields<N>
  readonly #ofNodes: FieldsCache<N, number>
  readonly #phasesByName = new Map<string, Phase>()
  readonly #phasesByEnvelope = new Map<number, Phase>()
  /** Each phase once for each view that has had it. */
  readonly #played: Phase[] = []

  constructor(setup: SearchSetup<N>, fields: ViewFields<N>) {
    this.#setup = setup
    this.#fields = fields
    this.#ofNodes = new FieldsCache(setup.nodes, -1, (node, local) =>
      fields.ofNode(node.node(local) as N),
    )
  }

  /** −1 for a node that is down. */
  of(run: Run, slot: number): number {
    return this.#ofNodes.at(run, slot)
  }

  /** The highest view of any of these slots. */
  latest(run: Run, slots: readonly number[]): number {
    return slots.reduce((latest, slot) => Math.max(latest, this.of(run, slot)), -1)
  }

  /** Undefined for a message that belongs to no view. */
  ofMessage(envelope: number): number | undefined {
    const message = this.#setup.world.envelopes.message(envelope)
    return this.#fields.ofMessage(message as { readonly kind: string })
  }

  phaseOf(envelope: number): Phase {
    const known = this.#phasesByEnvelope.get(envelope)
    if (known) return known
    const { world, nodeClass, byzantine } = this.#setup
    const name = phaseName(nodeClass.schema.message, world.envelopes.message(envelope))
    const id = this.#phasesByName.size
    const phase = this.#phasesByName.get(name) ?? { id, senders: new Map(), isOfLeader: true }
    const [from, view] = [world.envelopes.from(envelope), this.ofMessage(envelope)]
    if (view === undefined) phase.isOfLeader = false
    else if (!byzantine.includes(from)) {
      if (!phase.senders.has(view)) phase.senders.set(view, from)
      phase.isOfLeader &&= phase.senders.get(view) === from
    }
    this.#phasesByName.set(name, phase)
    this.#phasesByEnvelope.set(envelope, phase)
    return phase
  }

  notePlayed(phase: Phase): void {
    this.#played.push(phase)
  }

  /** A phase is drawn as often as views have had it. Undefined before the first view. */
  drawPhase(random: Random): Phase | undefined {
    return this.#played.length > 0 ? random.pick(this.#played) : undefined
  }
}

/** A message's kind and its enumerations. Those inside an optional certificate belong to an earlier phase. */
function phaseName({ names, alternatives, fields }: Type<unknown>, value: unknown): string {
  if (names) return String(value)
  const { kind = '' } = alternatives ? (value as { readonly kind: string }) : {}
  const inner = Object.entries(alternatives?.[kind] ?? fields ?? {})
  return [
    kind,
    ...inner.map(([name, type]) => phaseName(type, (value as FieldObject)[name])),
  ].join()
}
