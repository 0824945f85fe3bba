import { DeferredChecker } from '@quorate/properties/deferred-checker'
import {
  type Checker,
  equalBytes,
  type Invariant,
  type Moment,
  type NodeId,
} from '@quorate/protocol-api'
import { examined } from '@quorate/protocol-api/contract/verdict'
import { type NewView, nullDigest, type PbftRecord, type PrePrepare } from '../pbft.messages.ts'
import type { Pbft } from '../pbft.ts'

const property = 'new views are valid'

/**
 * In every new view that a correct replica enters, O follows from V (§4.4). The check shares no code
 * with the replicas, since a mistake in `newViewContent` would make all of them agree on a wrong O.
 */
export class NewViewsValid extends DeferredChecker implements Checker<Pbft> {
  readonly property = property
  examined = examined(0, 'new view')

  recorded(id: NodeId, record: PbftRecord, { event }: Moment): void {
    if (record.kind !== 'newView') return
    this.examined = examined(this.examined.count + 1, 'new view')
    const message = violationAt(id, record.newView)
    if (message) this.report(message, [id], event)
  }
}

/** The same property as an invariant, for the model checker. */
export const newViewsValid: Invariant<Pbft> = {
  property,
  broken(replicas) {
    for (const [id, { newView }] of replicas) {
      const message = newView && violationAt(id, newView)
      if (message) return { nodes: [id], message }
    }
    return undefined
  },
}

function violationAt(id: NodeId, newView: NewView): string | undefined {
  const defect = defectOf(newView)
  return defect && `node ${id} entered view ${newView.view}, which ${defect}`
}

function defectOf({ view, viewChanges, prePrepares }: NewView): string | undefined {
  let low = 0
  let high = 0
  const latest = new Map<number, PrePrepare>()
  for (const { stable, prepared } of viewChanges) {
    low = Math.max(low, stable?.sequence ?? 0)
    for (const { prePrepare } of prepared) {
      const { sequence } = prePrepare
      high = Math.max(high, sequence)
      if (prePrepare.view > (latest.get(sequence)?.view ?? -1)) latest.set(sequence, prePrepare)
    }
  }
  for (const [index, ordered] of prePrepares.entries()) {
    const sequence = low + 1 + index
    if (ordered.view !== view) return `contains a pre-prepare of view ${ordered.view}`
    if (ordered.sequence !== sequence)
      return `orders sequence number ${ordered.sequence} instead of ${sequence}`
    if (!equalBytes(ordered.digest, latest.get(sequence)?.digest ?? nullDigest))
      return `orders another batch at sequence number ${sequence} than its view changes require`
  }
  const expected = Math.max(0, high - low)
  if (prePrepares.length === expected) return undefined
  return `has ${prePrepares.length} pre-prepares where its view changes require ${expected}`
}
